// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package simulation makes workloads become ready in a test server. It runs the workload controllers of
// kube-controller-manager, and stands in for the scheduler and the kubelets. No container runs.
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
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	schedulinginformers "k8s.io/client-go/informers/scheduling/v1beta1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/scale"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/daemon"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/disruption"
	"k8s.io/kubernetes/pkg/controller/job"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/statefulset"
	"k8s.io/kubernetes/pkg/controller/volume/pvcprotection"
	"k8s.io/kubernetes/pkg/features"
)

const (
	workers = 2
	// retryPeriod is the longest pause before a failed write is repeated.
	retryPeriod = time.Second
)

type controller interface {
	Run(ctx context.Context, workers int)
}

// Run runs the controllers and the simulated nodes until ctx is done.
func Run(ctx context.Context, client kubernetes.Interface) error {
	factory := informers.NewSharedInformerFactory(client, 0)
	controllers, err := newControllers(ctx, client, factory)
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

func newControllers(ctx context.Context, client kubernetes.Interface, factory informers.SharedInformerFactory) ([]controller, error) {
	apps, core := factory.Apps().V1(), factory.Core().V1()
	var workloads schedulinginformers.WorkloadInformer
	var podGroups schedulinginformers.PodGroupInformer
	if utilfeature.DefaultFeatureGate.Enabled(features.WorkloadWithJob) {
		workloads, podGroups = factory.Scheduling().V1beta1().Workloads(), factory.Scheduling().V1beta1().PodGroups()
	}
	daemonSets, daemonSetErr := daemon.NewDaemonSetsController(ctx, apps.DaemonSets(), apps.ControllerRevisions(), core.Pods(), core.Nodes(),
		client, flowcontrol.NewBackOff(time.Second, 15*time.Minute))
	deployments, deploymentErr := deployment.NewDeploymentController(ctx, apps.Deployments(), apps.ReplicaSets(), core.Pods(), client)
	jobs, jobErr := job.NewController(ctx, client, core.Pods(), factory.Batch().V1().Jobs(), workloads, podGroups)
	claims, claimErr := pvcprotection.NewPVCProtectionController(klog.FromContext(ctx), core.PersistentVolumeClaims(), core.Pods(), client)
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(client.Discovery()))
	scales := scale.New(client.Discovery().RESTClient(), mapper, dynamic.LegacyAPIPathResolverFunc, scale.NewDiscoveryScaleKindResolver(client.Discovery()))
	return []controller{
		disruption.NewDisruptionController(ctx, core.Pods(), factory.Policy().V1().PodDisruptionBudgets(), core.ReplicationControllers(),
			apps.ReplicaSets(), apps.Deployments(), apps.StatefulSets(), client, mapper, scales, client.Discovery()),
		daemonSets, deployments, jobs, claims,
		replicaset.NewReplicaSetController(ctx, apps.ReplicaSets(), core.Pods(), client, replicaset.BurstReplicas),
		statefulset.NewStatefulSetController(ctx, core.Pods(), apps.StatefulSets(), core.PersistentVolumeClaims(), apps.ControllerRevisions(), client),
	}, errors.Join(daemonSetErr, deploymentErr, jobErr, claimErr)
}

func signalChanges(informer cache.SharedInformer, changed chan<- struct{}) error {
	signal := func(any) {
		select {
		case changed <- struct{}{}:
		default: // already signaled
		}
	}
	_, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: signal, DeleteFunc: signal, UpdateFunc: func(_, object any) { signal(object) },
	})
	return err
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
