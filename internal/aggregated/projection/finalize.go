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
func (c *controller) finalize(ctx context.Context, source *appsv1.DaemonSet) error {
	if !slices.Contains(source.Finalizers, finalizer) {
		return nil
	}
	done, err := c.deleteCopy(ctx, source)
	if done || c.goesWithNamespace(ctx, source, err) {
		return c.sources.release(ctx, source)
	}
	if err != nil {
		return c.reportFailure(ctx, source, source.DeepCopy(), err)
	}
	c.queue.AddAfter(cache.MetaObjectToName(source), maxRetryDelay) // poll too: RBAC may no longer allow watching the copy
	return nil
}

// deleteCopy deletes or orphans the native copy, but only if the deletion was authorized and the source DaemonSet owns the copy.
// It returns true once there is no copy left to wait for.
func (c *controller) deleteCopy(ctx context.Context, source *appsv1.DaemonSet) (done bool, err error) {
	r, valid := c.key.verify(source)
	if !valid || (r.Applied == "" && r.Pending == "") {
		return true, nil
	}
	native, err := c.getNative(ctx, source.Namespace, source.Name)
	switch {
	case err != nil:
		return false, err
	case native == nil || !r.owns(source, native):
		return true, nil
	}
	orphan, claimed := r.Deletion == metav1.DeletePropagationOrphan, claims(native)
	switch {
	case orphan, len(claimed) > 0:
		detach(native)
		_, err := c.writeNative(ctx, native)
		if err == nil && !orphan {
			c.warn(appsv1.SchemeGroupVersion, native, reasonDetached, fmt.Sprintf(
				"%s was deleted, but this DaemonSet keeps running, because a deployment tool appears to manage it. It has the tracking keys: %.512s",
				c.sources.qualifiedName(source.Name), strings.Join(claimed, ", ")))
		}
		return err == nil, err
	case native.DeletionTimestamp != nil:
		return false, nil
	case r.Deletion == metav1.DeletePropagationBackground && slices.ContainsFunc(source.Finalizers, func(f string) bool { return f != finalizer }):
		// Keep the pods running until the source's other finalizers are removed. A native DaemonSet behaves the same way.
		return false, nil
	}
	err = c.host.AppsV1().DaemonSets(native.Namespace).Delete(ctx, native.Name, metav1.DeleteOptions{
		PropagationPolicy: &r.Deletion,
		Preconditions:     &metav1.Preconditions{UID: &native.UID, ResourceVersion: &native.ResourceVersion},
	})
	if apierrors.IsNotFound(err) {
		return true, nil
	}
	return false, err
}

// goesWithNamespace reports whether the copy is left to the namespace controller, because the source's namespace is terminating or
// gone. Pinnace may then have no RoleBinding with which to wait for the copy. copyErr is the result of deleting it.
func (c *controller) goesWithNamespace(ctx context.Context, source *appsv1.DaemonSet, copyErr error) bool {
	namespace, err := c.getNamespace(ctx, source.Namespace)
	if err != nil {
		return false
	}
	if namespace == nil || namespace.DeletionTimestamp != nil {
		return true
	}
	r, _ := c.key.verify(source)
	return apierrors.IsForbidden(copyErr) && c.key.outlivedNamespace(source, r, namespace)
}
