// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"fmt"
	"math"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/registry/rest"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/pinnace-io/pinnace/pkg/registry/scale"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Scale returns the configuration of the scale subresource. Call it after Configure has succeeded, and only if a version has
// that subresource.
func Scale[T strategy.Object](k *Kind, parent rest.Patcher) scale.Config[T] {
	c, _ := k.compile()
	paths := managedfields.ResourcePathMappings{}
	for name, v := range c.versions {
		var path fieldpath.Path
		if v.Subresources.Scale != nil {
			for _, element := range splitPath(v.Subresources.Scale.SpecReplicasPath) {
				path = append(path, fieldpath.PathElement{FieldName: &element})
			}
		}
		paths[c.hub.Group+"/"+name] = path
	}
	// versionOf prefers the version of the object's document, which needs no conversion.
	versionOf := func(object runtime.Object) *version {
		if o := originOf(object); o != nil {
			return c.scaleVersion(o.version)
		}
		return c.scaleVersion(c.hub.Version)
	}
	return scale.Config[T]{
		Parent:        parent,
		Resource:      c.hub.GroupKind().WithVersion(c.scaleVersion(c.hub.Version).Name).GroupVersion().WithResource(c.manifest.Spec.Names.Plural),
		ReplicasPaths: paths,
		Replicas: func(object T) (desired, observed int32) {
			// Validation ensures that the counts fit, and Selector reports an error of the conversion.
			v := versionOf(object)
			body, _ := c.body(object, v)
			spec, _, _ := unstructured.NestedInt64(body, splitPath(v.Subresources.Scale.SpecReplicasPath)...)
			status, _, _ := unstructured.NestedInt64(body, splitPath(v.Subresources.Scale.StatusReplicasPath)...)
			return int32(spec), int32(status)
		},
		SetReplicas: func(object T, replicas int32) {
			v := versionOf(object)
			c.edit(object, v, nil, func(document *unstructured.Unstructured) error {
				return unstructured.SetNestedField(document.Object, int64(replicas), splitPath(v.Subresources.Scale.SpecReplicasPath)...)
			})
		},
		// The parent's validation rejects a negative count. kube-apiserver takes the lowest one for a missing field.
		CheckReplicas: func(object T, replicas int32) error {
			if replicas != math.MinInt32 {
				return nil
			}
			path := versionOf(object).Subresources.Scale.SpecReplicasPath
			return apierrors.NewBadRequest(fmt.Sprintf("the spec replicas field %q cannot be empty", path))
		},
		Selector: func(object T) (string, error) {
			v := versionOf(object)
			body, err := c.body(object, v)
			if err != nil || v.Subresources.Scale.LabelSelectorPath == nil {
				return "", err
			}
			selector, _, err := unstructured.NestedString(body, splitPath(*v.Subresources.Scale.LabelSelectorPath)...)
			return selector, err
		},
	}
}

// scaleVersion returns a version that has the scale subresource, if possible the preferred one, or nil.
func (c *compiled) scaleVersion(preferred string) *version {
	var found *version
	for _, declared := range c.manifest.Spec.Versions {
		if v := c.versions[declared.Name]; v != nil && v.Subresources.Scale != nil && (found == nil || v.Name == preferred) {
			found = v
		}
	}
	return found
}

func splitPath(path string) []string { return strings.Split(strings.TrimPrefix(path, "."), ".") }
