// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

// handover turns a copy into a DaemonSet that was always native. An apply removes only the fields that its tool is on record as
// having set, so the source's records move to the copy. The spec does not change, so no pod restarts.
type handover struct {
	native *appsv1.DaemonSet
	// manager applied the source. The last write has its name, so that Pinnace is left with no field.
	manager string
	// stale is true if the spec has fields that an apply to the copy should have removed. The next apply removes them.
	stale bool
}

func handOver(source, native *appsv1.DaemonSet, r record) *handover {
	h := &handover{native: native.DeepCopy(), manager: "unknown"}
	// The source's records do not describe a copy that lacks its last change. Its deletion also counts as a generation.
	generation := source.Generation
	if source.DeletionTimestamp != nil {
		generation--
	}
	behind := native.Annotations[sourceGenerationAnnotation] != strconv.FormatInt(generation, 10)
	h.moveManagedFields(source, behind)
	if r.Annotations != "" { // otherwise a user without the native permission may have written them
		h.moveLastApplied(source, behind)
		h.moveHelmOwnership(source)
	}
	delete(h.native.Labels, sourceUIDLabel)
	maps.DeleteFunc(h.native.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, prefix) })
	return h
}

// moveManagedFields replaces Pinnace's entry by those of the source's managers.
func (h *handover) moveManagedFields(source *appsv1.DaemonSet, behind bool) {
	isPinnace := func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == Name }
	claimed := claims(h.native)
	written := fieldpath.NewSet()
	if i := slices.IndexFunc(h.native.ManagedFields, isPinnace); i >= 0 {
		written = fieldsOf(h.native.ManagedFields[i])
	}
	unexplained := written
	for _, entry := range source.ManagedFields {
		unexplained = unexplained.Difference(fieldsOf(entry))
	}
	notCopied := fieldpath.NewSet(
		fieldpath.MakePathOrDie("metadata", "finalizers"),
		fieldpath.MakePathOrDie("metadata", "ownerReferences"),
		fieldpath.MakePathOrDie("metadata", "annotations", adoptAnnotation),
	)
	entries := slices.DeleteFunc(h.native.ManagedFields, isPinnace)
	for _, entry := range source.ManagedFields {
		if entry.Subresource != "" || isPinnace(entry) {
			continue
		}
		fields := fieldsOf(entry).RecursiveDifference(notCopied)
		if fields.Has(fieldpath.MakePathOrDie("spec", "selector")) { // only a whole manifest has it
			h.manager = entry.Manager
			if behind {
				fields = fields.Union(unexplained)
			}
		}
		i := slices.IndexFunc(entries, func(other metav1.ManagedFieldsEntry) bool {
			return other.Manager == entry.Manager && other.Operation == entry.Operation && other.Subresource == ""
		})
		if i >= 0 {
			existing := fieldsOf(entries[i])
			extra := fields.Intersection(written).Difference(existing).WithPrefix(fieldpath.MakePathOrDie("spec")[0])
			// An entry without a claim is from before an adoption, and its manifest is outdated.
			h.stale = h.stale || (entry.Operation == metav1.ManagedFieldsOperationApply && hasAnyKey(existing, claimed) && !extra.Empty())
			fields = fields.Union(existing)
			entries = slices.Delete(entries, i, i+1)
		}
		encoded, _ := fields.ToJSON() // the sets were read from JSON
		entry.APIVersion = appsv1.SchemeGroupVersion.String()
		entry.FieldsV1 = metav1.NewFieldsV1(string(encoded))
		entries = append(entries, entry)
	}
	if len(entries) == 0 {
		entries = []metav1.ManagedFieldsEntry{{}} // an empty list would leave the stored entries
	}
	h.native.ManagedFields = entries
}

// hasAnyKey reports whether the fields include a label or an annotation with one of the keys.
func hasAnyKey(fields *fieldpath.Set, keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool {
		return fields.Has(fieldpath.MakePathOrDie("metadata", "labels", key)) || fields.Has(fieldpath.MakePathOrDie("metadata", "annotations", key))
	})
}

func fieldsOf(entry metav1.ManagedFieldsEntry) *fieldpath.Set {
	fields := fieldpath.NewSet()
	if entry.FieldsV1 == nil || fields.FromJSON(bytes.NewReader(entry.FieldsV1.GetRawBytes())) != nil {
		return fieldpath.NewSet()
	}
	return fields
}

// moveLastApplied merges the source's record of a client-side apply with the copy's, if it has one. A record that kubectl could
// not use either is left behind.
func (h *handover) moveLastApplied(source *appsv1.DaemonSet, behind bool) {
	const key = corev1.LastAppliedConfigAnnotation
	var manifest map[string]json.RawMessage
	if json.Unmarshal([]byte(source.Annotations[key]), &manifest) != nil || manifest == nil {
		return
	}
	manifest["apiVersion"] = json.RawMessage(`"apps/v1"`)
	if behind {
		spec, _ := splitAdditions(source, h.native)
		manifest["spec"], _ = json.Marshal(spec) // it was read from JSON
	}
	fromSource, _ := json.Marshal(manifest)
	own := h.native.Annotations[key]
	merged, err := strategicpatch.StrategicMergePatch(fromSource, []byte(cmp.Or(own, "{}")), appsv1.DaemonSet{})
	annotations := labels.Merge(h.native.Annotations, labels.Set{key: string(merged) + "\n"})
	if err != nil || validation.ValidateAnnotationsSize(annotations) != nil {
		return
	}
	h.native.Annotations = annotations
	var before, after appsv1.DaemonSet
	if json.Unmarshal([]byte(own), &before) == nil && json.Unmarshal(merged, &after) == nil {
		h.stale = h.stale || !apiequality.Semantic.DeepEqual(before.Spec, after.Spec)
	}
}

// moveHelmOwnership lets the source's release upgrade to apps/v1. Unlike other tracking keys, these make no tool prune an object.
func (h *handover) moveHelmOwnership(source *appsv1.DaemonSet) {
	if source.Annotations[helmReleaseName] == "" {
		return
	}
	copyAnnotation(h.native, source, helmResourcePolicy) // the copy's is from the move to the source, and not from the chart
	if h.native.Annotations[helmReleaseName] != "" || cmp.Or(h.native.Labels[managedByLabel], "Helm") != "Helm" {
		return
	}
	copyAnnotation(h.native, source, helmReleaseName)
	copyAnnotation(h.native, source, helmReleaseNamespace)
	metav1.SetMetaDataLabel(&h.native.ObjectMeta, managedByLabel, "Helm")
}
