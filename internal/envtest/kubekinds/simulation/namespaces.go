// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	corev1listers "k8s.io/client-go/listers/core/v1"
	volumeutil "k8s.io/kubernetes/pkg/volume/util"
)

const releasePeriod = 100 * time.Millisecond

// ReleaseNamespaces lets the deletion of namespaces finish in a server without nodes, until ctx is done. A deleted pod
// would wait for its kubelet, and a claim for the controller of its finalizer. In other namespaces they still do, because
// suites that were written for kube-apiserver alone rely on that.
func ReleaseNamespaces(ctx context.Context, client kubernetes.Interface, namespaces corev1listers.NamespaceLister) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		all, _ := namespaces.List(labels.Everything()) // a lister does not fail
		for _, namespace := range all {
			if namespace.DeletionTimestamp != nil {
				report(ctx, namespace, release(ctx, client, namespace.Name))
			}
		}
	}, releasePeriod)
}

func release(ctx context.Context, client kubernetes.Interface, namespace string) error {
	cached := metav1.ListOptions{ResourceVersion: "0"}
	pods, err := client.CoreV1().Pods(namespace).List(ctx, cached)
	if err != nil {
		return err
	}
	for _, pod := range pods.Items {
		report(ctx, &pod, forceDelete(ctx, client, &pod))
	}
	claims, err := client.CoreV1().PersistentVolumeClaims(namespace).List(ctx, cached)
	if err != nil {
		return err
	}
	for _, claim := range claims.Items {
		if at := slices.Index(claim.Finalizers, volumeutil.PVCProtectionFinalizer); at >= 0 && claim.DeletionTimestamp != nil {
			claim.Finalizers = slices.Delete(claim.Finalizers, at, at+1)
			_, err := client.CoreV1().PersistentVolumeClaims(namespace).Update(ctx, &claim, metav1.UpdateOptions{})
			report(ctx, &claim, err)
		}
	}
	return nil
}
