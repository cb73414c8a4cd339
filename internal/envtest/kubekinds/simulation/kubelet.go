// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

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
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/client-go/util/workqueue"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	kubecontroller "k8s.io/kubernetes/pkg/controller"
	nodeutil "k8s.io/kubernetes/pkg/controller/util/node"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

const (
	kubeletWorkers = 8

	firstRejectionDelay = 50 * time.Millisecond
	maxRejectionDelay   = 20 * time.Second
)

// kubelet writes the status of the pods on all nodes.
type kubelet struct {
	Cluster
	nodes     corev1listers.NodeLister
	pods      cache.Indexer
	addresses *addressPool
	events    record.EventRecorder
	queue     workqueue.TypedDelayingInterface[string]
	missing   *missingReferences
	// rejections slows down the controllers whose pods are rejected, by their UID.
	rejections *flowcontrol.Backoff

	mu sync.Mutex
	// admitted has the pods of each node that passed admit. The cache may not show that yet.
	admitted map[string]sets.Set[types.UID]
}

func newKubelet(ctx context.Context, p parts) (controller, error) {
	pods, nodes := p.core().Pods(), p.core().Nodes()
	if err := kubecontroller.AddPodNodeNameIndexer(pods.Informer()); err != nil {
		return nil, err
	}
	if err := pods.Informer().AddIndexers(cache.Indexers{claimIndex: indexByClaim}); err != nil {
		return nil, err
	}
	broadcaster := record.NewBroadcaster(record.WithContext(ctx))
	broadcaster.StartRecordingToSink(&corev1client.EventSinkImpl{Interface: p.Client.CoreV1().Events(metav1.NamespaceAll)})
	k := &kubelet{
		Cluster: p.Cluster, nodes: nodes.Lister(), pods: pods.Informer().GetIndexer(), addresses: newAddressPool(podRange),
		events: broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: "kubelet"}), admitted: map[string]sets.Set[types.UID]{},
		missing: newMissingReferences(p.Cluster), rejections: flowcontrol.NewBackOff(firstRejectionDelay, maxRejectionDelay),
	}
	if p.Enabled("job-controller") && p.Enabled("scheduler") {
		p.Assumed.BeforeList(k.awaitJobs)
	}
	if err := reportPodless(ctx, p); err != nil {
		return nil, err
	}
	r, podErr := newReconciler(pods.Informer(), k.sync)
	k.queue = r.queue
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
		k.missing.watches.Wait()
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
		return k.remove(ctx, pod, stoppedState(pod))
	case podutil.IsPodTerminal(pod):
		return nil
	}
	if left, limited := timeLeft(pod); limited {
		if left <= 0 {
			return k.endAtDeadline(ctx, pod)
		}
		k.queue.AddAfter(cache.MetaObjectToName(pod).String(), left)
	}
	return k.run(ctx, pod, node)
}

// timeLeft returns the rest of a pod's activeDeadlineSeconds, which count from when the kubelet first saw it.
func timeLeft(pod *corev1.Pod) (left time.Duration, limited bool) {
	if pod.Spec.ActiveDeadlineSeconds == nil || pod.Status.StartTime == nil {
		return 0, false
	}
	return time.Duration(*pod.Spec.ActiveDeadlineSeconds)*time.Second - time.Since(pod.Status.StartTime.Time), true
}

func (k *kubelet) endAtDeadline(ctx context.Context, pod *corev1.Pod) error {
	status := podStatus(Failed, pod, func() string { return "" })
	status.Reason = "DeadlineExceeded"
	status.Message = "Pod was active on the node longer than the specified deadline"
	if err := updateStatus(ctx, k.Client, pod, status); err != nil {
		return err
	}
	k.events.Event(pod, corev1.EventTypeNormal, status.Reason, status.Message)
	return nil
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
	return k.remove(ctx, pod, Failed)
}

func isScheduled(pod *corev1.Pod) bool {
	_, condition := podutil.GetPodCondition(&pod.Status, corev1.PodScheduled)
	return condition != nil && condition.Status == corev1.ConditionTrue
}

// remove takes two passes, because the Job controller waits for a terminal phase.
func (k *kubelet) remove(ctx context.Context, pod *corev1.Pod, state string) error {
	if podutil.IsPodTerminal(pod) {
		return forceDelete(ctx, k.Client, pod)
	}
	return updateStatus(ctx, k.Client, pod, podStatus(state, pod, func() string { return "" }))
}

func (k *kubelet) run(ctx context.Context, pod *corev1.Pod, node *corev1.Node) error {
	found, err := k.findObstacle(ctx, pod, node)
	if err != nil {
		return err
	}
	if found != nil {
		return k.refuse(ctx, pod, *found)
	}
	state := cmp.Or(pod.Annotations[StateAnnotation], node.Annotations[StateAnnotation])
	if state == "" && completes(pod) {
		assumed, err := k.completionOf(ctx, pod)
		if err != nil {
			return err
		}
		if assumed.Kind == assumptions.HelmTest && !k.AssumeHelmTests {
			return k.failHelmTest(ctx, pod)
		}
		k.Assumed.Add(assumed)
		state = Succeeded
	}
	return k.start(ctx, pod, node, cmp.Or(state, Ready))
}

// start puts a pod that has no obstacle into a state.
func (k *kubelet) start(ctx context.Context, pod *corev1.Pod, node *corev1.Node, state string) error {
	probes := brokenProbes(pod)
	unready := state == Ready && slices.ContainsFunc(probes, brokenProbe.preventsReadiness)
	if unready {
		state = NotReady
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
	if unready {
		showProbes(status, probes)
	}
	if pod.Status.Phase == corev1.PodPending && status.Phase == corev1.PodRunning {
		for _, p := range probes {
			k.events.Event(pod, corev1.EventTypeWarning, unhealthy, p.message)
		}
	}
	return updateStatus(ctx, k.Client, pod, status)
}
