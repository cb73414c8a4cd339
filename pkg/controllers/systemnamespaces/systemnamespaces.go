// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package systemnamespaces

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	corev1listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/process/sleep"
)

// period is how often missing namespaces are recreated, for example after one was deleted directly from etcd.
const period = time.Minute

// manager is the field manager name for the created namespaces. It is the same as in Kubernetes, regardless of this binary's
// name.
const manager = "kube-apiserver"

// Names returns the system namespaces in creation order.
func Names() []string {
	return []string{metav1.NamespaceSystem, metav1.NamespacePublic, metav1.NamespaceDefault, corev1.NamespaceNodeLease}
}

// Run creates the missing namespaces and returns any errors. It then repeats this every minute in the background until ctx is
// canceled. The lister's informer must already have synced.
func Run(ctx context.Context, client corev1client.NamespaceInterface, existing corev1listers.NamespaceLister) error {
	err := ensure(ctx, client, existing)
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		if !sleep.For(ctx, period) {
			return
		}
		if err := ensure(ctx, client, existing); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to create system namespaces")
		}
	}, 0)
	return err
}

func ensure(ctx context.Context, client corev1client.NamespaceInterface, existing corev1listers.NamespaceLister) error {
	var errs []error
	for _, name := range Names() {
		if _, err := existing.Get(name); err == nil {
			continue
		}
		_, err := client.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}, metav1.CreateOptions{FieldManager: manager})
		// AlreadyExists is not an error, because the lister may be stale.
		if err != nil && !apierrors.IsAlreadyExists(err) {
			errs = append(errs, fmt.Errorf("creating namespace %s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}
