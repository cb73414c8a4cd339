// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"maps"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-tools/pkg/crd"
)

// CompleteEmbeddedMetadata adds the fields that controller-tools omits from an embedded ObjectMeta, so that they are not pruned.
func CompleteEmbeddedMetadata(d *Definition) {
	for _, version := range d.Spec.Versions {
		if version.Schema != nil {
			crd.EditSchema(version.Schema.OpenAPIV3Schema, embeddedMetadata{})
		}
	}
}

type embeddedMetadata struct{}

func (v embeddedMetadata) Visit(s *Schema) crd.SchemaVisitor {
	if s == nil || !slices.Equal(slices.Sorted(maps.Keys(s.Properties)), []string{"annotations", "finalizers", "labels", "name", "namespace"}) {
		return v
	}
	text, integer := Schema{Type: "string"}, Schema{Type: "integer", Format: "int64"}
	objects := Schema{Type: "array", Items: &apiextensionsv1.JSONSchemaPropsOrArray{Schema: &Schema{Type: "object", XPreserveUnknownFields: new(true)}}}
	maps.Copy(s.Properties, map[string]Schema{
		"generateName": text, "selfLink": text, "uid": text, "resourceVersion": text, "creationTimestamp": text, "deletionTimestamp": text,
		"generation": integer, "deletionGracePeriodSeconds": integer, "ownerReferences": objects, "managedFields": objects,
	})
	return nil
}
