// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	coreinformers "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
)

// missingImage is an image whose pods never start on a simulated node. The upstream tests use it to stall a rollout.
const missingImage = "foo:non-existent"

const nodePrefix = "node-"

// SimulateNodes registers Ready nodes and acts as the scheduler and kubelet for daemon pods. It binds the pods, reports them
// Ready and completes their deletion, until the returned function is called. No container runs. The nodes send no heartbeats, so
// kube-controller-manager must run without its node lifecycle controller.
func (c *Cluster) SimulateNodes(ctx context.Context, count int) (stop func(), err error) {
	client, err := c.admin()
	if err != nil {
		return nil, err
	}
	for i := range count {
		node, err := client.CoreV1().Nodes().Create(ctx, &corev1.Node{
			Name: fmt.Sprint(nodePrefix, i), Labels: map[string]string{corev1.LabelOSStable: "linux"},
			Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
		}, metav1.CreateOptions{})
		if err != nil {
			return nil, err
		}
		node.Spec.Taints = nil // remove the not-ready taint that admission adds to a new node
		if _, err := client.CoreV1().Nodes().Update(ctx, node, metav1.UpdateOptions{}); err != nil {
			return nil, err
		}
	}

	ctx, cancel := context.WithCancel(ctx)
	informer := coreinformers.NewPodInformer(client, metav1.NamespaceAll, 0, nil)
	var wg sync.WaitGroup
	wg.Go(func() { informer.RunWithContext(ctx) })
	// Poll the informer cache instead of handling events. This retries failed writes and avoids a backlog on a busy machine.
	wg.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) { advancePods(ctx, client, informer.GetStore()) }, 50*time.Millisecond)
	})
	return func() { cancel(); wg.Wait() }, nil
}

func advancePods(ctx context.Context, client kubernetes.Interface, pods cache.Store) {
	var wg sync.WaitGroup
	for _, obj := range pods.List() {
		wg.Go(func() {
			pod := obj.(*corev1.Pod)
			if err := advancePod(ctx, client, pod); err != nil && ctx.Err() == nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
				klog.FromContext(ctx).Error(err, "Failed to simulate pod", "pod", klog.KObj(pod))
			}
		})
	}
	wg.Wait()
}

func advancePod(ctx context.Context, client kubernetes.Interface, pod *corev1.Pod) error {
	pods := client.CoreV1().Pods(pod.Namespace)
	switch {
	case pod.Spec.NodeName != "" && !strings.HasPrefix(pod.Spec.NodeName, nodePrefix):
		// The pod is on a node that the test manages.
	case pod.DeletionTimestamp != nil:
		return pods.Delete(ctx, pod.Name, *metav1.NewDeleteOptions(0))
	case pod.Spec.NodeName == "":
		if node := targetNode(pod); node != "" {
			binding := &corev1.Binding{Name: pod.Name, Target: corev1.ObjectReference{Kind: "Node", Name: node}}
			return pods.Bind(ctx, binding, metav1.CreateOptions{})
		}
	case pod.Status.Phase == corev1.PodPending && !slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Image == missingImage }):
		pod = pod.DeepCopy()
		pod.Status.Phase = corev1.PodRunning
		pod.Status.Conditions = append(pod.Status.Conditions,
			corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()})
		_, err := pods.UpdateStatus(ctx, pod, metav1.UpdateOptions{})
		return err
	}
	return nil
}

func targetNode(pod *corev1.Pod) string {
	affinity := pod.Spec.Affinity
	if affinity == nil || affinity.NodeAffinity == nil || affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return ""
	}
	for _, term := range affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		for _, field := range term.MatchFields {
			if field.Key == metav1.ObjectNameField && field.Operator == corev1.NodeSelectorOpIn {
				return field.Values[0]
			}
		}
	}
	return ""
}
