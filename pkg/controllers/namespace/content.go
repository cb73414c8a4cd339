// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"

	"github.com/pinnace-io/pinnace/pkg/controllers/internal/metadatalist"
)

// deletionResult is the outcome of one attempt to empty a namespace.
type deletionResult struct {
	// discovery and parsing are the errors from API discovery and from parsing its result. deletion holds the delete errors.
	discovery, parsing error
	deletion           []error
	// objects counts the remaining objects by resource, and finalizers counts them by finalizer.
	objects, finalizers map[string]int
}

// err joins all errors. If there are any, the namespace may not be empty.
func (f *deletionResult) err() error {
	return errors.Join(f.discovery, f.parsing, errors.Join(f.deletion...))
}

// empty deletes all objects in a namespace and counts those that remain. A failure for one resource does not stop the
// others. Unlike upstream, it has no special handling for Pods, which Pinnace does not serve.
func (c *Controller) empty(ctx context.Context, namespace instance) *deletionResult {
	result := &deletionResult{objects: map[string]int{}, finalizers: map[string]int{}}
	var lists []*metav1.APIResourceList
	lists, result.discovery = c.config.Discovery.ServerPreferredNamespacedResourcesWithContext(ctx)
	for _, list := range lists {
		version, err := schema.ParseGroupVersion(list.GroupVersion)
		if err != nil {
			result.parsing = err
			continue
		}
		for _, resource := range list.APIResources {
			if !slices.Contains(resource.Verbs, "delete") {
				continue
			}
			name := version.WithResource(resource.Name)
			left, err := c.purge(ctx, namespace, name, resource.Verbs)
			if err == nil && len(left) > 0 && !slices.ContainsFunc(left, func(m metav1.PartialObjectMetadata) bool { return len(m.Finalizers) > 0 }) {
				err = fmt.Errorf("unexpected items still remain in namespace: %s for gvr: %v", namespace.name, name)
			}
			if err != nil {
				result.deletion = append(result.deletion, err)
			}
			result.count(name.GroupResource(), left)
		}
	}
	return result
}

func (f *deletionResult) count(resource schema.GroupResource, left []metav1.PartialObjectMetadata) {
	if len(left) > 0 {
		f.objects[resource.Resource+"."+resource.Group] += len(left)
	}
	for _, object := range left {
		for _, finalizer := range object.Finalizers {
			f.finalizers[finalizer]++
		}
	}
}

// purge deletes the objects of one resource and returns those that remain. It avoids deletecollection, which cannot be made
// conditional on the namespace's UID and could therefore empty a new namespace with the same name.
func (c *Controller) purge(ctx context.Context, namespace instance, resource schema.GroupVersionResource, verbs metav1.Verbs) ([]metav1.PartialObjectMetadata, error) {
	client := c.config.Metadata.Resource(resource).Namespace(namespace.name)
	if !slices.Contains(verbs, "list") {
		if !slices.Contains(verbs, "deletecollection") {
			return nil, nil
		}
		// deletecollection is the only option for a resource that cannot be listed.
		if _, err := c.get(ctx, namespace); err != nil {
			return nil, err
		}
		return nil, client.DeleteCollection(ctx, deleteOptions(nil), metav1.ListOptions{})
	}
	list, err := metadatalist.List(ctx, client)
	if err != nil || len(list.Items) == 0 {
		return nil, err
	}
	// The first error stops further deletes but does not cancel those in flight, which the server would log as timeouts.
	group, failed := errgroup.WithContext(ctx)
	group.SetLimit(concurrentDeletes)
	for i := 0; i < len(list.Items) && failed.Err() == nil; i++ {
		if object := &list.Items[i]; needsDelete(object) {
			group.Go(func() error { return c.deleteObject(ctx, namespace, client, object) })
		}
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	if list, err = metadatalist.List(ctx, client); err != nil {
		return nil, err
	}
	return list.Items, nil
}

// needsDelete reports whether a delete would affect object. It would not if the object is already terminating and is waiting only
// for finalizers that a delete does not remove.
func needsDelete(object *metav1.PartialObjectMetadata) bool {
	return object.DeletionTimestamp == nil || len(object.Finalizers) == 0 ||
		slices.Contains(object.Finalizers, metav1.FinalizerOrphanDependents) || slices.Contains(object.Finalizers, metav1.FinalizerDeleteDependents)
}

// deleteObject deletes a listed object, without affecting a recreated namespace of the same name. It first checks that the
// original namespace still exists, which proves that the object was listed in that namespace. The delete's preconditions then
// protect an object that has since been written in a new namespace.
func (c *Controller) deleteObject(ctx context.Context, namespace instance, client metadata.ResourceInterface, object *metav1.PartialObjectMetadata) error {
	for _, preconditions := range []*metav1.Preconditions{
		{UID: &object.UID, ResourceVersion: &object.ResourceVersion},
		{UID: &object.UID}, // an object that is updated constantly must not block the deletion
	} {
		if _, err := c.get(ctx, namespace); err != nil {
			return err
		}
		if err := client.Delete(ctx, object.Name, deleteOptions(preconditions)); !apierrors.IsConflict(err) {
			return ignoreNotFound(err)
		}
	}
	return nil // the name now belongs to a different object
}

// deleteOptions uses background propagation: nothing outlives its namespace, so there is nothing to orphan or wait for.
func deleteOptions(preconditions *metav1.Preconditions) metav1.DeleteOptions {
	return metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground), Preconditions: preconditions}
}
