// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	nodehelpers "k8s.io/component-helpers/node/util"
	kubeletapis "k8s.io/kubelet/pkg/apis"
)

// initialAnnotation marks the nodes that provideNodes may remove again.
const initialAnnotation = "simulation.pinnace.dev/initial"

// controlPlaneLabel is on one node, as in kind, because some charts select it.
const controlPlaneLabel = "node-role.kubernetes.io/control-plane"

// nodeLifecycle completes new Nodes as a kubelet would, and taints them by their conditions. Kubernetes' own controller
// would need a heartbeat from each node.
type nodeLifecycle struct {
	client    corev1client.NodeInterface
	addresses *addressPool
	version   string
}

func newNodeLifecycle(_ context.Context, p parts) (controller, error) {
	l := nodeLifecycle{p.Client.CoreV1().Nodes(), newAddressPool(nodeRange), p.Version}
	r, err := newReconciler(p.core().Nodes().Informer(), l.sync)
	return runFunc(func(ctx context.Context) {
		nodes, _ := p.core().Nodes().Lister().List(labels.Everything()) // a lister does not fail
		for _, node := range nodes {
			l.addresses.skip(addressOf(node))
		}
		r.Run(ctx, workers)
	}), err
}

// provideNodes creates node-<provided+1> to node-<c.Nodes>, and removes the further ones of an earlier run.
func (c Cluster) provideNodes(ctx context.Context, provided int) error {
	l := nodeLifecycle{c.Client.CoreV1().Nodes(), newAddressPool(nodeRange), c.Version}
	list, err := l.client.List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	stored := map[string]*corev1.Node{}
	for _, node := range list.Items {
		stored[node.Name] = &node
		l.addresses.skip(addressOf(&node))
	}
	var writes errgroup.Group
	writes.SetLimit(16) // etcd commits concurrent writes together
	for i := range c.Nodes {
		name := fmt.Sprint("node-", i+1)
		if i < provided || stored[name] != nil {
			delete(stored, name)
			continue
		}
		node := &corev1.Node{Name: name, Annotations: map[string]string{initialAnnotation: "true"}}
		if i == 0 {
			node.Labels = map[string]string{controlPlaneLabel: ""}
		}
		l.completeStatus(&node.Status, name)
		writes.Go(func() error {
			created, err := l.client.Create(ctx, node, metav1.CreateOptions{})
			if err != nil {
				return err
			}
			return l.sync(ctx, created) // admission has added a taint
		})
	}
	for name, node := range stored {
		if node.Annotations[initialAnnotation] != "" {
			writes.Go(func() error { return l.client.Delete(ctx, name, metav1.DeleteOptions{}) })
		}
	}
	return writes.Wait()
}

func (l nodeLifecycle) sync(ctx context.Context, node *corev1.Node) (err error) {
	changed := node.DeepCopy()
	l.completeStatus(&changed.Status, node.Name)
	if !equality.Semantic.DeepEqual(node.Status, changed.Status) {
		if changed, err = l.client.UpdateStatus(ctx, changed, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}
	changed.Labels = withDefaultLabels(changed)
	// Older charts still select on these labels, which every kubelet sets. The initial nodes of a stored cluster stay as they are.
	if node.Annotations[initialAnnotation] == "" || node.Labels[corev1.LabelOSStable] == "" {
		changed.Labels[kubeletapis.LabelOS] = changed.Labels[corev1.LabelOSStable]
		changed.Labels[kubeletapis.LabelArch] = changed.Labels[corev1.LabelArchStable]
	}
	taintByConditions(changed)
	if !labels.Equals(node.Labels, changed.Labels) || !equality.Semantic.DeepEqual(node.Spec.Taints, changed.Spec.Taints) {
		_, err = l.client.Update(ctx, changed, metav1.UpdateOptions{})
	}
	return err
}

// completeStatus keeps what a test has set.
func (l nodeLifecycle) completeStatus(status *corev1.NodeStatus, name string) {
	status.Capacity = withDefaults(status.Capacity, corev1.ResourceList{
		corev1.ResourceCPU:              resource.MustParse("32"),
		corev1.ResourceMemory:           resource.MustParse("128Gi"),
		corev1.ResourceEphemeralStorage: resource.MustParse("1Ti"),
		corev1.ResourcePods:             resource.MustParse("110"),
	})
	status.Allocatable = withDefaults(status.Allocatable, status.Capacity)
	if len(status.Addresses) == 0 {
		status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: l.addresses.next()}, {Type: corev1.NodeHostName, Address: name}}
	}
	if status.NodeInfo == (corev1.NodeSystemInfo{}) {
		status.NodeInfo = corev1.NodeSystemInfo{OperatingSystem: "linux", Architecture: "amd64", KubeletVersion: l.version}
	}
	if _, ready := nodehelpers.GetNodeCondition(status, corev1.NodeReady); ready == nil {
		status.Conditions = append(status.Conditions, readyCondition())
	}
}

func withDefaults(set, defaults corev1.ResourceList) corev1.ResourceList {
	all := defaults.DeepCopy()
	maps.Copy(all, set)
	return all
}

func addressOf(node *corev1.Node) string {
	for _, address := range node.Status.Addresses {
		if address.Type == corev1.NodeInternalIP {
			return address.Address
		}
	}
	return ""
}

func taintByConditions(node *corev1.Node) {
	has := func(name corev1.NodeConditionType, status corev1.ConditionStatus) bool {
		_, condition := nodehelpers.GetNodeCondition(&node.Status, name)
		return condition != nil && condition.Status == status
	}
	for _, effect := range []corev1.TaintEffect{corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute} {
		setTaint(node, corev1.TaintNodeNotReady, effect, has(corev1.NodeReady, corev1.ConditionFalse))
		setTaint(node, corev1.TaintNodeUnreachable, effect, has(corev1.NodeReady, corev1.ConditionUnknown))
	}
	const effect = corev1.TaintEffectNoSchedule
	setTaint(node, corev1.TaintNodeUnschedulable, effect, node.Spec.Unschedulable)
	setTaint(node, corev1.TaintNodeMemoryPressure, effect, has(corev1.NodeMemoryPressure, corev1.ConditionTrue))
	setTaint(node, corev1.TaintNodeDiskPressure, effect, has(corev1.NodeDiskPressure, corev1.ConditionTrue))
	setTaint(node, corev1.TaintNodePIDPressure, effect, has(corev1.NodePIDPressure, corev1.ConditionTrue))
	setTaint(node, corev1.TaintNodeNetworkUnavailable, effect, has(corev1.NodeNetworkUnavailable, corev1.ConditionTrue))
}

func setTaint(node *corev1.Node, key string, effect corev1.TaintEffect, wanted bool) {
	matches := func(taint corev1.Taint) bool { return taint.Key == key && taint.Effect == effect }
	if !wanted {
		node.Spec.Taints = slices.DeleteFunc(node.Spec.Taints, matches)
	} else if !slices.ContainsFunc(node.Spec.Taints, matches) {
		node.Spec.Taints = append(node.Spec.Taints, corev1.Taint{Key: key, Effect: effect, TimeAdded: new(metav1.Now())})
	}
}
