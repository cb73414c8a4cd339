// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hostquota

import (
	"context"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// quotaCache has the quotas of all namespaces. Unlike a plain informer, it reports when it may no longer follow them.
type quotaCache struct {
	host     kubernetes.Interface
	factory  informers.SharedInformerFactory
	informer cache.SharedIndexInformer
	// refusal is the host's last refusal, until a watch succeeds.
	refusal atomic.Pointer[error]
}

func newQuotaCache(host kubernetes.Interface) *quotaCache {
	c := &quotaCache{host: host, factory: informers.NewSharedInformerFactoryWithOptions(host, 0, informers.WithTransform(withoutManagedFields))}
	c.informer = c.factory.InformerFor(&corev1.ResourceQuota{}, func(kubernetes.Interface, time.Duration) cache.SharedIndexInformer {
		source := cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{ListWithContextFunc: c.list, WatchFuncWithContext: c.watch}, host)
		return cache.NewSharedIndexInformer(source, &corev1.ResourceQuota{}, 0, cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc})
	})
	return c
}

// withoutManagedFields saves memory. An update without them keeps the stored ones.
func withoutManagedFields(object any) (any, error) {
	if quota, ok := object.(*corev1.ResourceQuota); ok {
		quota.ManagedFields = nil
	}
	return object, nil
}

func (c *quotaCache) list(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	list, err := c.host.CoreV1().ResourceQuotas(metav1.NamespaceAll).List(ctx, options)
	if isMissingPermission(err) {
		c.refusal.Store(&err)
	}
	return list, err
}

func (c *quotaCache) watch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	events, err := c.host.CoreV1().ResourceQuotas(metav1.NamespaceAll).Watch(ctx, options)
	if err == nil {
		c.refusal.Store(nil)
	} else if isMissingPermission(err) {
		c.refusal.Store(&err)
	}
	return events, err
}

// staleError returns the refusal that keeps a filled cache from learning of new quotas. The plugin does not rely on an unfilled one.
func (c *quotaCache) staleError() error {
	if refusal := c.refusal.Load(); refusal != nil && c.informer.HasSynced() {
		return *refusal
	}
	return nil
}
