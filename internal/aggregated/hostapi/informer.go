// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package hostapi adapts the clients of aggregated mode to their host: one that lacks some of the APIs that Pinnace reads, or
// that loses one of its kube-apiservers.
package hostapi

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

// optionalResource lists and watches a resource that the host cluster may not serve. If the resource is absent, lists are empty,
// so the informer still syncs. After a host upgrade, the informer picks up the objects without a restart.
//
// The resource counts as absent only if discovery succeeds and omits it. All errors are returned to the informer, which then
// stays unsynced or keeps its cached objects.
type optionalResource struct {
	client   rest.Interface
	resource schema.GroupVersionResource
	// effect is log text that describes what is disabled while the resource is absent.
	effect string
	// recheckInterval is how long to wait before checking again for an absent resource.
	recheckInterval time.Duration

	// everServed becomes true once the host serves the resource. It is never reset, so that an older kube-apiserver replica
	// cannot empty the informer's cache during an upgrade.
	everServed atomic.Bool
	warn       sync.Once
}

func (r *optionalResource) newInformer(object runtime.Object, resync time.Duration) cache.SharedIndexInformer {
	source := &cache.ListWatch{ListWithContextFunc: r.list, WatchFuncWithContext: r.watch}
	return cache.NewSharedIndexInformer(cache.ToListWatcherWithWatchListSemantics(source, r), object, resync,
		cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc})
}

// IsWatchListSemanticsUnSupported disables streaming lists, so that the reflector sends a list request before it watches.
func (*optionalResource) IsWatchListSemanticsUnSupported() bool { return true }

func (r *optionalResource) request(options metav1.ListOptions) *rest.Request {
	return r.client.Get().Resource(r.resource.Resource).VersionedParams(&options, scheme.ParameterCodec)
}

func (r *optionalResource) list(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	if !r.everServed.Load() {
		served, err := r.discover(ctx)
		if err != nil {
			return nil, fmt.Errorf("checking whether the host serves %s: %w", r.resource.GroupResource(), err)
		}
		if !served {
			r.warn.Do(func() {
				klog.FromContext(ctx).Error(nil, "The host does not serve an optional API",
					"resource", r.resource.Resource, "groupVersion", r.resource.GroupVersion(), "effect", r.effect)
			})
			return &metav1.List{}, nil
		}
		r.everServed.Store(true)
	}
	return r.request(options).Do(ctx).Get()
}

func (r *optionalResource) discover(ctx context.Context) (bool, error) {
	var document metav1.APIResourceList
	if err := r.client.Get().Do(ctx).Into(&document); err != nil {
		return false, err
	}
	if len(document.APIResources) == 0 {
		return false, fmt.Errorf("the discovery document of %s is empty", r.resource.GroupVersion())
	}
	return slices.ContainsFunc(document.APIResources, func(found metav1.APIResource) bool { return found.Name == r.resource.Resource }), nil
}

func (r *optionalResource) watch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	if r.everServed.Load() {
		options.Watch = true
		return r.request(options).Watch(ctx)
	}
	sleep.For(ctx, r.recheckInterval)
	// The reflector responds to this error by listing again, and does not log it.
	return nil, apierrors.NewResourceExpired("the host may have been upgraded")
}
