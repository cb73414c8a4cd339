// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package core declares resources in the core API group, whose name is empty.
//
// +pinnace:group=
// +pinnace:version=v1
// +pinnace:standaloneOnly
package core

import (
	toysv1 "github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"
)

// Box is namespaced and does not support the create verb.
//
// +pinnace:resource=boxes
// +pinnace:scope=Namespaced
// +pinnace:verbs=delete,get,list,patch,update
type Box = toysv1.Box

// Lonely is a review, so it is not stored and needs no list type.
//
// +pinnace:resource=riddles
// +pinnace:scope=Cluster
// +pinnace:review
type Lonely = toysv1.Lonely
