// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes"
	nodehelpers "k8s.io/component-helpers/node/util"
)

// MaxNodes limits the nodes that a server creates at startup.
const MaxNodes = 250

// CreateNodes creates the ready Nodes node-1 to node-<count>.
func CreateNodes(ctx context.Context, client kubernetes.Interface, count int) error {
	for i := range count {
		name := fmt.Sprint("node-", i+1)
		node, err := client.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			node, err = client.CoreV1().Nodes().Create(ctx, &corev1.Node{Name: name}, metav1.CreateOptions{})
		}
		if err == nil {
			err = register(ctx, client, node)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func isReady(node *corev1.Node) bool {
	_, ready := nodehelpers.GetNodeCondition(&node.Status, corev1.NodeReady)
	return ready != nil && ready.Status == corev1.ConditionTrue
}

// register does what a kubelet and the node controller do for a new Node. It keeps a Ready condition that a test has set.
func register(ctx context.Context, client kubernetes.Interface, node *corev1.Node) (err error) {
	if _, ready := nodehelpers.GetNodeCondition(&node.Status, corev1.NodeReady); ready == nil {
		node = node.DeepCopy()
		node.Status.Conditions = append(node.Status.Conditions, readyCondition())
		if node, err = client.CoreV1().Nodes().UpdateStatus(ctx, node, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}
	if !isReady(node) {
		return nil
	}
	changed := node.DeepCopy()
	changed.Labels = withDefaultLabels(node)
	changed.Spec.Taints = slices.DeleteFunc(changed.Spec.Taints, func(taint corev1.Taint) bool { return taint.Key == corev1.TaintNodeNotReady })
	if !equality.Semantic.DeepEqual(node, changed) {
		_, err = client.CoreV1().Nodes().Update(ctx, changed, metav1.UpdateOptions{})
	}
	return err
}

func readyCondition() corev1.NodeCondition {
	now := metav1.Now()
	return corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: reason, LastHeartbeatTime: now, LastTransitionTime: now}
}

func withDefaultLabels(node *corev1.Node) labels.Set {
	defaults := labels.Set{corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64"}
	if len(node.Name) <= 63 { // the limit of a label value
		defaults[corev1.LabelHostname] = node.Name
	}
	return labels.Merge(defaults, node.Labels)
}
