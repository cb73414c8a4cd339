// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
)

// finalize propagates the deletion of a source DaemonSet to its native copy, and then removes the source's finalizer.
func (c *controller) finalize(ctx context.Context, source *appsv1.DaemonSet, last versions) error {
	if !slices.Contains(source.Finalizers, finalizer) {
		return nil
	}
	done, err := c.deleteCopy(ctx, source, last)
	if done || c.isDeletedWithNamespace(ctx, source, err) {
		return c.sources.release(ctx, source)
	}
	if err != nil {
		return c.reportFailure(ctx, source, source.DeepCopy(), err)
	}
	c.queue.AddAfter(cache.MetaObjectToName(source), maxRetryDelay) // poll too: RBAC may no longer allow watching the copy
	return nil
}

// deletionPlan is what the deletion of a source does to the native DaemonSet of its name. The zero value does nothing.
type deletionPlan struct {
	// stays, if set, is why the native DaemonSet keeps running.
	stays string
	// At most one of detach and remove is set.
	detach *handover
	remove *appsv1.DaemonSet
	policy metav1.DeletionPropagation
	// optional is true if the DaemonSet is no copy anymore, so that a refused handover must not keep the source.
	optional bool
}

// planDeletion changes a native DaemonSet only if it is the copy that the record names. r is empty if it did not verify.
func planDeletion(source, native *appsv1.DaemonSet, r record) deletionPlan {
	switch {
	case native == nil:
		return deletionPlan{}
	case r.wasDetached(native):
		return deletionPlan{stays: "its label " + sourceUIDLabel + " was removed", detach: handOver(source, native, r), optional: true}
	case !r.owns(source, native) && native.DeletionTimestamp != nil:
		return deletionPlan{}
	case !r.owns(source, native):
		return deletionPlan{stays: "it is not known to be a copy of this version of the source"}
	case r.Deletion == metav1.DeletePropagationOrphan && native.DeletionTimestamp != nil:
		return deletionPlan{remove: native, policy: r.Deletion} // it is too late to keep the DaemonSet, but not its pods
	case r.Deletion == metav1.DeletePropagationOrphan:
		return deletionPlan{stays: "the deletion orphans it", detach: handOver(source, native, r)}
	}
	if keys := claims(native); len(keys) > 0 {
		return deletionPlan{
			stays:  fmt.Sprintf("a deployment tool appears to manage it. It has the tracking keys: %.512s", strings.Join(keys, ", ")),
			detach: handOver(source, native, r),
		}
	}
	return deletionPlan{remove: native, policy: r.Deletion}
}

// executeDeletion sends the request of a deletionPlan, if it has one.
func (p *Projector) executeDeletion(ctx context.Context, planned deletionPlan) error {
	if planned.detach != nil {
		_, err := p.writeNative(ctx, planned.detach.native, planned.detach.manager)
		return err
	}
	native := planned.remove
	if native == nil || (native.DeletionTimestamp != nil && planned.policy != metav1.DeletePropagationOrphan) {
		return nil
	}
	preconditions := &metav1.Preconditions{UID: &native.UID}
	if native.ResourceVersion != "" {
		preconditions.ResourceVersion = &native.ResourceVersion
	}
	err := p.host.AppsV1().DaemonSets(native.Namespace).Delete(ctx, native.Name, metav1.DeleteOptions{
		PropagationPolicy: &planned.policy, Preconditions: preconditions, DryRun: p.dryRun,
	})
	if apierrors.IsNotFound(err) && isAbout(err, daemonSets) {
		return nil
	}
	return err
}

// deleteCopy deletes or detaches the native copy. It returns true once there is no copy left to wait for.
func (c *controller) deleteCopy(ctx context.Context, source *appsv1.DaemonSet, last versions) (done bool, err error) {
	r, valid := c.key.verify(source)
	if !valid || !r.mayHaveCopy() {
		return true, nil
	}
	native, err := c.copyReader(source, r, last)(ctx, source.Namespace, source.Name)
	if apierrors.IsForbidden(err) && r.Deletion == metav1.DeletePropagationOrphan {
		return true, nil // without a RoleBinding, this is the only way to delete the source
	}
	if err != nil {
		return false, err
	}
	planned := planDeletion(source, native, r)
	if planned.policy == metav1.DeletePropagationBackground && slices.ContainsFunc(source.Finalizers, func(f string) bool { return f != finalizer }) {
		// Keep the pods running until the source's other finalizers are removed. A native DaemonSet behaves the same way.
		return false, nil
	}
	err = c.executeDeletion(ctx, planned)
	if err != nil && planned.optional && !isRace(err) {
		c.warn(appsv1.SchemeGroupVersion, native, reasonDetached, needsRepair+": "+copyFailed(err).message)
		return true, nil
	}
	if err != nil && planned.remove != nil && planned.policy != metav1.DeletePropagationOrphan {
		return false, fmt.Errorf("deleting the native DaemonSet, whose pods stop once that succeeds: %w", err)
	}
	if err != nil {
		return false, err
	}
	if planned.detach != nil && r.Deletion != metav1.DeletePropagationOrphan {
		c.warn(appsv1.SchemeGroupVersion, native, reasonDetached,
			fmt.Sprintf("%s was deleted, but this DaemonSet keeps running, because %s", c.sources.qualifiedName(source.Name), planned.stays))
	}
	if planned.remove == nil || planned.policy == metav1.DeletePropagationOrphan {
		return true, nil
	}
	// The deletion's precondition shows that no finalizer was added.
	return planned.policy == metav1.DeletePropagationBackground && len(native.Finalizers) == 0, nil
}

// isDeletedWithNamespace reports whether the copy is left to the namespace controller, because the source's namespace is terminating or
// gone. Pinnace may then have no RoleBinding with which to wait for the copy. copyErr is the result of deleting it.
func (p *Projector) isDeletedWithNamespace(ctx context.Context, source *appsv1.DaemonSet, copyErr error) bool {
	namespace, err := p.getNamespace(ctx, source.Namespace)
	if err != nil {
		return false
	}
	if namespace == nil || namespace.DeletionTimestamp != nil {
		return true
	}
	r, _ := p.key.verify(source)
	return apierrors.IsForbidden(copyErr) && p.key.outlivedNamespace(source, r, namespace)
}
