// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"slices"
	"strings"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/client-go/discovery"
)

const discoveryLifetime = 30 * time.Second

// kinds looks up the kinds of parameters in discovery.
type kinds struct {
	client discovery.DiscoveryInterface
	lock   sync.Mutex
	// lookups maps an API version or a resource to a function that returns the result for it.
	lookups *cache.Expiring
}

func newKinds(client discovery.DiscoveryInterface) *kinds {
	return &kinds{client: client, lookups: cache.NewExpiring()}
}

// shared gives all callers with the same key the result of one lookup, for its lifetime.
func shared[T any](k *kinds, key any, lifetime time.Duration, lookup func() T) T {
	k.lock.Lock()
	result, cached := k.lookups.Get(key)
	if !cached {
		result = sync.OnceValue(lookup)
		k.lookups.Set(key, result, lifetime)
	}
	k.lock.Unlock()
	return result.(func() T)()
}

// find returns the resource of a kind. The result can be as old as discoveryLifetime.
func (k *kinds) find(kind *admissionregistrationv1.ParamKind) (_ metav1.APIResource, found bool) {
	resources := shared(k, kind.APIVersion, discoveryLifetime, func() []metav1.APIResource {
		if list, err := k.client.ServerResourcesForGroupVersion(kind.APIVersion); err == nil {
			return list.APIResources
		}
		return nil
	})
	for _, resource := range resources {
		// The plugins also accept a kind in lower case.
		if (kind.Kind == resource.Kind || kind.Kind == strings.ToLower(resource.Kind)) && !strings.Contains(resource.Name, "/") {
			return resource, true
		}
	}
	return metav1.APIResource{}, false
}

// mayExist reports whether discovery has a resource in any version, or cannot tell.
func (k *kinds) mayExist(resource schema.GroupResource) bool {
	return shared(k, resource, retryDelay, func() bool {
		_, lists, err := k.client.ServerGroupsAndResources()
		failed, partial := discovery.GroupDiscoveryFailedErrorGroups(err)
		if err != nil && !partial {
			return true
		}
		for version := range failed {
			if version.Group == resource.Group {
				return true
			}
		}
		return slices.ContainsFunc(lists, func(list *metav1.APIResourceList) bool {
			return schema.FromAPIVersionAndKind(list.GroupVersion, "").Group == resource.Group &&
				slices.ContainsFunc(list.APIResources, func(listed metav1.APIResource) bool { return listed.Name == resource.Resource })
		})
	})
}
