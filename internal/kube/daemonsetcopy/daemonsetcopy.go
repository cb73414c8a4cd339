// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package daemonsetcopy tells the native DaemonSets that projection has written from those that users have made from their YAML.
package daemonsetcopy

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The marks that every release has put on a copy.
const (
	SourceUIDLabel   = "projection.pinnace.dev/source-uid"
	SourceAnnotation = "projection.pinnace.dev/source"
	FieldManager     = "pinnace-projection"
)

// Is reports whether a native DaemonSet is a copy. A clone has the label too, but its annotation names another source, or Pinnace
// has written none of its fields. A mark that was removed proves nothing. The admission policy for copies has the same rule.
func Is(native metav1.Object) bool {
	source, annotated := native.GetAnnotations()[SourceAnnotation]
	managers := native.GetManagedFields()
	ownSource := !annotated || strings.HasSuffix(source, "/"+native.GetName())
	written := len(managers) == 0 || slices.ContainsFunc(managers, func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == FieldManager })
	return native.GetLabels()[SourceUIDLabel] != "" && ownSource && written
}
