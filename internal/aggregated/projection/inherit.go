// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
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
func (c clusterAdmission) inheritFromCopy(ctx context.Context, m *mutation, stored *appsv1.DaemonSet) error {
	native, err := c.copyToInheritFrom(ctx, stored)
	if native == nil {
		return err
	}
	if repeats, err := c.hostRepeats(ctx, stored, native); repeats || err != nil {
		return err
	}
	mutated := withoutClientAdditions(stored, native)
	if m.input.Spec, err = rebase(m.input.Spec, stored.Spec, mutated.Spec); err != nil {
		return apierrors.NewBadRequest("merging the change with the native DaemonSet: " + err.Error())
	}
	apps.SetObjectDefaults_DaemonSet(m.input) // an older host has fewer defaults
	apps.SetObjectDefaults_DaemonSet(mutated)
	m.old.Spec = mutated.Spec

	added := lackedBy(stored, addedToCopy(mutated))
	m.inherited = lackedBy(m.input, added)
	addMetadata(m.old, added)
	addMetadata(m.input, added)
	return nil
}

// hostRepeats reports whether each update of a copy would repeat its mutations. The source must then stay without them.
func (c clusterAdmission) hostRepeats(ctx context.Context, stored, native *appsv1.DaemonSet) (bool, error) {
	if hasSamePodSpec(stored, native) {
		return false, nil
	}
	result, err := c.dryRunWrite(ctx, native)
	if isDenial(err) {
		return invalidFields(err) != nil, nil // the request may end another denial
	}
	return err == nil && findRepeat(stored, native, result) != "", err
}

// lackedBy returns those of the labels and annotations that ds does not have.
func lackedBy(ds *appsv1.DaemonSet, given metav1.ObjectMeta) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Labels:      without(given.Labels, func(key string) bool { return metav1.HasLabel(ds.ObjectMeta, key) }),
		Annotations: without(given.Annotations, func(key string) bool { return metav1.HasAnnotation(ds.ObjectMeta, key) }),
	}
}

// copyToInheritFrom returns the copy of a source that lacks the mutations, or nil. The copy must have the source's spec, and no
// direct edit.
func (c clusterAdmission) copyToInheritFrom(ctx context.Context, stored *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	if stored == nil || stored.DeletionTimestamp != nil {
		return nil, nil
	}
	r, valid := c.key.verify(stored)
	if !valid || r.Mutated {
		return nil, nil
	}
	if isAwaitingSync(stored) {
		c.awaitCopy(ctx, stored)
		latest, err := c.sources.get(ctx, cache.MetaObjectToName(stored))
		if latest == nil || err != nil {
			return nil, err
		}
		r, _ = c.key.verify(latest)
	}
	native, err := c.getNative(ctx, stored.Namespace, stored.Name)
	if apierrors.IsForbidden(err) {
		return nil, nil // validation decides whether the request needs the RoleBinding
	}
	if native == nil || !r.owns(stored, native) || r.SourceGeneration != stored.Generation ||
		(!r.matchesCopy(native) && !c.key.isOnlyRestarted(stored, native, r)) {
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
	if apiequality.Semantic.DeepEqual(base, target) {
		return changed, nil
	}
	var encoded [3][]byte
	var ports [3]map[string][]corev1.ContainerPort
	for i, spec := range []*appsv1.DaemonSetSpec{base.DeepCopy(), changed.DeepCopy(), target.DeepCopy()} {
		ports[i] = takePorts(spec)
		var err error
		if encoded[i], err = json.Marshal(spec); err != nil {
			return result, err
		}
	}
	patch, err := strategicpatch.CreateTwoWayMergePatch(encoded[0], encoded[1], result)
	if err != nil {
		return result, err
	}
	merged, err := strategicpatch.StrategicMergePatch(encoded[2], patch, result)
	if err != nil {
		return result, err
	}
	if err := json.Unmarshal(merged, &result); err != nil {
		return result, err
	}
	for _, c := range containersOf(&result) {
		c.Ports = rebasePorts(ports[1][c.Name], ports[0][c.Name], ports[2][c.Name])
	}
	return result, nil
}

func containersOf(spec *appsv1.DaemonSetSpec) (all []*corev1.Container) {
	for _, list := range [][]corev1.Container{spec.Template.Spec.InitContainers, spec.Template.Spec.Containers} {
		for i := range list {
			all = append(all, &list[i])
		}
	}
	return all
}

// takePorts removes each container's ports and returns them. A strategic patch would confuse TCP and UDP ports of the same number.
func takePorts(spec *appsv1.DaemonSetSpec) map[string][]corev1.ContainerPort {
	ports := map[string][]corev1.ContainerPort{}
	for _, c := range containersOf(spec) {
		ports[c.Name] = c.Ports
		c.Ports = nil
	}
	return ports
}

func rebasePorts(changed, base, target []corev1.ContainerPort) []corev1.ContainerPort {
	if slices.Equal(changed, base) {
		return target
	}
	added := slices.DeleteFunc(slices.Clone(target), func(port corev1.ContainerPort) bool {
		return slices.ContainsFunc(slices.Concat(base, changed), func(own corev1.ContainerPort) bool {
			return own.ContainerPort == port.ContainerPort && own.Protocol == port.Protocol
		})
	})
	return slices.Concat(changed, added)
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
