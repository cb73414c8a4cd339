// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package leftovers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	coreinformers "k8s.io/client-go/informers/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/pager"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
)

// Reporter logs the leftovers in all namespaces at startup, and then those of each namespace that is deleted.
type Reporter struct {
	objects   metadata.Interface
	resources []schema.GroupVersionResource
	host      corev1client.NamespaceInterface
	informer  cache.SharedIndexInformer
	cached    corelisters.NamespaceLister
}

// NewReporter returns a Reporter for namespaced resources. The client and the informer of the namespaces are those of the host.
func NewReporter(
	objects metadata.Interface, resources []schema.GroupVersionResource,
	host corev1client.NamespaceInterface, namespaces coreinformers.NamespaceInformer,
) *Reporter {
	return &Reporter{objects: objects, resources: resources, host: host, informer: namespaces.Informer(), cached: namespaces.Lister()}
}

// Run reports until ctx is done.
func (r *Reporter) Run(ctx context.Context) {
	logger := klog.FromContext(ctx)
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]())
	context.AfterFunc(ctx, queue.ShutDown)
	_, err := r.informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		DeleteFunc: func(namespace any) {
			if name, err := cache.DeletionHandlingObjectToName(namespace); err == nil {
				queue.Add(name.Name)
			}
		},
		// After a lost watch, the informer reports a recreated namespace as an update.
		UpdateFunc: func(before, after any) {
			if namespace := after.(*corev1.Namespace); namespace.UID != before.(*corev1.Namespace).UID {
				queue.Add(namespace.Name)
			}
		},
	})
	if err != nil || !cache.WaitFor(ctx, "", r.informer.HasSyncedChecker()) {
		return // the server is stopping
	}
	queue.Add(metav1.NamespaceAll)
	for {
		namespace, stopping := queue.Get()
		if stopping || ctx.Err() != nil {
			return
		}
		if err := r.report(ctx, namespace); err != nil {
			logger.V(2).Info("Failed to look for objects that outlived their namespace; will retry", "namespace", namespace, "err", err)
			queue.AddRateLimited(namespace)
		} else {
			queue.Forget(namespace)
		}
		queue.Done(namespace)
	}
}

func (r *Reporter) report(ctx context.Context, namespace string) error {
	for _, resource := range r.resources {
		found, err := r.find(ctx, resource, namespace)
		if err != nil {
			return err
		}
		for namespace, count := range found {
			klog.FromContext(ctx).Error(nil, "Objects outlived their namespace, or were restored into a new one; the doctor command lists them",
				"resource", resource.GroupResource(), "namespace", namespace, "count", count)
		}
	}
	return nil
}

// find counts the leftovers by namespace.
func (r *Reporter) find(ctx context.Context, resource schema.GroupVersionResource, in string) (map[string]int, error) {
	objects := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		return r.objects.Resource(resource).Namespace(in).List(ctx, options)
	})
	objects.PageBufferSize = 0
	found := map[string]int{}
	namespaces := map[string]*corev1.Namespace{}
	err := objects.EachListItem(ctx, metav1.ListOptions{}, func(item runtime.Object) (err error) {
		object := item.(*metav1.PartialObjectMetadata)
		namespace, known := namespaces[object.Namespace]
		if !known {
			if namespace, err = r.getNamespace(ctx, object.Namespace); err != nil {
				return err
			}
			namespaces[object.Namespace] = namespace
		}
		if Is(object, namespace) {
			found[object.Namespace]++
		}
		return nil
	})
	return found, err
}

// getNamespace returns nil if the namespace does not exist. It confirms that with the host, because the cache may lack a new one.
func (r *Reporter) getNamespace(ctx context.Context, name string) (*corev1.Namespace, error) {
	if namespace, err := r.cached.Get(name); err == nil {
		return namespace, nil
	}
	return GetNamespace(ctx, r.host, name)
}
