// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package storage tests name conflicts: generated code also uses its name and the name of its strategy package.
//
// +pinnace:group=storage.example.com
// +pinnace:version=v1
package storage

import (
	toysv1 "github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"
)

// Box is cluster-scoped and has a custom constructor.
//
// +pinnace:resource=boxes
// +pinnace:scope=Cluster
// +pinnace:new=NewBox
type Box = toysv1.Box

// NewBox returns an empty Box.
func NewBox() *Box { return &Box{} }
