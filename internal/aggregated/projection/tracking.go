// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

const (
	managedByLabel       = "app.kubernetes.io/managed-by"
	helmReleaseName      = "meta.helm.sh/release-name"
	helmReleaseNamespace = "meta.helm.sh/release-namespace"
	helmResourcePolicy   = "helm.sh/resource-policy"
)

// isTrackingKey reports whether deployment tools use this label or annotation key to find the objects that they should prune.
func isTrackingKey(key string) bool {
	switch key {
	case "app.kubernetes.io/instance", managedByLabel, "kubernetes.io/cluster-service", corev1.LastAppliedConfigAnnotation:
		return true
	}
	return isNewTrackingKey(key) || inDomain(key,
		"addonmanager.kubernetes.io", "applyset.kubernetes.io", "argoproj.io", "configmanagement.gke.io", "fluxcd.io",
		"helm.sh", "k14s.io", "kluctl.io", "objectset.rio.cattle.io", "skaffold.dev", "tanka.dev")
}

// isNewTrackingKey reports whether v0.6.0 did not know a tracking key, and so left it on the DaemonSets that it adopted.
func isNewTrackingKey(key string) bool {
	return inDomain(key, "config.k8s.io", "configsync.gke.io", "kubecfg.ksonnet.io", "qbec.io", "spinnaker.io")
}

func inDomain(key string, tools ...string) bool {
	domain, _, qualified := strings.Cut(key, "/")
	return qualified && slices.ContainsFunc(tools, func(tool string) bool { return domain == tool || strings.HasSuffix(domain, "."+tool) })
}

// preventsPruning reports whether the annotation can tell a deployment tool to keep an object. Some tools, such as
// Helm, prune by their own inventory, so removing the tracking keys does not stop them.
func preventsPruning(key string) bool {
	return slices.Contains([]string{
		"argocd.argoproj.io/sync-options", helmResourcePolicy, "kapp.k14s.io/delete-strategy",
		"kluctl.io/skip-delete", "kustomize.toolkit.fluxcd.io/prune",
	}, key)
}

// helmWouldDelete reports whether the release that creates a source has the native DaemonSet, and is about to delete it.
func helmWouldDelete(source, native *appsv1.DaemonSet) bool {
	release := source.Annotations[helmReleaseName]
	return release != "" && native.Annotations[helmReleaseName] == release && native.Annotations[helmResourcePolicy] != "keep"
}

// isClaim reports whether a key on a native DaemonSet says that a deployment tool manages it.
func isClaim(native *appsv1.DaemonSet, key string) bool {
	switch {
	case copiedKeys(native).Has(labelEntry + key):
		return false
	case inDomain(key, "argoproj.io"): // its other keys are links and settings that people add
		return key == "argocd.argoproj.io/tracking-id" || key == "argocd.argoproj.io/instance"
	case isNewTrackingKey(key):
		return listsCopiedKeys(native)
	default:
		return isTrackingKey(key) && !preventsPruning(key)
	}
}

// removeClaims keeps the tool that once applied a native DaemonSet from pruning it.
func removeClaims(native *appsv1.DaemonSet) {
	for _, values := range []map[string]string{native.Labels, native.Annotations} {
		maps.DeleteFunc(values, func(key, _ string) bool { return isTrackingKey(key) && !preventsPruning(key) })
	}
}

// claims returns the keys that show that a deployment tool has applied an apps/v1 manifest to a copy, as in a rollback to a release
// from before the source. The tool deletes the source next, and expects its DaemonSet to stay.
func claims(native *appsv1.DaemonSet) (keys []string) {
	for field, values := range map[string]map[string]string{"labels": native.Labels, "annotations": native.Annotations} {
		for key := range values {
			if isClaim(native, key) && isFromClient(native, []string{"metadata", field}, key) {
				keys = append(keys, key)
			}
		}
	}
	slices.Sort(keys)
	return keys
}

// isFromClient reports whether a client other than Pinnace set a key in the labels or annotations at a path. What mutating admission
// adds has no field manager. In doubt, the result is true, so that the pods stay.
func isFromClient(native *appsv1.DaemonSet, path []string, key string) bool {
	var field fieldpath.Path
	for _, name := range append(slices.Clone(path), key) {
		field = append(field, fieldpath.FieldNameElement(name))
	}
	return len(native.ManagedFields) == 0 || slices.ContainsFunc(native.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager != Name && fieldsOf(entry).Has(field)
	})
}
