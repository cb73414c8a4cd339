// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// desiredCopy returns the native DaemonSet to write for a source DaemonSet. The native argument is the existing copy, or nil. The
// result keeps that copy's UID and resourceVersion as preconditions for the update.
func desiredCopy(source, native *appsv1.DaemonSet, r record, sourceName, revision string) *appsv1.DaemonSet {
	desired := &appsv1.DaemonSet{Namespace: source.Namespace, Name: source.Name}
	source.Spec.DeepCopyInto(&desired.Spec)
	if native != nil {
		desired.ObjectMeta = *native.ObjectMeta.DeepCopy()
	}
	// Clear the owner references, or the garbage collector would delete an adopted DaemonSet along with its former owner.
	desired.OwnerReferences = nil
	desired.ManagedFields = nil // the host keeps its own, which are as long as the spec
	copyMetadata(desired, source, r)
	desired.Labels[sourceUIDLabel] = string(source.UID)
	desired.Annotations[sourceAnnotation] = sourceName
	desired.Annotations[sourceGenerationAnnotation] = strconv.FormatInt(source.Generation, 10)
	desired.Annotations[revisionAnnotation] = revision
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

// copyAnnotation copies one annotation from src to dst. If src does not have the annotation, it is removed from dst.
func copyAnnotation(dst, src *appsv1.DaemonSet, key string) {
	if value, found := src.Annotations[key]; found {
		metav1.SetMetaDataAnnotation(&dst.ObjectMeta, key, value)
	} else {
		delete(dst.Annotations, key)
	}
}
