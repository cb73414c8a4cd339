// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"encoding/json"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/pkg/apis/apps"
)

// A source that v0.10.0 or an earlier release stored lacks what mutating admission has added to its copy. A write to such a source
// is merged into the copy's content, as it would be for a native DaemonSet. So the rules find their earlier changes in place, and a
// new template keeps those that they make only at creation. The source stores that content with its first change of the spec.

// inheritFromCopy adds the copy's mutations to m.old and m.input, if the stored source lacks them. stored is nil for a creation.
// It returns the labels and annotations that m.input has gained.
func (v verdict) inheritFromCopy(ctx context.Context, m *mutation, stored *appsv1.DaemonSet) (added metav1.ObjectMeta, _ error) {
	native, err := v.copyToInheritFrom(ctx, stored)
	if native == nil {
		return added, err
	}
	mutated := withoutClientAdditions(stored, native)
	if m.input.Spec, err = rebase(m.input.Spec, stored.Spec, mutated.Spec); err != nil {
		return added, apierrors.NewBadRequest("merging the change with the native DaemonSet: " + err.Error())
	}
	apps.SetObjectDefaults_DaemonSet(m.input) // an older host has fewer defaults
	apps.SetObjectDefaults_DaemonSet(mutated)
	m.old.Spec = mutated.Spec

	added = addedToCopy(mutated)
	added.Labels = without(added.Labels, func(key string) bool { return metav1.HasLabel(stored.ObjectMeta, key) })
	added.Annotations = without(added.Annotations, func(key string) bool { return metav1.HasAnnotation(stored.ObjectMeta, key) })
	addMetadata(m.old, added)
	added.Labels = without(added.Labels, func(key string) bool { return metav1.HasLabel(m.input.ObjectMeta, key) })
	added.Annotations = without(added.Annotations, func(key string) bool { return metav1.HasAnnotation(m.input.ObjectMeta, key) })
	addMetadata(m.input, added)
	return added, nil
}

// copyToInheritFrom returns the copy of a source that lacks the mutations, or nil. The copy must have the source's spec, and no
// direct edit.
func (v verdict) copyToInheritFrom(ctx context.Context, stored *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	if stored == nil || stored.DeletionTimestamp != nil {
		return nil, nil
	}
	r, valid := v.key.verify(stored)
	if !valid || r.Mutated {
		return nil, nil
	}
	if isOnItsWay(stored) {
		v.awaitCopy(ctx, stored)
		latest, err := v.sources.get(ctx, cache.MetaObjectToName(stored))
		if latest == nil || err != nil {
			return nil, err
		}
		r, _ = v.key.verify(latest)
	}
	native, err := v.getNative(ctx, stored.Namespace, stored.Name)
	if apierrors.IsForbidden(err) {
		return nil, nil // validation decides whether the request needs the RoleBinding
	}
	if native == nil || !r.owns(stored, native) || r.SourceGeneration != stored.Generation ||
		(!r.matchesCopy(native) && !v.key.isOnlyRestarted(stored, native, r)) {
		return nil, err
	}
	return native, nil
}

// withoutClientAdditions returns a copy without the labels and annotations that other clients have set on it, such as for a restart.
// They stay theirs.
func withoutClientAdditions(source, native *appsv1.DaemonSet) *appsv1.DaemonSet {
	keep := func(values, fromSource map[string]string, path ...string) map[string]string {
		values = maps.Clone(values)
		for key := range values {
			if !isFromClient(native, path, key) {
				continue
			}
			delete(values, key)
			if value, found := fromSource[key]; found {
				values[key] = value
			}
		}
		return values
	}
	result := native.DeepCopy()
	result.Labels = keep(native.Labels, nil, "metadata", "labels")
	result.Annotations = keep(native.Annotations, nil, "metadata", "annotations")
	result.Annotations[copiedKeysAnnotation] = native.Annotations[copiedKeysAnnotation]
	template := &result.Spec.Template
	template.Labels = keep(template.Labels, source.Spec.Template.Labels, "spec", "template", "metadata", "labels")
	template.Annotations = keep(template.Annotations, source.Spec.Template.Annotations, "spec", "template", "metadata", "annotations")
	return result
}

// rebase makes the changes from base to changed in target.
func rebase(changed, base, target appsv1.DaemonSetSpec) (result appsv1.DaemonSetSpec, _ error) {
	var encoded [3][]byte
	for i, spec := range []appsv1.DaemonSetSpec{base, changed, target} {
		var err error
		if encoded[i], err = json.Marshal(spec); err != nil {
			return result, err
		}
	}
	if string(encoded[0]) == string(encoded[2]) {
		return changed, nil
	}
	patch, err := strategicpatch.CreateTwoWayMergePatch(encoded[0], encoded[1], result)
	if err != nil {
		return result, err
	}
	merged, err := strategicpatch.StrategicMergePatch(encoded[2], patch, result)
	if err != nil {
		return result, err
	}
	err = json.Unmarshal(merged, &result)
	return result, err
}

// removeUnchanged removes the labels and annotations of ds that still have the given values.
func removeUnchanged(ds *appsv1.DaemonSet, given metav1.ObjectMeta) {
	remove := func(values, given map[string]string) {
		maps.DeleteFunc(values, func(key, value string) bool {
			earlier, found := given[key]
			return found && earlier == value
		})
	}
	remove(ds.Labels, given.Labels)
	remove(ds.Annotations, given.Annotations)
}
