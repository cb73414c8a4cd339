// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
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

// deletion validates a deletion, and makes the response wait for it if that can free the name.
func (c clusterAdmission) deletion(ctx context.Context, a admission.Attributes, source *appsv1.DaemonSet, policy metav1.DeletionPropagation) error {
	if !c.seemsActive(source.Namespace) && c.isNamespaceTerminating(ctx, source.Namespace) {
		return nil // the namespace controller deletes the copy, and nobody can use the name again
	}
	r, _ := c.key.verify(source)
	content, err := c.key.contentID(source)
	if err != nil {
		return err
	}
	return cachedDecision(ctx, decisionKey{name: source.Name, oldContent: content, deletion: policy}, func() error {
		c.awaitCopy(ctx, source)
		return c.tryDeletion(ctx, a, source, r, policy)
	})
}

func (c clusterAdmission) tryDeletion(ctx context.Context, a admission.Attributes, source *appsv1.DaemonSet, r record, policy metav1.DeletionPropagation) error {
	orphans, terminating := policy == metav1.DeletePropagationOrphan, source.DeletionTimestamp != nil
	native, err := c.findCopy(ctx, source, r, orphans)
	if err != nil {
		return err
	}
	if native != nil && !r.owns(source, native) {
		r = c.refreshed(ctx, source, r)
	}
	var copied *appsv1.DaemonSet
	switch {
	case native == nil:
	case r.owns(source, native):
		copied = native
		copied.ResourceVersion = "" // a change of the status must not hide the decision
	case !orphans && !terminating && native.Labels[sourceUIDLabel] == string(source.UID) && native.DeletionTimestamp == nil:
		return c.forbidden(source, "its pods would keep running, because the copy is not known to be from this version of the DaemonSet. "+
			`To keep them, delete it with "--cascade=orphan". To stop them, first run: `+c.adoptCommand(source))
	}
	mayBeInFlight := orphans && r.Deletion != "" && r.Deletion != policy
	r.setDeletion(policy)
	planned := planDeletion(source, native, r)
	// Orphaning is the way out of a stored deletion that the cluster has begun to refuse.
	if !orphans || !terminating || planned.remove != nil {
		if err := c.dryRunDeletion(ctx, a, c.storedAsRunning(source, copied), hostRequest(planned, copied, policy)); err != nil {
			return err
		}
	}
	warnOfSurvivors(ctx, source.Name, planned, mayBeInFlight)
	if planned.remove == nil || len(native.Finalizers) == 0 {
		requestStateFrom(ctx).awaited.Store(source.Name, true)
	}
	return nil
}

// findCopy returns the native DaemonSet of a source's name, or nil. Without a RoleBinding, it fails only if pods would have to stop.
func (c clusterAdmission) findCopy(ctx context.Context, source *appsv1.DaemonSet, r record, orphans bool) (*appsv1.DaemonSet, error) {
	native, err := c.getNative(ctx, source.Namespace, source.Name)
	switch {
	case !apierrors.IsForbidden(err):
		return native, err
	case !r.mayHaveCopy() || c.isDeletedWithNamespace(ctx, source, err):
		return nil, nil
	case orphans:
		warn(ctx, fmt.Sprintf("Pinnace may not detach the copy of %q, so its pods keep running, but %s", source.Name, needsRepair))
		return nil, nil
	default:
		return nil, err
	}
}

// hostRequest returns what the host must accept for a deletion. An orphaning one detaches the copy, but would delete a native DaemonSet.
func hostRequest(planned deletionPlan, copied *appsv1.DaemonSet, policy metav1.DeletionPropagation) deletionPlan {
	switch {
	case planned.optional:
		return deletionPlan{}
	case policy == metav1.DeletePropagationOrphan:
		return deletionPlan{remove: copied, policy: policy}
	default:
		return planned
	}
}

// dryRunDeletion runs both admission checks at once, so that a collection behind a webhook takes as long as a native one. The author's
// does not depend on the plan, which can change until the controller acts.
func (c clusterAdmission) dryRunDeletion(ctx context.Context, a admission.Attributes, old *appsv1.DaemonSet, request deletionPlan) error {
	var hostErr error
	var host sync.WaitGroup
	host.Go(func() { hostErr = c.executeDeletion(ctx, request) })
	authorErr := c.author.Mutate(ctx, a, nil, old)
	if authorErr == nil {
		authorErr = c.author.Validate(ctx, a, nil, old)
	}
	host.Wait()
	return preferAuthorDenial(authorErr, hostErr)
}

// terminatingWrite validates an update of a source that is being deleted. No such update reaches the copy.
func (c clusterAdmission) terminatingWrite(ctx context.Context, a admission.Attributes, source, old *appsv1.DaemonSet) error {
	r, _ := c.key.verify(old)
	background := r.Deletion == metav1.DeletePropagationBackground
	// A native DaemonSet would be gone, and an apply would create the next one.
	expectsPods := background && awaitsOnlyController(old) && a.GetSubresource() == "" && slices.Equal(source.Finalizers, old.Finalizers) &&
		apiequality.Semantic.DeepEqual(source.OwnerReferences, old.OwnerReferences)
	if source.Generation != old.Generation || expectsPods {
		return c.forbidden(source, "it is being deleted, so the change would not reach its pods. "+
			`Apply it again once it is gone. To keep the pods of a copy that still exists, first delete it with "--cascade=orphan"`)
	}
	if !isExempt(a, source, old) {
		if err := c.author.Validate(ctx, a, asNative(source), asNative(old)); err != nil {
			return err
		}
	}
	switch {
	case hasFinalizer(old) && !hasFinalizer(source):
		warnOfRemovedFinalizer(ctx, source.Name)
	case background && awaitsOnlyController(source) && !awaitsOnlyController(old) && !c.isNamespaceTerminating(ctx, source.Namespace):
		// Removing its last finalizer deletes a native DaemonSet. That deletion has passed admission.
		native, err := c.getNative(ctx, source.Namespace, source.Name)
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
