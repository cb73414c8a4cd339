// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	corev1listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	kubecontroller "k8s.io/kubernetes/pkg/controller"
	nodeutil "k8s.io/kubernetes/pkg/controller/util/node"
)

const (
	kubeletWorkers     = 8
	helmHookAnnotation = "helm.sh/hook"
)

// kubelet writes the status of the pods on all nodes.
type kubelet struct {
	Cluster
	nodes     corev1listers.NodeLister
	pods      cache.Indexer
	addresses *addressPool
	events    record.EventRecorder

	mu sync.Mutex
	// admitted has the pods of each node that passed admit. The cache may not show that yet.
	admitted map[string]sets.Set[types.UID]
}

func newKubelet(ctx context.Context, p parts) (controller, error) {
	pods, nodes := p.core().Pods(), p.core().Nodes()
	if err := kubecontroller.AddPodNodeNameIndexer(pods.Informer()); err != nil {
		return nil, err
	}
	broadcaster := record.NewBroadcaster(record.WithContext(ctx))
	broadcaster.StartRecordingToSink(&corev1client.EventSinkImpl{Interface: p.Client.CoreV1().Events(metav1.NamespaceAll)})
	k := &kubelet{
		Cluster: p.Cluster, nodes: nodes.Lister(), pods: pods.Informer().GetIndexer(), addresses: newAddressPool(podRange),
		events: broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: "kubelet"}), admitted: map[string]sets.Set[types.UID]{},
	}
	r, podErr := newReconciler(pods.Informer(), k.sync)
	nodeErr := onChange(nodes.Informer(), func(node string) {
		for _, pod := range k.podsOn(node) {
			r.queue.Add(cache.MetaObjectToName(pod).String())
		}
	})
	return runFunc(func(ctx context.Context) {
		stored, _ := pods.Lister().List(labels.Everything()) // a lister does not fail
		for _, pod := range stored {
			k.addresses.skip(pod.Status.PodIP)
		}
		r.Run(ctx, kubeletWorkers)
	}), errors.Join(podErr, nodeErr)
}

func (k *kubelet) podsOn(node string) (pods []*corev1.Pod) {
	objects, _ := k.pods.ByIndex(kubecontroller.PodNodeNameKeyIndex, node) // the index exists
	for _, object := range objects {
		pods = append(pods, object.(*corev1.Pod))
	}
	return pods
}

func (k *kubelet) sync(ctx context.Context, pod *corev1.Pod) error {
	deleted := pod.DeletionTimestamp != nil
	node, err := k.nodes.Get(pod.Spec.NodeName)
	switch {
	case err != nil:
		return k.syncWithoutNode(ctx, pod)
	case !isReady(node):
		return utilerrors.Reduce(nodeutil.MarkPodsNotReady(ctx, k.Client, k.events, []*corev1.Pod{pod}, node.Name))
	case deleted:
		return k.remove(ctx, pod)
	case podutil.IsPodTerminal(pod):
		return nil
	}
	return k.run(ctx, pod, node)
}

// syncWithoutNode removes the pods of a deleted node. Kubernetes' controller for that would link most of the kubelet.
func (k *kubelet) syncWithoutNode(ctx context.Context, pod *corev1.Pod) error {
	if pod.DeletionTimestamp == nil && !isScheduled(pod) {
		return nil // a test may still create the node
	}
	if pod.Spec.NodeName != "" { // the cache may lag behind the scheduler's
		if _, err := k.Client.CoreV1().Nodes().Get(ctx, pod.Spec.NodeName, metav1.GetOptions{}); !apierrors.IsNotFound(err) {
			return err
		}
	}
	return k.remove(ctx, pod)
}

func isScheduled(pod *corev1.Pod) bool {
	_, condition := podutil.GetPodCondition(&pod.Status, corev1.PodScheduled)
	return condition != nil && condition.Status == corev1.ConditionTrue
}

// remove takes two passes, because the Job controller waits for a terminal phase.
func (k *kubelet) remove(ctx context.Context, pod *corev1.Pod) error {
	if podutil.IsPodTerminal(pod) {
		return forceDelete(ctx, k.Client, pod)
	}
	return updateStatus(ctx, k.Client, pod, podStatus(Failed, pod, func() string { return "" }))
}

func (k *kubelet) run(ctx context.Context, pod *corev1.Pod, node *corev1.Node) error {
	found, err := k.findObstacle(ctx, pod, node)
	if err != nil {
		return err
	}
	if found != nil {
		return cmp.Or(updateStatus(ctx, k.Client, pod, found.statusOf(pod)), errCheckAgain)
	}
	state := cmp.Or(pod.Annotations[StateAnnotation], node.Annotations[StateAnnotation])
	if state == "" {
		if state, err = k.finalState(ctx, pod); err != nil {
			return err
		}
	}
	hostIP := addressOf(node)
	status := podStatus(state, pod, func() string {
		if pod.Spec.HostNetwork && hostIP != "" {
			return hostIP
		}
		return k.addresses.next()
	})
	if hostIP != "" {
		status.HostIP, status.HostIPs = hostIP, []corev1.HostIP{{IP: hostIP}}
	}
	return updateStatus(ctx, k.Client, pod, status)
}

// finalState lets Jobs and Helm's hooks succeed, so that an installation can go on. A test must not pass, because nothing ran.
func (k *kubelet) finalState(ctx context.Context, pod *corev1.Pod) (string, error) {
	hooks := pod.Annotations[helmHookAnnotation]
	finishes := hooks != "" && pod.Spec.RestartPolicy != corev1.RestartPolicyAlways
	if defaultState(pod) == Succeeded {
		job, err := k.Client.BatchV1().Jobs(pod.Namespace).Get(ctx, metav1.GetControllerOf(pod).Name, metav1.GetOptions{})
		if err != nil {
			return "", err
		}
		hooks, finishes = job.Annotations[helmHookAnnotation], true
	}
	if finishes && !strings.Contains(hooks, "test") {
		return Succeeded, nil
	}
	return Ready, nil
}
