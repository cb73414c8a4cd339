// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pinnace-io/pinnace/internal/aggregated/leftovers"
)

// The cluster's rules see a source as the native DaemonSet that it stands for. They can neither see nor change Pinnace's bookkeeping.

// isOwnKey reports whether a label or an annotation is Pinnace's.
func isOwnKey(key string) bool {
	return strings.HasPrefix(key, prefix) || key == leftovers.KeepAnnotation
}

// without returns a copy of values that lacks the keys that match. It is nil if it would be empty.
func without(values map[string]string, matches func(key string) bool) map[string]string {
	values = maps.Clone(values)
	maps.DeleteFunc(values, func(key, _ string) bool { return matches(key) })
	if len(values) == 0 {
		return nil
	}
	return values
}

// asNative returns a deep copy of a source or of its copy, without Pinnace's keys, finalizer, conditions and managed fields.
// It returns nil for nil.
func asNative(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	if ds == nil {
		return nil
	}
	view := ds.DeepCopy()
	view.TypeMeta = metav1.TypeMeta{}
	view.Labels = without(view.Labels, isOwnKey)
	view.Annotations = without(view.Annotations, isOwnKey)
	removeFinalizer(view)
	for _, kind := range []appsv1.DaemonSetConditionType{conditionProjected, conditionReady, conditionStalled} {
		removeCondition(&view.Status, kind)
	}
	view.ManagedFields = slices.DeleteFunc(view.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == Name })
	for i := range view.ManagedFields {
		view.ManagedFields[i].APIVersion = appsv1.SchemeGroupVersion.String()
	}
	return view
}

// addedToCopy returns the labels and annotations that a copy does not have from its source.
func addedToCopy(native *appsv1.DaemonSet) (added metav1.ObjectMeta) {
	list := copiedKeys(native)
	added.Labels = without(native.Labels, func(key string) bool { return isServerKey(key) || list.Has(labelEntry+key) })
	added.Annotations = without(native.Annotations, func(key string) bool {
		return isServerKey(key) || key == changeCauseAnnotation || list.Has(annotationEntry+key)
	})
	return added
}

// addMetadata gives ds those of the labels and annotations that it lacks.
func addMetadata(ds *appsv1.DaemonSet, added metav1.ObjectMeta) {
	if len(added.Labels) > 0 {
		ds.Labels = labels.Merge(added.Labels, ds.Labels)
	}
	if len(added.Annotations) > 0 {
		ds.Annotations = labels.Merge(added.Annotations, ds.Annotations)
	}
}

// asRunning returns a source as the validating rules see it. A rule can need what only the host adds, so the spec is that of the
// source's copy, and the metadata includes what others have added there. copied can be nil.
func asRunning(source, copied *appsv1.DaemonSet) *appsv1.DaemonSet {
	view := asNative(source)
	if copied != nil {
		view.Spec = copied.Spec
		addMetadata(view, addedToCopy(copied))
	}
	return view
}

// storedAsRunning is asRunning for a stored source, whose copy may lag behind.
func (p *Projector) storedAsRunning(stored, copied *appsv1.DaemonSet) *appsv1.DaemonSet {
	view := asRunning(stored, copied)
	r, _ := p.key.verify(stored)
	if revision, err := p.key.copyRevision(stored, r); copied != nil && (err != nil || copied.Annotations[revisionAnnotation] != revision) {
		view.Spec = stored.Spec
	}
	return view
}

// storeMetadata writes the metadata of a mutated view to its source.
func storeMetadata(source, view *appsv1.DaemonSet) {
	isOtherKey := func(key string) bool { return !isOwnKey(key) }
	own := metav1.ObjectMeta{Labels: without(source.Labels, isOtherKey), Annotations: without(source.Annotations, isOtherKey)}
	source.Name = view.Name
	source.GenerateName = view.GenerateName
	source.OwnerReferences = view.OwnerReferences
	source.Labels = without(view.Labels, isOwnKey)
	source.Annotations = without(view.Annotations, isOwnKey)
	addMetadata(source, own)
	if finalizers := otherFinalizers(view); !slices.Equal(finalizers, otherFinalizers(source)) {
		if hasFinalizer(source) {
			finalizers = append(finalizers, finalizer)
		}
		source.Finalizers = finalizers
	}
}

// otherFinalizers returns the finalizers that are not Pinnace's.
func otherFinalizers(ds *appsv1.DaemonSet) []string {
	return slices.DeleteFunc(slices.Clone(ds.Finalizers), func(f string) bool { return f == finalizer })
}

// hasSameMetadata compares the labels, annotations and owners that the cluster's rules can see and an author can change.
func hasSameMetadata(a, b *appsv1.DaemonSet) bool {
	isMaintained := func(key string) bool { return isOwnKey(key) || isServerKey(key) }
	return maps.Equal(without(a.Labels, isOwnKey), without(b.Labels, isOwnKey)) &&
		maps.Equal(without(a.Annotations, isMaintained), without(b.Annotations, isMaintained)) &&
		apiequality.Semantic.DeepEqual(a.OwnerReferences, b.OwnerReferences)
}

func hasSamePodSpec(a, b *appsv1.DaemonSet) bool {
	return apiequality.Semantic.DeepEqual(a.Spec.Template.Spec, b.Spec.Template.Spec)
}

func hasSameSpec(a, b *appsv1.DaemonSet) bool {
	return apiequality.Semantic.DeepEqual(a.Spec, b.Spec)
}
