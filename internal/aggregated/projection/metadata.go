// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
)

// changeCauseAnnotation is the only annotation that v0.6.0 and earlier signed and copied. "kubectl rollout history" shows it.
const changeCauseAnnotation = "kubernetes.io/change-cause"

// A copy lists the keys that it has from its source, as in "label:team,pod-label:app". Any other key was added by someone else.
// The admission policy for copies reads this list too.
const (
	labelEntry         = "label:"
	annotationEntry    = "annotation:"
	podLabelEntry      = "pod-label:"
	podAnnotationEntry = "pod-annotation:"
)

func copiedKeys(native *appsv1.DaemonSet) sets.Set[string] {
	return sets.New(strings.Split(native.Annotations[copiedKeysAnnotation], ",")...)
}

// listsCopiedKeys is false for a DaemonSet that is not a copy, or that v0.6.0 wrote.
func listsCopiedKeys(native *appsv1.DaemonSet) bool {
	return native.Annotations[copiedKeysAnnotation] != ""
}

func entries(kind string, values map[string]string) (list []string) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		list = append(list, kind+key)
	}
	return list
}

func templateEntries(source *appsv1.DaemonSet) []string {
	template := source.Spec.Template
	return slices.Concat(entries(podLabelEntry, template.Labels), entries(podAnnotationEntry, template.Annotations))
}

// split separates the values that have an entry in the list from the others.
func split(values map[string]string, kind string, list sets.Set[string]) (listed, others map[string]string) {
	listed, others = map[string]string{}, map[string]string{}
	for key, value := range values {
		if list.Has(kind + key) {
			listed[key] = value
		} else {
			others[key] = value
		}
	}
	return listed, others
}

// isServerKey reports whether Pinnace or the host maintains a key for each object separately.
func isServerKey(key string) bool {
	return strings.HasPrefix(key, prefix) || key == appsv1.DeprecatedTemplateGeneration
}

// inherited returns those of a source's labels or annotations that its copy gets.
func inherited(values map[string]string) map[string]string {
	values = maps.Clone(values)
	maps.DeleteFunc(values, func(key, _ string) bool { return isServerKey(key) || isTrackingKey(key) })
	return values
}

// extraAnnotations returns the inherited annotations that only record.Annotations covers.
func extraAnnotations(source *appsv1.DaemonSet) map[string]string {
	annotations := inherited(source.Annotations)
	delete(annotations, changeCauseAnnotation)
	return annotations
}

// copyMetadata replaces the labels and annotations that desired has from an earlier version of the source, and keeps the others.
func copyMetadata(desired, source *appsv1.DaemonSet, r record) {
	list := copiedKeys(desired)
	_, otherLabels := split(desired.Labels, labelEntry, list)
	ownAnnotations, otherAnnotations := split(desired.Annotations, annotationEntry, list)
	if !listsCopiedKeys(desired) {
		// The labels of an adopted DaemonSet, or of a copy by v0.6.0, count as those of an earlier version.
		maps.DeleteFunc(otherLabels, func(key, _ string) bool { return !isTrackingKey(key) || isNewTrackingKey(key) })
		// These would count as claims once the copy has a list.
		maps.DeleteFunc(otherAnnotations, func(key, _ string) bool { return isNewTrackingKey(key) })
	}
	ownLabels := inherited(source.Labels)
	if r.Annotations != "" {
		ownAnnotations = extraAnnotations(source)
	}
	desired.Labels = labels.Merge(otherLabels, ownLabels)
	desired.Annotations = labels.Merge(otherAnnotations, ownAnnotations)
	copyAnnotation(desired, source, changeCauseAnnotation)
	desired.Annotations[copiedKeysAnnotation] = strings.Join(
		slices.Concat(entries(labelEntry, ownLabels), entries(annotationEntry, ownAnnotations), templateEntries(source)), ",")
}

// recommendedLabels are the tracking keys that Kubernetes recommends for every object, so a cluster's policy can require them.
func recommendedLabels() []string { return []string{"app.kubernetes.io/instance", managedByLabel} }

// keptLabels returns the tracking keys that a copy gets from its source.
func (p *Projector) keptLabels(source *appsv1.DaemonSet) map[string]string {
	if !p.keepRecommendedLabels {
		return nil
	}
	kept, _ := split(source.Labels, "", sets.New(recommendedLabels()...))
	return kept
}

// listsKeptLabels is false if the copy was written with another value of Config.RecommendedLabels.
func listsKeptLabels(native *appsv1.DaemonSet, kept map[string]string) bool {
	list := copiedKeys(native)
	return !slices.ContainsFunc(recommendedLabels(), func(key string) bool { return labels.Set(kept).Has(key) != list.Has(labelEntry+key) })
}

func addKeptLabels(desired *appsv1.DaemonSet, kept map[string]string) {
	maps.Copy(desired.Labels, kept)
	for _, entry := range entries(labelEntry, kept) {
		desired.Annotations[copiedKeysAnnotation] += "," + entry
	}
}
