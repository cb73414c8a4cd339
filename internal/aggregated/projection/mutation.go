// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/pkg/apis/apps"
)

// mutation is one pass of the cluster's mutating rules over a write. Its objects are views; see asNative.
type mutation struct {
	// requested and stored are the source's. stored is nil for a creation.
	requested, stored *appsv1.DaemonSet
	// input and old are what the rules get. They also have what the source inherits from its copy, of which inherited is the metadata.
	input, old *appsv1.DaemonSet
	inherited  metav1.ObjectMeta
	output     *appsv1.DaemonSet
}

// appliesTo reports whether the pass was about the same content. A creation is not repeated.
func (m *mutation) appliesTo(requested, stored *appsv1.DaemonSet) bool {
	same := func(a, b *appsv1.DaemonSet) bool {
		return a != nil && b != nil && hasSameSpec(a, b) && hasSameMetadata(a, b) && slices.Equal(a.Finalizers, b.Finalizers)
	}
	return m != nil && same(m.stored, stored) && same(m.requested, requested)
}

// Admit implements admission.MutationInterface. It makes a source store what a native DaemonSet would.
// The mutating rules get a deletion along with its validation, because they cannot change it.
func (c clusterAdmission) Admit(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	source, isWrite := a.GetObject().(*appsv1.DaemonSet)
	old, _ := a.GetOldObject().(*appsv1.DaemonSet)
	if !isWrite || !c.isAuthorsRequest(ctx, a) || !c.namespaces.has(a.GetNamespace()) || isExempt(a, source, old) {
		return nil
	}
	// As in the cluster, no rule gets a request that is not authorized.
	if err := (permissionCheck{c.Projector}).Validate(ctx, a, nil); err != nil {
		return err
	}
	return c.ignoreIfNamespaceTerminating(ctx, a, c.mutate(ctx, a, source, old))
}

// mutate modifies source. old is nil for a creation.
func (c clusterAdmission) mutate(ctx context.Context, a admission.Attributes, source, old *appsv1.DaemonSet) error {
	ctx, cancel := withTimeToRespond(ctx)
	defer cancel()
	m, err := c.runMutation(ctx, a, source, old)
	if err = inconclusiveAsRetry(ctx, err); err != nil {
		return err
	}
	keepsSpec := old != nil && hasSameSpec(m.requested, m.stored)
	output := m.output.DeepCopy()
	switch {
	case keepsSpec && (hasSameSpec(output, m.old) || old.DeletionTimestamp != nil):
		// The stored spec stays, so the source inherits nothing yet. That of a terminating source can no longer reach its pods.
		removeUnchanged(output, m.inherited)
	case a.GetSubresource() != "":
		return c.forbidden(source, "the cluster's mutating admission changes its spec, which a write to /status cannot store. "+
			"Send the request without the subresource")
	default:
		source.Spec = output.Spec
	}
	storeMetadata(source, output)
	return nil
}

// runMutation reuses the request's last pass, because storage runs admission again after a conflict, and a slow webhook would then
// use up the request's time.
func (c clusterAdmission) runMutation(ctx context.Context, a admission.Attributes, source, old *appsv1.DaemonSet) (*mutation, error) {
	m := &mutation{requested: asNative(source), stored: asNative(old)}
	if a.GetSubresource() != "" {
		m.requested.Spec = m.stored.Spec // the strategy ignores the request's spec
	}
	state := requestStateFrom(ctx)
	if last := state.mutation.Load(); last.appliesTo(m.requested, m.stored) {
		return last, nil
	}
	m.input = m.requested.DeepCopy()
	m.old = m.stored.DeepCopy()
	if err := c.inheritFromCopy(ctx, m, old); err != nil {
		return nil, err
	}
	m.output = m.input.DeepCopy()
	if err := c.author.Mutate(ctx, a, m.output, m.old); err != nil {
		return nil, err
	}
	effects, err := c.adoptionEffects(ctx, a.GetNamespace(), m.output.Name, source, old)
	if err != nil {
		return nil, err
	}
	for _, overwritten := range effects {
		if err := c.mutateAgain(ctx, a, m, overwritten); err != nil {
			return nil, err
		}
	}
	// Storage normalizes what it reads, and the record must be valid for that.
	if err := apps.NormalizeDaemonSet(m.output); err != nil {
		return nil, apierrors.NewBadRequest("the result of the cluster's mutating admission is invalid: " + err.Error())
	}
	state.mutation.Store(m)
	return m, nil
}

// adoptionEffects returns the old objects of the further passes that an adoption or a restore needs, because what it does in the
// cluster is not the request's own operation. nil stands for a creation.
func (c clusterAdmission) adoptionEffects(ctx context.Context, namespace, name string, source, old *appsv1.DaemonSet) (effects []*appsv1.DaemonSet, _ error) {
	adopting := requestsAdoption(source, old) && source.DeletionTimestamp == nil
	restoring := old == nil && metav1.HasAnnotation(source.ObjectMeta, recordAnnotation)
	if (!adopting && !restoring) || name == "" {
		return nil, nil
	}
	native, err := c.getNative(ctx, namespace, name)
	if apierrors.IsForbidden(err) {
		return nil, nil // validation decides whether the request needs the RoleBinding
	}
	if err != nil {
		return nil, err
	}
	if old != nil {
		r, _ := c.key.verify(old)
		if native != nil && r.owns(source, native) {
			return nil, nil
		}
		// An update needs no rule for a creation, so it can trust a record whose key was replaced.
		sawCreation := r.Mutated || (native != nil && unverifiedRecord(old.Annotations[recordAnnotation]).Mutated)
		if !sawCreation {
			effects = append(effects, nil)
		}
	}
	if native != nil && (adopting || native.Annotations[revisionAnnotation] == unverifiedRecord(source.Annotations[recordAnnotation]).Applied) {
		effects = append(effects, asNative(native))
	}
	return effects, nil
}

// mutateAgain adds a pass to m.output. If a rule then repeats its change, only this pass counts, as if the author had sent the
// request to apps/v1.
func (c clusterAdmission) mutateAgain(ctx context.Context, a admission.Attributes, m *mutation, old *appsv1.DaemonSet) error {
	first := m.output.DeepCopy()
	if err := c.author.Mutate(ctx, a, m.output, old); err != nil || findRepeat(m.input, first, m.output) == "" {
		return err
	}
	m.output = m.input.DeepCopy()
	return c.author.Mutate(ctx, a, m.output, old)
}

// isExempt reports whether the cluster's rules do not run for an update: it changes only the status or the finalizers. So no
// rule can keep a finalizer in place. old is nil for a creation.
func isExempt(a admission.Attributes, source, old *appsv1.DaemonSet) bool {
	if old == nil || requestsAdoption(source, old) || !hasSameMetadata(source, old) {
		return false
	}
	if a.GetSubresource() != "" {
		return true
	}
	// Storage puts Pinnace's finalizer back, unless the source is terminating.
	changesFinalizers := !slices.Equal(otherFinalizers(source), otherFinalizers(old)) ||
		(old.DeletionTimestamp != nil && hasFinalizer(source) != hasFinalizer(old))
	return changesFinalizers && hasSameSpec(source, old)
}
