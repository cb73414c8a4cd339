// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
)

// deletionPeriod is longer than the controllers need for a deletion that nothing holds up.
const deletionPeriod = 2 * time.Second

// stuckDeletions returns the objects of all kinds whose deletion has begun, and does not end within deletionPeriod.
func stuckDeletions(ctx context.Context, config *rest.Config) ([]finding, error) {
	client, err := metadata.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	resources, err := deletableResources(config)
	if err != nil {
		return nil, err
	}
	before := listDeletions(ctx, client, resources)
	if len(before) == 0 || ctx.Err() != nil {
		return nil, ctx.Err()
	}
	select {
	case <-time.After(deletionPeriod):
	case <-ctx.Done():
	}
	stuck := listDeletions(ctx, client, resources)
	maps.DeleteFunc(stuck, func(uid types.UID, _ finding) bool { return before[uid] == finding{} })
	byObject := func(a, b finding) int { return strings.Compare(a.object, b.object) }
	return slices.SortedFunc(maps.Values(stuck), byObject), ctx.Err()
}

// deletableResources maps each resource, except Events, to its kind.
func deletableResources(config *rest.Config) (map[schema.GroupVersionResource]string, error) {
	discoveryClient, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return nil, err
	}
	groups, err := discoveryClient.ServerPreferredResources()
	if err != nil && !discovery.IsGroupDiscoveryFailedError(err) {
		return nil, err
	}
	resources := map[schema.GroupVersionResource]string{}
	for _, group := range discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list", "delete"}}, groups) {
		gv, err := schema.ParseGroupVersion(group.GroupVersion)
		if err != nil {
			return nil, err
		}
		for _, resource := range group.APIResources {
			if resource.Kind != "Event" {
				resources[gv.WithResource(resource.Name)] = resource.Kind
			}
		}
	}
	return resources, nil
}

// listDeletions searches the resources, which map to their kinds.
func listDeletions(ctx context.Context, client metadata.Interface, resources map[schema.GroupVersionResource]string) map[types.UID]finding {
	found := map[types.UID]finding{}
	var unlistable []string
	var mu sync.Mutex
	var lists sync.WaitGroup
	for resource, kind := range resources {
		lists.Go(func() {
			objects, err := listBriefly(ctx, client.Resource(resource))
			mu.Lock()
			defer mu.Unlock()
			if err != nil && !apierrors.IsNotFound(err) {
				unlistable = append(unlistable, resource.GroupResource().String())
			}
			for _, object := range objects {
				if object.DeletionTimestamp != nil {
					found[object.UID] = explainDeletion(kind, object.ObjectMeta)
				}
			}
		})
	}
	lists.Wait()
	slices.Sort(unlistable)
	for uid, f := range found {
		if strings.HasPrefix(f.object, "Namespace ") && len(unlistable) > 0 {
			f.cause = "these resources cannot be listed, as when a conversion webhook fails: " + strings.Join(unlistable, ", ")
			found[uid] = f
		}
	}
	return found
}

// listBriefly does not wait for a kind whose conversion webhook fails.
func listBriefly(ctx context.Context, client metadata.ResourceInterface) ([]metav1.PartialObjectMetadata, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	list, err := client.List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

func explainDeletion(kind string, object metav1.ObjectMeta) finding {
	f := finding{object: fmt.Sprint(kind, " ", strings.TrimPrefix(object.Namespace+"/"+object.Name, "/"))}
	switch {
	case len(object.Finalizers) > 0:
		f.state = "waits for the finalizers " + strings.Join(object.Finalizers, ", ")
	case kind == "Namespace":
		f.state = "waits for its objects"
	case kind == "Pod":
		f.state = "waits for its node"
	}
	return f
}
