// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/metadata"
	"k8s.io/klog/v2"
)

func (c *Collector) process(ctx context.Context, o *object) error {
	switch {
	case o.phase == orphaning:
		return c.orphan(ctx, o)
	case o.phase == deletingDependents && c.graph.inBlockingCycle(o):
		return c.unblock(ctx, o)
	case o.phase == deletingDependents && !c.graph.blocked(o.uid):
		return c.finishForeground(ctx, o)
	case o.phase != alive || c.graph.hasLiveOwners(o):
		return nil
	}
	return c.collect(ctx, o)
}

// finishForeground removes the foregroundDeletion finalizer from an owner that has no blocking dependents left. It collects the
// non-blocking dependents first. Otherwise, if another finalizer delays the owner's deletion, those dependents would remain until
// the owner is gone.
func (c *Collector) finishForeground(ctx context.Context, owner *object) error {
	owner, err := c.rereadOwner(ctx, owner)
	if owner == nil || err != nil {
		return err
	}
	dependents, err := c.currentDependents(ctx, owner)
	if err != nil {
		return err
	}
	for _, dependent := range dependents {
		if dependent.blocks(owner.uid) {
			return staleGraphError(owner)
		}
		if dependent.phase != alive {
			continue
		}
		err := c.collect(ctx, dependent)
		if apierrors.IsConflict(err) || ctx.Err() != nil {
			return err
		}
		if err != nil {
			klog.FromContext(ctx).Error(err, "Failed to delete a non-blocking dependent during foreground deletion", "kind", dependent.kind.Kind, "object", dependent)
		}
	}
	return c.removeFinalizer(ctx, owner, metav1.FinalizerDeleteDependents)
}

