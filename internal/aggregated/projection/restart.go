// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// Tools restart a DaemonSet by adding an annotation to its pod template, and admission can add labels in the same request. They
// know only the copy, and have the native permission, so these additions are not reverted.

// restartedAtAnnotation is set by "kubectl rollout restart". It may be changed on the copy even if the source has it.
const restartedAtAnnotation = "kubectl.kubernetes.io/restartedAt"

// splitAdditions returns a copy's spec without the labels and annotations that others have added to its template, and those.
func splitAdditions(source, native *appsv1.DaemonSet) (spec appsv1.DaemonSetSpec, added metav1.ObjectMeta) {
	list := copiedKeys(native).Insert(templateEntries(source)...).Delete(podAnnotationEntry + restartedAtAnnotation)
	spec = native.Spec
	spec.Template.Labels, added.Labels = split(spec.Template.Labels, podLabelEntry, list)
	spec.Template.Annotations, added.Annotations = split(spec.Template.Annotations, podAnnotationEntry, list)
	return spec, added
}

// copySpecID returns a hash of a copy's spec that a restart does not change.
func (k signingKey) copySpecID(source, native *appsv1.DaemonSet) (string, error) {
	spec, _ := splitAdditions(source, native)
	encoded, err := hashedJSON(&spec)
	return k.mac("copy spec", encoded)[:shortHashLength], err
}

// isOnlyRestarted reports whether a copy's generation has changed since the last sync, but nothing else that needs a write.
func (k signingKey) isOnlyRestarted(source, native *appsv1.DaemonSet, r record) bool {
	if native.UID != r.CopyUID || native.Generation == r.CopyGeneration {
		return false
	}
	id, err := k.copySpecID(source, native)
	return err == nil && id == r.CopySpec
}

// sameTemplate reports whether native was written from the source's current template, whose ID is given.
func (r record) sameTemplate(source, native *appsv1.DaemonSet, id string) bool {
	if r.Template == id {
		return true
	}
	// An adoption or a restore has no recorded template, and a source can have inherited the copy's. Only the list of copied keys
	// tells an addition from a key that the source has lost.
	_, added := splitAdditions(source, native)
	template := source.Spec.Template
	template.Labels = labels.Merge(added.Labels, template.Labels)
	template.Annotations = labels.Merge(added.Annotations, template.Annotations)
	return listsCopiedKeys(native) && apiequality.Semantic.DeepEqual(template, native.Spec.Template)
}

// keepRestart carries the additions into a write of the copy, which would otherwise restart the pods again. A new template or
// another pod spec drops them, because a webhook may have marked the old one as already mutated. Only the time of a restart stays
// even then, so that an adoption or a rollback produces the template of the running pods.
func keepRestart(desired, source, native *appsv1.DaemonSet, sameTemplate bool) {
	_, added := splitAdditions(source, native)
	template := &desired.Spec.Template.ObjectMeta
	restartedAt, restarted := added.Annotations[restartedAtAnnotation]
	switch {
	case sameTemplate && apiequality.Semantic.DeepEqual(desired.Spec.Template.Spec, native.Spec.Template.Spec):
		template.Labels = labels.Merge(template.Labels, added.Labels)
		template.Annotations = labels.Merge(template.Annotations, added.Annotations)
	case restarted && (sameTemplate || !metav1.HasAnnotation(*template, restartedAtAnnotation)):
		metav1.SetMetaDataAnnotation(template, restartedAtAnnotation, restartedAt)
	}
}
