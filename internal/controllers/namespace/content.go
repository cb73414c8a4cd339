// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/controllers/metadatalist"
)

type deletionResult struct {
	discoveryErr, parseErr error
	deleteErrs             []error
	// objects counts the remaining objects per resource. The finalizers map counts the same objects per finalizer.
	objects, finalizers map[string]int
	// graceful is true if one of the objects is within its grace period.
	graceful bool
}

// err joins all errors. A non-nil result means that the namespace might still contain objects.
func (r *deletionResult) err() error {
	return errors.Join(r.discoveryErr, r.parseErr, errors.Join(r.deleteErrs...))
}

// deleteContents deletes all objects in a namespace and counts those that remain. If one resource fails, it continues with the
// others. While a Pod remains, it deletes nothing else, so that no Pod outlives its NetworkPolicies or its configuration.
func (c *Controller) deleteContents(ctx context.Context, namespace instance) *deletionResult {
	result := &deletionResult{objects: map[string]int{}, finalizers: map[string]int{}}
	var lists []*metav1.APIResourceList
	lists, result.discoveryErr = c.config.Discovery.ServerPreferredNamespacedResourcesWithContext(ctx)
	verbs := map[schema.GroupVersionResource]metav1.Verbs{}
	var resources []schema.GroupVersionResource
	for _, list := range lists {
		version, err := schema.ParseGroupVersion(list.GroupVersion)
		if err != nil {
			result.parseErr = err
			continue
		}
		for _, resource := range list.APIResources {
			if slices.Contains(resource.Verbs, "delete") && !c.catalog.IsCustom(version.Group) {
				verbs[version.WithResource(resource.Name)] = resource.Verbs
				resources = append(resources, version.WithResource(resource.Name))
			}
		}
	}
	pods := corev1.SchemeGroupVersion.WithResource("pods") // only test servers have them
	if slices.Contains(resources, pods) {
		c.deleteResource(ctx, namespace, pods, verbs[pods], result)
	}
	if len(result.objects) > 0 {
		return result
	}
	for _, resource := range resources {
		if resource != pods {
			c.deleteResource(ctx, namespace, resource, verbs[resource], result)
		}
	}
	c.deleteCustomResources(ctx, namespace, result)
	return result
}

// deleteResource deletes the objects of one resource, and adds the outcome to result.
func (c *Controller) deleteResource(ctx context.Context, namespace instance, resource schema.GroupVersionResource, verbs metav1.Verbs, result *deletionResult) {
	left, err := c.purge(ctx, namespace, resource, verbs)
	if slices.ContainsFunc(left, func(m metav1.PartialObjectMetadata) bool { return ptr.Deref(m.DeletionGracePeriodSeconds, 0) > 0 }) {
		result.graceful = true
	} else if err == nil && len(left) > 0 && !slices.ContainsFunc(left, func(m metav1.PartialObjectMetadata) bool { return len(m.Finalizers) > 0 }) {
		err = fmt.Errorf("unexpected items still remain in namespace: %s for gvr: %v", namespace.name, resource)
	}
	if err != nil {
		result.deleteErrs = append(result.deleteErrs, err)
	}
	result.count(resource.GroupResource(), left)
}

func (r *deletionResult) count(resource schema.GroupResource, left []metav1.PartialObjectMetadata) {
	if len(left) > 0 {
		r.objects[resource.Resource+"."+resource.Group] += len(left)
	}
	for _, object := range left {
		for _, finalizer := range object.Finalizers {
			r.finalizers[finalizer]++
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
	// After the first error, start no more deletes. Let the deletes in flight finish, because the server would log canceled
	// requests as timeouts.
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

// needsDelete reports whether a delete request would affect the object. It returns false for a terminating object that waits only
// for finalizers that a delete request does not remove.
func needsDelete(object *metav1.PartialObjectMetadata) bool {
	return object.DeletionTimestamp == nil || len(object.Finalizers) == 0 ||
		slices.Contains(object.Finalizers, metav1.FinalizerOrphanDependents) || slices.Contains(object.Finalizers, metav1.FinalizerDeleteDependents)
}

// deleteObject deletes a listed object. It must not affect a recreated namespace of the same name, so it takes two precautions.
// First, it checks that the original namespace still exists, which proves that the list came from that namespace. Second, it sets
// preconditions, in case the namespace and the object are recreated after that check.
func (c *Controller) deleteObject(ctx context.Context, namespace instance, client metadata.ResourceInterface, object *metav1.PartialObjectMetadata) error {
	for _, preconditions := range []*metav1.Preconditions{
		{UID: &object.UID, ResourceVersion: &object.ResourceVersion},
		{UID: &object.UID}, // retry with only the UID, because a constantly updated object would always conflict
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

// deleteOptions uses background propagation. Every object in the namespace is deleted anyway, so there is no need to orphan
// dependents or wait for them.
func deleteOptions(preconditions *metav1.Preconditions) metav1.DeleteOptions {
	return metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground), Preconditions: preconditions}
}