// orphan removes a terminating owner from its dependents' ownerReferences, then removes its finalizer.
func (c *Collector) orphan(ctx context.Context, owner *object) error {
	owner, err := c.rereadOwner(ctx, owner)
	if owner == nil || err != nil {
		return err
	}
	dependents, err := c.currentDependents(ctx, owner)
	if err != nil {
		return err
	}
	errs := []error{c.checkOptionalDependents(ctx, owner)}
	for _, dependent := range dependents {
		errs = append(errs, c.removeOwner(ctx, dependent, owner.uid))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	return c.removeFinalizer(ctx, owner, metav1.FinalizerOrphanDependents)
}

// rereadOwner fetches a terminating owner again, because a second delete request can change its propagation policy. It returns
// nil if the owner is gone.
func (c *Collector) rereadOwner(ctx context.Context, owner *object) (*object, error) {
	live, err := c.read(ctx, owner)
	if live == nil || err != nil {
		return nil, err
	}
	if phaseOf(live) != owner.phase {
		return nil, staleGraphError(owner)
	}
	return newObject(owner.kind, live), nil
}

// staleGraphError returns a Conflict error, so that the object is requeued without logging.
func staleGraphError(o *object) error {
	return apierrors.NewConflict(o.kind.resource.GroupResource(), o.name, errors.New("the dependency graph is stale"))
}

// collect deletes an object if all its owners are gone. If only some are gone, it removes the references to those owners.
func (c *Collector) collect(ctx context.Context, o *object) error {
	for range conflictRetries {
		if err := c.tryCollect(ctx, o, false); !apierrors.IsConflict(err) {
			return err
		}
	}
	return c.tryCollect(ctx, o, true)
}

// tryCollect rereads the object and its owners, and makes one attempt to collect the object. The "contended" argument allows a
// delete without a resourceVersion precondition; see Collector.delete.
func (c *Collector) tryCollect(ctx context.Context, o *object, contended bool) error {
	live, err := c.read(ctx, o)
	if live == nil || err != nil || live.DeletionTimestamp != nil || len(live.OwnerReferences) == 0 {
		return err
	}
	owners := c.newOwners(live)
	var remaining []metav1.OwnerReference
	ownerWaits, dropped := false, map[types.UID]bool{}
	for _, reference := range live.OwnerReferences {
		owner, err := owners.find(ctx, reference)
		switch {
		case errors.Is(err, errUnresolvable):
			c.reportCrossNamespaceOwner(o, reference)
			klog.FromContext(ctx).V(2).Info("Skipped garbage collection of object", "reason", err, "kind", o.kind.Kind, "object", o, "owner", reference)
			return nil
		case err != nil:
			return err
		case owner == nil:
			c.reportCrossNamespaceOwner(o, reference)
			dropped[reference.UID] = true
		case owner.phase == deletingDependents:
			ownerWaits, dropped[reference.UID] = true, true
		default:
			remaining = append(remaining, reference)
			c.graph.pollOwner(owner)
		}
	}
	policy := metav1.DeletePropagationBackground
	switch {
	case len(remaining) > 0 && len(dropped) > 0:
		// Like upstream, remove every reference whose UID is in the dropped set. Replace the whole list, because a strategic merge
		// patch that removes the references individually takes quadratic time on the server.
		remaining = slices.DeleteFunc(remaining, func(reference metav1.OwnerReference) bool { return dropped[reference.UID] })
		return c.patch(ctx, o, types.MergePatchType, map[string]any{"resourceVersion": live.ResourceVersion, "ownerReferences": remaining})
	case len(remaining) > 0:
		return nil
	case ownerWaits && len(c.graph.dependentsOf(o.uid)) > 0:
		policy = metav1.DeletePropagationForeground
	case slices.Contains(live.Finalizers, metav1.FinalizerOrphanDependents):
		policy = metav1.DeletePropagationOrphan
	case slices.Contains(live.Finalizers, metav1.FinalizerDeleteDependents):
		policy = metav1.DeletePropagationForeground
	}
	return c.delete(ctx, o, live, policy, contended)
}

// ownerMayExist reads an unwatched owner. If the owner is gone or its kind has changed, it enqueues the owner's dependents
// and returns false.
func (c *Collector) ownerMayExist(ctx context.Context, owner *object) bool {
	if !owner.kind.retired.Load() {
		if live, err := c.read(ctx, owner); live != nil || err != nil {
			return true
		}
	}
	c.graph.unwatchedOwnerGone(owner.uid)
	return false
}

func (c *Collector) reportCrossNamespaceOwner(o *object, reference metav1.OwnerReference) {
	owner := c.graph.get(reference.UID)
	if owner == nil || !owner.kind.namespaced || owner.namespace == o.namespace {
		return
	}
	c.events.Eventf(&corev1.ObjectReference{
		APIVersion: o.kind.GroupVersion().String(), Kind: o.kind.Kind, Namespace: o.namespace, Name: o.name, UID: o.uid,
	}, corev1.EventTypeWarning, "OwnerRefInvalidNamespace", "ownerRef [%s/%s, namespace: %s, name: %s, uid: %s] does not exist in namespace %q",
		reference.APIVersion, reference.Kind, o.namespace, reference.Name, reference.UID, o.namespace)
}

func (c *Collector) resource(o *object) metadata.ResourceInterface {
	client := c.metadata.Resource(o.kind.resource).Namespace(o.namespace)
	if o.kind.definition != nil {
		return customClient{client, o.kind}
	}
	return client
}

// read fetches an object from the server. It returns nil if the object is gone or was recreated with another UID.
func (c *Collector) read(ctx context.Context, o *object) (*metav1.PartialObjectMetadata, error) {
	live, err := c.resource(o).Get(ctx, o.name, metav1.GetOptions{})
	if err != nil || live.UID != o.uid {
		return nil, ignoreNotFound(err)
	}
	return live, nil
}

// delete deletes the object with its resourceVersion as a precondition. That always conflicts for an object that is updated
// constantly. If the contended argument is true, delete therefore falls back to a UID precondition, provided that the owners and
// finalizers are unchanged.
func (c *Collector) delete(ctx context.Context, o *object, live *metav1.PartialObjectMetadata, policy metav1.DeletionPropagation, contended bool) error {
	options := metav1.DeleteOptions{
		Preconditions: &metav1.Preconditions{UID: &live.UID, ResourceVersion: &live.ResourceVersion}, PropagationPolicy: &policy,
	}
	err := c.resource(o).Delete(ctx, o.name, options)
	if contended && apierrors.IsConflict(err) {
		now, readErr := c.read(ctx, o)
		if now == nil || readErr != nil {
			return readErr
		}
		if now.DeletionTimestamp == nil && slices.Equal(now.Finalizers, live.Finalizers) && apiequality.Semantic.DeepEqual(now.OwnerReferences, live.OwnerReferences) {
			options.Preconditions.ResourceVersion = nil
			err = c.resource(o).Delete(ctx, o.name, options)
		}
	}
	if err == nil {
		klog.FromContext(ctx).V(2).Info("Deleted an object without owners", "kind", o.kind.Kind, "object", o, "uid", o.uid, "propagationPolicy", policy)
	}
	return ignoreNotFound(err)
}

func (c *Collector) removeFinalizer(ctx context.Context, o *object, finalizer string) error {
	live, err := c.read(ctx, o)
	if live == nil || err != nil || !slices.Contains(live.Finalizers, finalizer) {
		return err
	}
	left := slices.DeleteFunc(live.Finalizers, func(f string) bool { return f == finalizer })
	return c.patch(ctx, o, types.MergePatchType, map[string]any{"resourceVersion": live.ResourceVersion, "finalizers": left})
}

// unblock clears blockOwnerDeletion on all of an object's references, to break a cycle.
func (c *Collector) unblock(ctx context.Context, o *object) error {
	live, err := c.read(ctx, o)
	if live == nil || err != nil {
		return err
	}
	if phaseOf(live) != o.phase || !apiequality.Semantic.DeepEqual(live.OwnerReferences, o.owners) {
		return staleGraphError(o)
	}
	for i := range live.OwnerReferences {
		live.OwnerReferences[i].BlockOwnerDeletion = new(false)
	}
	return c.patch(ctx, o, types.MergePatchType, map[string]any{"resourceVersion": live.ResourceVersion, "ownerReferences": live.OwnerReferences})
}

// removeOwner removes one owner reference, regardless of concurrent changes to the object.
func (c *Collector) removeOwner(ctx context.Context, o *object, owner types.UID) error {
	if o.kind.definition != nil {
		return c.removeCustomOwner(ctx, o, owner)
	}
	references := []map[string]any{{"$patch": "delete", "uid": owner}}
	return c.patch(ctx, o, types.StrategicMergePatchType, map[string]any{"uid": o.uid, "ownerReferences": references})
}

func (c *Collector) patch(ctx context.Context, o *object, patchType types.PatchType, change map[string]any) error {
	body, err := json.Marshal(map[string]any{"metadata": change})
	if err != nil {
		return err
	}
	_, err = c.resource(o).Patch(ctx, o.name, patchType, body, metav1.PatchOptions{FieldManager: fieldManager})
	return ignoreNotFound(err)
}

// ignoreNotFound drops a NotFound error, because the watch will report the deletion.
func ignoreNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
