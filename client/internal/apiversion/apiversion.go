// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package apiversion recognizes the renamed groups under any --api-group-suffix.
package apiversion

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Matches reports whether apiVersion is gv with any suffix. A native group does not match.
func Matches(apiVersion string, gv schema.GroupVersion) bool {
	group, version, _ := strings.Cut(apiVersion, "/")
	name, suffix, _ := strings.Cut(group, ".")
	return version == gv.Version && strings.HasPrefix(gv.Group, name+".") && strings.Contains(suffix, ".") && suffix != "k8s.io"
}

// Of returns gv with the suffix of the server that an object came from. Typed clients clear the object's own apiVersion, but
// its managed fields have one too.
func Of(typeMeta metav1.TypeMeta, managedFields []metav1.ManagedFieldsEntry, gv schema.GroupVersion) string {
	if Matches(typeMeta.APIVersion, gv) {
		return typeMeta.APIVersion
	}
	for _, entry := range managedFields {
		if Matches(entry.APIVersion, gv) {
			return entry.APIVersion
		}
	}
	return gv.String()
}
