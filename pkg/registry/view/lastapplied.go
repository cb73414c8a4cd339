// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
)

// kubectl apply stores its manifest in an annotation, and needs it to remove fields. The user gets the visible part of it.

func lastApplied(obj metav1.Object) (string, bool) {
	value, ok := obj.GetAnnotations()[corev1.LastAppliedConfigAnnotation]
	return value, ok
}

// setLastApplied sets the annotation, or removes it if present is false.
func setLastApplied(obj metav1.Object, value string, present bool) {
	annotations := map[string]string{}
	maps.Copy(annotations, obj.GetAnnotations())
	annotations[corev1.LastAppliedConfigAnnotation] = value
	if !present {
		delete(annotations, corev1.LastAppliedConfigAnnotation)
	}
	if len(annotations) == 0 {
		annotations = nil
	}
	obj.SetAnnotations(annotations)
}

// keepLastApplied gives sent the annotation of original, unless the user changed the one that they were shown.
func keepLastApplied(sent, shown, original metav1.Object) {
	sentValue, inSent := lastApplied(sent)
	shownValue, inShown := lastApplied(shown)
	if value, ok := lastApplied(original); ok && inSent == inShown && sentValue == shownValue {
		setLastApplied(sent, value, true)
	}
}

// visibleLastApplied returns the annotation that the user may see. It returns false if there is none.
func (v View[T]) visibleLastApplied(ctx context.Context, p projection[T], annotation string) (string, bool) {
	var manifest map[string]any
	if json.Unmarshal([]byte(annotation), &manifest) != nil {
		return annotation, !p.partial
	}
	apiVersion, _ := manifest["apiVersion"].(string)
	seen := v.inVersion(p.seen, apiVersion)
	if seen == nil {
		return "", false
	}
	visible := intersect(manifest, seen)
	if equal(visible, manifest) {
		return annotation, true
	}
	// The manifest can hold a hidden value that the object no longer has.
	if !p.partial && v.hidesNothing(ctx, overlay(seen, manifest)) {
		return annotation, true
	}
	data, err := json.Marshal(visible)
	return string(data) + "\n", err == nil
}

// hidesNothing reports whether the user sees all of an object, given as a JSON tree in any version.
func (v View[T]) hidesNothing(ctx context.Context, tree map[string]any) bool {
	apiVersion, _ := tree["apiVersion"].(string)
	kind, _ := tree["kind"].(string)
	gvk := schema.FromAPIVersionAndKind(apiVersion, kind)
	obj, err := v.scheme.New(gvk)
	if err != nil || runtime.DefaultUnstructuredConverter.FromUnstructured(tree, obj) != nil {
		return false
	}
	if _, isHub := obj.(T); !isHub {
		if obj, err = v.scheme.ConvertToVersion(obj, schema.GroupVersion{Group: gvk.Group, Version: runtime.APIVersionInternal}); err != nil {
			return false
		}
	}
	hub, ok := obj.(T)
	if !ok {
		return false
	}
	p, err := v.project(ctx, hub)
	return err == nil && !p.partial
}

// intersect returns the parts of a manifest that seen has too. A list is kept or omitted as a whole.
func intersect(manifest, seen any) any {
	switch manifest := manifest.(type) {
	case map[string]any:
		seen, isMap := seen.(map[string]any)
		fields := map[string]any{}
		for key, value := range manifest {
			if value = intersect(value, seen[key]); value != nil {
				fields[key] = value
			}
		}
		if !isMap && len(manifest) > 0 {
			return nil
		}
		return fields
	case []any:
		seen, _ := seen.([]any)
		if len(seen) < len(manifest) {
			return nil
		}
		for i, item := range manifest {
			if !equal(intersect(item, seen[i]), item) {
				return nil
			}
		}
		return manifest
	}
	if !equal(manifest, seen) {
		return nil
	}
	return manifest
}

// overlay returns base with the values of a manifest.
func overlay(base, manifest map[string]any) map[string]any {
	result := map[string]any{}
	maps.Copy(result, base)
	for key, value := range manifest {
		if fields, ok := value.(map[string]any); ok {
			baseFields, _ := base[key].(map[string]any)
			value = overlay(baseFields, fields)
		}
		result[key] = value
	}
	return result
}
