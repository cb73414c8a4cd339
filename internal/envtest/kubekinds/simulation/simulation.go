// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package simulation makes workloads become ready in a test server. No container runs.
//
// [Cluster] runs Kubernetes' scheduler and controllers, and stands in for the kubelets and a cloud. [Run] is the lenient
// simulation of --simulated-nodes: it runs only the workload controllers, and schedules nearly every pod.
package simulation

import (
	"context"
	"errors"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
)

const (
	workers = 2
	// retryPeriod is the longest pause before a failed write is repeated.
	retryPeriod = time.Second
)

// Run runs the controllers and the simulated nodes until ctx is done.
func Run(ctx context.Context, client kubernetes.Interface) error {
	ctx = withQuietLogger(ctx)
	factory := informers.NewSharedInformerFactory(client, 0)
	controllers, err := build(ctx, parts{Client: client, factory: factory}, workloadControllers())
	if err != nil {
		return err
	}
	pods, nodes, changed := factory.Core().V1().Pods(), factory.Core().V1().Nodes(), make(chan struct{}, 1)
	if err := errors.Join(signalChanges(pods.Informer(), changed), signalChanges(nodes.Informer(), changed)); err != nil {
		return err
	}
	factory.StartWithContext(ctx)
	defer factory.Shutdown()
	factory.WaitForCacheSyncWithContext(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	for _, c := range controllers {
		running.Go(func() { c.Run(ctx, workers) })
	}
	for s := (&simulator{client: client}); ctx.Err() == nil; {
		allPods, _ := pods.Lister().List(labels.Everything()) // a lister does not fail
		allNodes, _ := nodes.Lister().List(labels.Everything())
		s.sync(ctx, allNodes, allPods)
		select {
		case <-changed:
		case <-time.After(retryPeriod):
		case <-ctx.Done():
		}
	}
	return nil
}

func signalChanges(informer cache.SharedInformer, changed chan<- struct{}) error {
	return onChange(informer, func(string) {
		select {
		case changed <- struct{}{}:
		default: // already signaled
		}
	})
}

// simulator acts on all nodes and pods in each pass. Its writes are conditional, so a stale cache does no harm.
type simulator struct {
	client kubernetes.Interface
	// lastPodIP is the highest offset in podRange that has been seen or assigned.
	lastPodIP int
	// seenNodes tells a deleted node from one that a test has yet to create.
	seenNodes sets.Set[string]
}

func (s *simulator) sync(ctx context.Context, nodes []*corev1.Node, pods []*corev1.Pod) {
	byName, load := map[string]*corev1.Node{}, map[string]int{}
	for _, node := range nodes {
		byName[node.Name] = node
		report(ctx, node, register(ctx, s.client, node))
	}
	s.seenNodes = s.seenNodes.Union(sets.KeySet(byName))
	for _, pod := range pods {
		s.lastPodIP = max(s.lastPodIP, offsetOf(pod.Status.PodIP))
		load[pod.Spec.NodeName]++
	}
	for _, pod := range pods {
		if pod.Spec.NodeName == "" {
			report(ctx, pod, s.schedule(ctx, pod, nodes, load))
		} else {
			report(ctx, pod, s.syncPod(ctx, pod, byName[pod.Spec.NodeName]))
		}
	}
}

// report logs an error, unless the object has only changed since it was read.
func report(ctx context.Context, object klog.KMetadata, err error) {
	if err != nil && ctx.Err() == nil && !apierrors.IsConflict(err) && !apierrors.IsNotFound(err) &&
		!apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		klog.FromContext(ctx).Error(err, "Failed to simulate a cluster's action; retrying", "object", klog.KObj(object))
	}
}
