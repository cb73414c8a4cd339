// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	corev1listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

// systemNamespacesPeriod is how often missing namespaces are recreated, for example after one was deleted directly from etcd.
const systemNamespacesPeriod = time.Minute

// systemNamespacesManager is their field manager. It is the same as in Kubernetes, regardless of this binary's name.
const systemNamespacesManager = "kube-apiserver"

// SystemNamespaces returns the system namespaces in creation order.
func SystemNamespaces() []string {
	return []string{metav1.NamespaceSystem, metav1.NamespacePublic, metav1.NamespaceDefault, corev1.NamespaceNodeLease}
}

// SystemNamespacesHook returns a post-start hook that creates the system namespaces, and recreates missing ones later.
func SystemNamespacesHook(client kubernetes.Interface, factory informers.SharedInformerFactory) genericapiserver.PostStartHookFunc {
	namespaces := factory.Core().V1().Namespaces()
	synced := namespaces.Informer().HasSyncedChecker()
	return func(ctx genericapiserver.PostStartHookContext) error {
		if !cache.WaitFor(ctx, "", synced) {
			return nil // shutting down
		}
		if err := maintainSystemNamespaces(ctx, client.CoreV1().Namespaces(), namespaces.Lister()); err != nil && ctx.Err() == nil {
			// Only log the error, because returning it from a post-start hook would terminate the process.
			klog.FromContext(ctx).Error(err, "Failed to create system namespaces; will retry")
		}
		return nil
	}
}

// maintainSystemNamespaces creates the missing namespaces and returns any errors. It then repeats this every minute in the background
// until ctx is canceled. The lister's informer must already have synced.
func maintainSystemNamespaces(ctx context.Context, client corev1client.NamespaceInterface, existing corev1listers.NamespaceLister) error {
	err := createSystemNamespaces(ctx, client, existing)
	go func() {
		for sleep.For(ctx, systemNamespacesPeriod) {
			if err := createSystemNamespaces(ctx, client, existing); err != nil && ctx.Err() == nil {
				klog.FromContext(ctx).Error(err, "Failed to create system namespaces")
			}
		}
	}()
	return err
}

func createSystemNamespaces(ctx context.Context, client corev1client.NamespaceInterface, existing corev1listers.NamespaceLister) error {
	var errs []error
	for _, name := range SystemNamespaces() {
		if _, err := existing.Get(name); err == nil {
			continue
		}
		_, err := client.Create(ctx, &corev1.Namespace{Name: name}, metav1.CreateOptions{FieldManager: systemNamespacesManager})
		// AlreadyExists is not an error, because the lister may be stale.
		if err != nil && !apierrors.IsAlreadyExists(err) {
			errs = append(errs, fmt.Errorf("creating namespace %s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}
