// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// changeCauseAnnotation is the only annotation that is copied. "kubectl rollout history" shows it.
const changeCauseAnnotation = "kubernetes.io/change-cause"

// desiredCopy returns the native DaemonSet to write for a source DaemonSet. The native argument is the existing copy, or nil. The
// result keeps that copy's UID and resourceVersion as preconditions for the update.
func desiredCopy(source, native *appsv1.DaemonSet, sourceName, revision string) *appsv1.DaemonSet {
	desired := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: source.Namespace, Name: source.Name}}
	source.Spec.DeepCopyInto(&desired.Spec)
	if native != nil {
		desired.ObjectMeta = *native.ObjectMeta.DeepCopy()
	}
	// Clear the owner references, or the garbage collector would delete an adopted DaemonSet along with its former owner.
	desired.OwnerReferences = nil
	desired.Labels = projectedLabels(source)
	desired.Labels[sourceUIDLabel] = string(source.UID)
	metav1.SetMetaDataAnnotation(&desired.ObjectMeta, sourceAnnotation, sourceName)
	desired.Annotations[sourceGenerationAnnotation] = strconv.FormatInt(source.Generation, 10)
	desired.Annotations[revisionAnnotation] = revision
	copyAnnotation(desired, source, changeCauseAnnotation)
	// Remove deployment tools' tracking annotations, so that the tool that created an adopted DaemonSet does not prune it.
	maps.DeleteFunc(desired.Annotations, func(key, _ string) bool { return isTrackingKey(key) && !preventsPruning(key) })
	return desired
}

// keepHostChanges preserves the host cluster's mutations of the native copy, because undoing them would restart the pods. It
// keeps the copy's spec or pod template if nobody has edited that part of either DaemonSet since the last sync.
func keepHostChanges(desired, source, native *appsv1.DaemonSet, r record, template string) {
	// Detect a new, unedited copy whose UID is missing from the record annotation. The UID is saved in a separate write after the
	// copy is created, and that write can fail.
	unrecorded := r.CopyUID == "" && native.Generation == 1 &&
		native.Annotations[sourceGenerationAnnotation] == desired.Annotations[sourceGenerationAnnotation]
	switch {
	case unrecorded, r.matchesCopy(native) && r.SourceGeneration == source.Generation:
		desired.Spec = native.Spec
	case r.matchesCopy(native) && r.Template == template:
		desired.Spec.Template = native.Spec.Template
	}
}

func detach(native *appsv1.DaemonSet) {
	delete(native.Labels, sourceUIDLabel)
	maps.DeleteFunc(native.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, prefix) })
}

// projectedLabels returns the labels that the native copy inherits, so that host cluster policies can select the copy.
func projectedLabels(source *appsv1.DaemonSet) map[string]string {
	labels := make(map[string]string, len(source.Labels)+1)
	for key, value := range source.Labels {
		if !isTrackingKey(key) && !strings.HasPrefix(key, prefix) {
			labels[key] = value
		}
	}
	return labels
}

// isTrackingKey reports whether deployment tools use this label or annotation key to find the objects that they should prune.
func isTrackingKey(key string) bool {
	switch key {
	case "app.kubernetes.io/instance", "app.kubernetes.io/managed-by", "kubernetes.io/cluster-service", corev1.LastAppliedConfigAnnotation:
		return true
	}
	domain, _, qualified := strings.Cut(key, "/")
	return qualified && slices.ContainsFunc([]string{
		"addonmanager.kubernetes.io", "applyset.kubernetes.io", "argoproj.io", "configmanagement.gke.io", "fluxcd.io",
		"helm.sh", "k14s.io", "kluctl.io", "objectset.rio.cattle.io", "skaffold.dev", "tanka.dev",
	}, func(tool string) bool { return domain == tool || strings.HasSuffix(domain, "."+tool) })
}

// isClaimed reports whether a deployment tool has applied an apps/v1 manifest to a copy, as in a rollback to a release from before
// the source. The tool deletes the source next, and expects its DaemonSet to stay. desiredCopy never writes these keys.
func isClaimed(native *appsv1.DaemonSet) bool {
	return native.Annotations["meta.helm.sh/release-name"] != "" ||
		native.Annotations["argocd.argoproj.io/tracking-id"] != "" ||
		native.Labels["kustomize.toolkit.fluxcd.io/name"] != ""
}

// preventsPruning reports whether the annotation can tell a deployment tool to keep an object. Some tools, such as
// Helm, prune by their own inventory, so removing the tracking keys does not stop them.
func preventsPruning(key string) bool {
	return slices.Contains([]string{
		"argocd.argoproj.io/sync-options", "helm.sh/resource-policy", "kapp.k14s.io/delete-strategy",
		"kluctl.io/skip-delete", "kustomize.toolkit.fluxcd.io/prune",
	}, key)
}

// copyAnnotation copies one annotation from src to dst. If src does not have the annotation, it is removed from dst.
func copyAnnotation(dst, src *appsv1.DaemonSet, key string) {
	if value, found := src.Annotations[key]; found {
		metav1.SetMetaDataAnnotation(&dst.ObjectMeta, key, value)
	} else {
		delete(dst.Annotations, key)
	}
}
