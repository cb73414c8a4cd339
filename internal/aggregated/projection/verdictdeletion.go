// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/utils/ptr"
)

// deletion judges a deletion, and makes the response wait for it if that can free the name.
func (v verdict) deletion(ctx context.Context, a admission.Attributes, source *appsv1.DaemonSet, policy metav1.DeletionPropagation) error {
	if v.isNamespaceEnding(ctx, source.Namespace) {
		return nil // the namespace controller deletes the copy, and nobody can use the name again
	}
	revision, err := v.key.revision(source)
	if err != nil {
		return err
	}
	r, _ := v.key.verify(source)
	return decide(ctx, question{name: source.Name, revision: revision, deletion: policy, copied: r.mayHaveCopy()}, func() error {
		v.awaitFirstCopy(ctx, source)
		return v.tryDeletion(ctx, a, source, r, policy)
	})
}

func (v verdict) tryDeletion(ctx context.Context, a admission.Attributes, source *appsv1.DaemonSet, r record, policy metav1.DeletionPropagation) error {
	orphans := policy == metav1.DeletePropagationOrphan
	native, err := v.getNative(ctx, source.Namespace, source.Name)
	switch {
	case !apierrors.IsForbidden(err):
	case !r.mayHaveCopy() || v.goesWithNamespace(ctx, source, err):
		err = nil // there is no copy to look for
	case orphans:
		warn(ctx, fmt.Sprintf("Pinnace may not detach the copy of %q, so its pods keep running, but %s", source.Name, needsRepair))
		err = nil
	}
	if err != nil {
		return err
	}
	if native == nil {
		requestStateFrom(ctx).awaited.Store(source.Name, true)
		return v.author.Delete(ctx, a, v.asCopy(source, r), policy)
	}
	if !r.owns(source, native) {
		r = v.refreshed(ctx, source, r)
	}
	terminating := source.DeletionTimestamp != nil
	if !orphans && !terminating && !r.owns(source, native) && native.Labels[sourceUIDLabel] == string(source.UID) && native.DeletionTimestamp == nil {
		return v.forbidden(source, "its pods would keep running, because the copy is not known to be from this version of the DaemonSet. "+
			`To keep them, delete it with "--cascade=orphan". To stop them, first run: `+v.adoptCommand(source))
	}
	mayBeInFlight := orphans && r.Deletion != "" && r.Deletion != policy
	r.setDeletion(policy)
	native.ResourceVersion = "" // a change of the status must not hide the verdict
	planned := planDeletion(source, native, r)
	switch {
	case planned.optional:
	case planned.remove != nil, planned.detach != nil && orphans && !terminating:
		err = v.dryRunDeletion(ctx, a, native, r.Deletion)
	case !orphans:
		err = v.carryOut(ctx, planned)
	}
	if err != nil {
		return err
	}
	warnOfSurvivors(ctx, source.Name, planned, mayBeInFlight)
	if planned.remove == nil || len(native.Finalizers) == 0 {
		requestStateFrom(ctx).awaited.Store(source.Name, true)
	}
	return nil
}

// dryRunDeletion asks for both verdicts at once, so that a collection behind a webhook takes as long as a native one.
func (v verdict) dryRunDeletion(ctx context.Context, a admission.Attributes, native *appsv1.DaemonSet, policy metav1.DeletionPropagation) error {
	var hostErr error
	var host sync.WaitGroup
	host.Go(func() { hostErr = v.carryOut(ctx, deletionPlan{remove: native, policy: policy}) })
	authorErr := v.author.Delete(ctx, a, native, policy)
	host.Wait()
	return cmp.Or(hostErr, authorErr)
}

// terminatingWrite judges an update of a source that is being deleted. No such update reaches the copy.
func (v verdict) terminatingWrite(ctx context.Context, source, old *appsv1.DaemonSet, statusOnly bool) error {
	r, _ := v.key.verify(old)
	background := r.Deletion == metav1.DeletePropagationBackground
	// A native DaemonSet would be gone, and an apply would create the next one.
	expectsPods := background && awaitsOnlyController(old) && !statusOnly && slices.Equal(source.Finalizers, old.Finalizers) &&
		apiequality.Semantic.DeepEqual(source.OwnerReferences, old.OwnerReferences)
	switch {
	case source.Generation != old.Generation, expectsPods:
		return v.forbidden(source, "it is being deleted, so the change would not reach its pods. "+
			`Apply it again once it is gone. To keep the pods of a copy that still exists, first delete it with "--cascade=orphan"`)
	case hasFinalizer(old) && !hasFinalizer(source):
		warnOfRemovedFinalizer(ctx, source.Name)
	case background && awaitsOnlyController(source) && !awaitsOnlyController(old) && !v.isNamespaceEnding(ctx, source.Namespace):
		// Removing its last finalizer deletes a native DaemonSet. That deletion has had its verdict.
		native, err := v.getNative(ctx, source.Namespace, source.Name)
		if err == nil && (native == nil || len(native.Finalizers) == 0) {
			requestStateFrom(ctx).awaited.Store(source.Name, true)
		}
	}
	return nil
}

// requestedPolicy returns what propagationPolicy will, once the store has turned the options into finalizers.
func requestedPolicy(source *appsv1.DaemonSet, options *metav1.DeleteOptions) metav1.DeletionPropagation {
	switch orphan := options.OrphanDependents; { //nolint:staticcheck // the store still accepts it
	case orphan == nil:
		return ptr.Deref(options.PropagationPolicy, propagationPolicy(source))
	case *orphan:
		return metav1.DeletePropagationOrphan
	default:
		return metav1.DeletePropagationBackground
	}
}
