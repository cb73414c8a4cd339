// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps

import (
	"maps"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apimachineryvalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// kube-apiserver keeps a DaemonSet's template generation in spec.templateGeneration of its internal type, and v1 shows
// it as an annotation. Pinnace's hub type is v1, so the annotation is the only copy. Access it only through the
// functions in this file.

// hiddenPrefix is the prefix of a selfLink that temporarily stores the template generation. See HideTemplateGeneration.
const hiddenPrefix = appsv1.DeprecatedTemplateGeneration + "="

// TemplateGeneration returns the counter that starts at 1 and increases with each change to the pod template. It is
// stored in the deprecated.daemonset.template.generation annotation, and is 0 if that is missing or invalid.
func TemplateGeneration(ds *appsv1.DaemonSet) int64 {
	value, ok := ds.Annotations[appsv1.DeprecatedTemplateGeneration]
	if !ok {
		value, _, _ = hiddenTemplateGeneration(ds)
	}
	generation, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return 0
	}
	return generation
}

// SetTemplateGeneration sets the template generation. It copies the annotations map, which may be shared.
func SetTemplateGeneration(ds *appsv1.DaemonSet, generation int64) {
	value := strconv.FormatInt(generation, 10)
	if old, ok := ds.Annotations[appsv1.DeprecatedTemplateGeneration]; ok && old == value {
		return
	}
	ds.Annotations = withTemplateGeneration(ds.Annotations, value)
}

func withTemplateGeneration(annotations map[string]string, value string) map[string]string {
	all := make(map[string]string, len(annotations)+1)
	maps.Copy(all, annotations)
	all[appsv1.DeprecatedTemplateGeneration] = value
	return all
}

// WithoutTemplateGeneration returns ds without the template generation annotation, as kube-apiserver shows it in
// metadata-only responses. It does not modify ds; the result shares all other fields with it.
func WithoutTemplateGeneration(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	if _, ok := ds.Annotations[appsv1.DeprecatedTemplateGeneration]; !ok {
		return ds
	}
	view := *ds
	view.Annotations = maps.Clone(ds.Annotations)
	delete(view.Annotations, appsv1.DeprecatedTemplateGeneration)
	return &view
}

// HideTemplateGeneration moves the template generation annotation into selfLink if the annotations exceed the 256 KiB limit.
// kube-apiserver does not count this annotation toward the limit, but k8s.io/apiserver's metadata validation does, and a REST
// strategy cannot override that validation. Call RevealTemplateGeneration after validation. Nothing reads selfLink between the
// two calls, and selfLink is never stored.
func HideTemplateGeneration(ds *appsv1.DaemonSet) {
	value, ok := ds.Annotations[appsv1.DeprecatedTemplateGeneration]
	if !ok || apimachineryvalidation.ValidateAnnotationsSize(ds.Annotations) == nil {
		return
	}
	ds.Annotations = WithoutTemplateGeneration(ds).Annotations
	ds.SetSelfLink(hiddenPrefix + value + ";" + ds.GetSelfLink())
}

// RevealTemplateGeneration exactly reverses HideTemplateGeneration. It does nothing if the annotation was not moved.
func RevealTemplateGeneration(ds *appsv1.DaemonSet) {
	value, selfLink, ok := hiddenTemplateGeneration(ds)
	if !ok {
		return
	}
	ds.Annotations = withTemplateGeneration(ds.Annotations, value)
	ds.SetSelfLink(selfLink)
}

// hiddenTemplateGeneration splits a selfLink written by HideTemplateGeneration into the annotation's value and the original
// selfLink. It returns false if the annotation is present, so that a selfLink forged by a client has no effect.
func hiddenTemplateGeneration(ds *appsv1.DaemonSet) (value, selfLink string, ok bool) {
	if _, has := ds.Annotations[appsv1.DeprecatedTemplateGeneration]; has {
		return "", "", false
	}
	rest, ok := strings.CutPrefix(ds.GetSelfLink(), hiddenPrefix)
	if !ok {
		return "", "", false
	}
	return strings.Cut(rest, ";")
}

// internalMetadata returns the metadata to validate. Upstream validates metadata without the template generation annotation. That
// annotation affects only the size check, so it is removed only if the annotations exceed the size limit.
func internalMetadata(ds *appsv1.DaemonSet) *metav1.ObjectMeta {
	if apimachineryvalidation.ValidateAnnotationsSize(ds.Annotations) == nil {
		return &ds.ObjectMeta
	}
	return &WithoutTemplateGeneration(ds).ObjectMeta
}
