// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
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
	// versions maps an API version to a function that returns its resources, so that callers share one request.
	versions *cache.Expiring
}

func newKinds(client discovery.DiscoveryInterface) *kinds {
	return &kinds{client: client, versions: cache.NewExpiring()}
}

// find returns the resource of a kind. The result can be outdated, and no admission decision depends on it.
func (k *kinds) find(kind *admissionregistrationv1.ParamKind) (_ metav1.APIResource, found bool) {
	k.lock.Lock()
	resources, cached := k.versions.Get(kind.APIVersion)
	if !cached {
		resources = sync.OnceValue(func() []metav1.APIResource {
			list, _ := k.resourcesOf(kind.APIVersion)
			return list
		})
		k.versions.Set(kind.APIVersion, resources, discoveryLifetime)
	}
	k.lock.Unlock()
	for _, resource := range resources.(func() []metav1.APIResource)() {
		if resource.Kind == kind.Kind && !strings.Contains(resource.Name, "/") {
			return resource, true
		}
	}
	return metav1.APIResource{}, false
}

func (k *kinds) resourcesOf(apiVersion string) ([]metav1.APIResource, error) {
	list, err := k.client.ServerResourcesForGroupVersion(apiVersion)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return list.APIResources, nil
}

// confirmRemoved returns an error if the objects of an unserved resource may still exist in another version. That error is never
// NotFound, for which a binding could allow the request.
func (k *kinds) confirmRemoved(resource schema.GroupVersionResource) error {
	unserved := fmt.Errorf("the cluster does not serve %s in version %s", resource.GroupResource(), resource.Version)
	groups, err := k.client.ServerGroups()
	if err != nil {
		return unserved
	}
	for _, group := range groups.Groups {
		for _, version := range group.Versions {
			if group.Name != resource.Group || version.Version == resource.Version {
				continue
			}
			others, err := k.resourcesOf(version.GroupVersion)
			if err != nil || slices.ContainsFunc(others, func(other metav1.APIResource) bool { return other.Name == resource.Resource }) {
				return unserved
			}
		}
	}
	return nil
}
