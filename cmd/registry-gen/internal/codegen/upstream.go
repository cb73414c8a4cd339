// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"slices"
	"strings"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
)

// upstream reports whether a package belongs to Kubernetes or to the standard library. The markers of such packages are not
// reported, and their OpenAPI definitions are not changed, because other APIs publish them under the same names.
func (g *Generator) upstream(importPath string) bool {
	if _, own := g.Tree.Dir(importPath); own {
		return false
	}
	first, _, _ := strings.Cut(importPath, "/")
	return !strings.Contains(first, ".") || slices.ContainsFunc([]string{"api", "apimachinery", "apiextensions-apiserver"}, func(module string) bool {
		return strings.HasPrefix(importPath, "k8s.io/"+module+"/")
	})
}

// addUpstreamRules adds the rules that the OpenAPI definition of an upstream type states, and its kubebuilder markers.
func (b *schemaBuilder) addUpstreamRules(at site, s *crd.Schema) {
	comments := *at.comments()
	for _, line := range comments {
		if text := strings.TrimSpace(line); strings.HasPrefix(text, "+kubebuilder:validation:") {
			_ = b.markers.Apply(text[1:], at.place(), s) // the author could not correct an invalid marker
		}
	}
	if len(tagValues(comments, "enum")) > 0 {
		_ = b.addEnum(at, s) // likewise
	}
	keys := tagValues(comments, "listMapKey")
	if listType := tagValues(comments, "listType"); len(listType) > 0 && listType[0] != "atomic" && checkListType(at.valueType(), listType[0], keys) == nil {
		s.XListType, s.XListMapKeys = &listType[0], keys
	}
	if at.field >= 0 {
		return
	}
	for _, name := range requiredByOpenAPIGen(at.owner) {
		field, ok := findField(at.owner, name)
		if !ok || s.Properties == nil || slices.Contains(s.Required, name) || len(tagValues(*field.comments(), "default")) > 0 {
			continue
		}
		s.Required = append(s.Required, name)
		// Go clients send null for an empty list, even inside an optional struct that they have not set.
		if kind := underlying(field.valueType()).Kind; kind == types.Slice || kind == types.Map {
			property := s.Properties[name]
			property.Nullable = true
			s.Properties[name] = property
		}
	}
}
