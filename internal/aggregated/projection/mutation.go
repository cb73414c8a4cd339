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
	old, input, output *appsv1.DaemonSet
}

// appliesTo reports whether the pass was about the same content. A creation is not repeated.
func (m *mutation) appliesTo(input, old *appsv1.DaemonSet) bool {
	same := func(a, b *appsv1.DaemonSet) bool {
		return a != nil && b != nil && hasSameSpec(a, b) && hasSameMetadata(a, b) && slices.Equal(a.Finalizers, b.Finalizers)
	}
	return m != nil && same(m.old, old) && same(m.input, input)
}

// Admit implements admission.MutationInterface. It makes a source store what a native DaemonSet would.
// The mutating rules get a deletion along with its validation, because they cannot change it.
func (v verdict) Admit(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	source, isWrite := a.GetObject().(*appsv1.DaemonSet)
	old, _ := a.GetOldObject().(*appsv1.DaemonSet)
	if !isWrite || !v.isAuthorsRequest(ctx, a) || !v.namespaces.has(a.GetNamespace()) || isExempt(a, source, old) {
		return nil
	}
	// As in the cluster, no rule gets a request that is not authorized.
	if err := (permissionCheck{v.Projector}).Validate(ctx, a, nil); err != nil {
		return err
	}
	return v.unlessNamespaceEnds(ctx, a, v.mutate(ctx, a, source, old))
}

// mutate modifies source. old is nil for a creation.
func (v verdict) mutate(ctx context.Context, a admission.Attributes, source, old *appsv1.DaemonSet) error {
	ctx, cancel := withTimeToRespond(ctx)
	defer cancel()
	m := &mutation{input: asNative(source), old: asNative(old)}
	if a.GetSubresource() != "" {
		m.input.Spec = m.old.Spec // the strategy ignores the request's spec
	}
	keepsSpec := old != nil && hasSameSpec(m.input, m.old)
	inherited, err := v.inheritFromCopy(ctx, m, old)
	if err == nil {
		err = v.runMutation(ctx, a, m, source, old)
	}
	if err = inconclusiveAsRetry(ctx, err); err != nil {
		return err
	}
	output := m.output.DeepCopy()
	switch {
	case keepsSpec && (hasSameSpec(output, m.old) || old.DeletionTimestamp != nil):
		// The stored spec stays, so the source inherits nothing yet. That of a terminating source can no longer reach its pods.
		removeUnchanged(output, inherited)
	case a.GetSubresource() != "":
		return v.forbidden(source, "the cluster's mutating admission changes its spec, which a write to /status cannot store. "+
			"Send the request without the subresource")
	default:
		source.Spec = output.Spec
	}
	storeMetadata(source, output)
	return nil
}

// runMutation sets m.output. It reuses the request's last pass, because storage runs admission again after a conflict, and a slow
// webhook would then use up the request's time.
func (v verdict) runMutation(ctx context.Context, a admission.Attributes, m *mutation, source, old *appsv1.DaemonSet) error {
	state := requestStateFrom(ctx)
	if last := state.mutation.Load(); last.appliesTo(m.input, m.old) {
		m.output = last.output
		return nil
	}
	m.output = m.input.DeepCopy()
	if err := v.author.Mutate(ctx, a, m.output, m.old); err != nil {
		return err
	}
	if err := v.mutateAdoption(ctx, a, m, source, old); err != nil {
		return err
	}
	// Storage normalizes what it reads, and the record must be valid for that.
	if err := apps.NormalizeDaemonSet(m.output); err != nil {
		return apierrors.NewBadRequest("the result of the cluster's mutating admission is invalid: " + err.Error())
	}
	state.mutation.Store(m)
	return nil
}

// mutateAdoption adds the rules for what an adoption or a restore does in the cluster, which need not be the request's own operation.
func (v verdict) mutateAdoption(ctx context.Context, a admission.Attributes, m *mutation, source, old *appsv1.DaemonSet) error {
	adopting := requestsAdoption(source, old) && source.DeletionTimestamp == nil
	restoring := old == nil && metav1.HasAnnotation(source.ObjectMeta, recordAnnotation)
	if (!adopting && !restoring) || m.output.Name == "" {
		return nil
	}
	native, err := v.getNative(ctx, a.GetNamespace(), m.output.Name)
	if apierrors.IsForbidden(err) {
		return nil // validation decides whether the request needs the RoleBinding
	}
	if err != nil {
		return err
	}
	var r record
	if old != nil {
		r, _ = v.key.verify(old)
	}
	switch {
	case native == nil && old != nil && !r.Mutated:
		// The update creates the copy, and the rules have not seen the source's creation.
	case native == nil, r.owns(source, native):
		return nil
	case !adopting && native.Annotations[revisionAnnotation] != unverifiedRecord(source.Annotations[recordAnnotation]).Applied:
		return nil // the restored source does not overwrite this DaemonSet
	}
	first := m.output.DeepCopy()
	if err := v.author.Mutate(ctx, a, m.output, asNative(native)); err != nil {
		return err
	}
	return v.checkRepeat(m.input, first, m.output)
}

// isExempt reports whether the cluster's rules are not asked about an update: it changes only the status or the finalizers. So no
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
