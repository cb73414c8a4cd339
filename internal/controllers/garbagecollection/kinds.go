// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
)

type kind struct {
	schema.GroupVersionKind
	resource   schema.GroupVersionResource
	namespaced bool
	watched    bool

	// definition is nil for a built-in kind. If a CRD changes, a new kind replaces the old one, which is then retired.
	definition *customkinds.Definition
	retired    atomic.Bool
	// slowRequests counts the requests for a custom kind that have been in flight for longer than slowAfter.
	slowRequests atomic.Int32
}

// proxied reports whether an extension API server serves the kind. The receiver may be nil.
func (k *kind) proxied() bool { return k != nil && k.definition != nil && k.definition.Proxied }

// canOwn reports whether an object of the kind can have dependents of another kind.
func (k *kind) canOwn(dependent *kind) bool { return !k.namespaced || dependent.namespaced }

type kinds map[schema.GroupVersionKind]*kind

// discover returns the served kinds, except custom and proxied ones. Only the preferred version of each is watched.
func discover(ctx context.Context, client discovery.ServerResourcesInterfaceWithContext, catalog *customkinds.Catalog) (kinds, error) {
	// Only an extension API server can fail alone, and followDefinitions finds its kinds once it is back.
	failed := func(err error) bool {
		return err != nil && (!catalog.Proxies() || !discovery.IsGroupDiscoveryFailedError(err))
	}
	_, all, err := client.ServerGroupsAndResourcesWithContext(ctx)
	if failed(err) {
		return nil, err
	}
	preferred, err := client.ServerPreferredResourcesWithContext(ctx)
	if failed(err) {
		return nil, err
	}
	found := kinds{}
	if err := each(all, catalog, func(k *kind, _ metav1.Verbs) { found[k.GroupVersionKind] = k }); err != nil {
		return nil, err
	}
	return found, each(preferred, catalog, func(k *kind, verbs metav1.Verbs) {
		k.watched = k.resource.Resource != "events" && // Events are numerous and expire on their own
			k.Group != kubegroups.PKI && // IssuedCertificates are numerous, and the server deletes them itself
			!slices.ContainsFunc([]string{"delete", "list", "watch"}, func(verb string) bool { return !slices.Contains(verbs, verb) })
		found[k.GroupVersionKind] = k
	})
}

func each(lists []*metav1.APIResourceList, catalog *customkinds.Catalog, do func(*kind, metav1.Verbs)) error {
	for _, list := range lists {
		version, err := schema.ParseGroupVersion(list.GroupVersion)
		if err != nil {
			return err
		}
		if catalog.IsCustom(version.Group) || (catalog.Proxies() && catalog.Extensions()[version.Group] != nil) {
			continue
		}
		for _, resource := range list.APIResources {
			if subresource := strings.Contains(resource.Name, "/"); !subresource {
				do(&kind{GroupVersionKind: version.WithKind(resource.Kind), resource: version.WithResource(resource.Name), namespaced: resource.Namespaced}, resource.Verbs)
			}
		}
	}
	return nil
}
