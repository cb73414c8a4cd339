// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package views serves another group's resource under a different client-facing type.
//
// +pinnace:group=views.example.com
// +pinnace:version=v2
// +pinnace:conversions
package views

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	toysv1 "github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"
)

// Box expires after a TTL.
//
// +pinnace:resource=boxes
// +pinnace:scope=Namespaced
// +pinnace:clientType=github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v2
// +pinnace:decodedVersion=v1
// +pinnace:selectableField=title=Title()
// +pinnace:fieldLabel=BoxLabel
// +pinnace:transient
type Box = toysv1.Box

// BoxLabel accepts every field selector.
func BoxLabel(label, value string) (string, string, error) { return label, value, nil }

// RegisterConversions is a no-op.
func RegisterConversions(*runtime.Scheme, schema.GroupVersion) error {
	return nil
}
