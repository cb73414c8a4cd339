// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"cmp"
	"context"
	"slices"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/daemon"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

// podless records the workloads that pass a test only because they have no pod: a DaemonSet that fits no node, and an idle
// workload whose pods would not work.
type podless struct {
	Cluster
	mu      sync.Mutex
	checked map[types.UID]checkedSpec
}

type checkedSpec struct {
	generation int64
	// passed is final for a generation, so a DaemonSet may lose its nodes again.
	passed bool
}

// reportPodless also follows the informers, because a command often deletes its workloads before it ends.
func reportPodless(ctx context.Context, p parts) error {
	l := &podless{Cluster: p.Cluster, checked: map[types.UID]checkedSpec{}}
	nodes := p.core().Nodes().Lister()
	observe := func(object any) {
		_ = l.check(ctx, object.(runtime.Object), func() ([]*corev1.Node, error) { return nodes.List(labels.Everything()) }) // a lister does not fail
	}
	handler := cache.ResourceEventHandlerFuncs{AddFunc: observe, UpdateFunc: func(_, object any) { observe(object) }, DeleteFunc: l.forget}
	apps, batch := p.Client.AppsV1().RESTClient(), p.Client.BatchV1().RESTClient()
	for kind, source := range map[string]struct {
		client   rest.Interface
		informer func() cache.SharedIndexInformer
	}{
		"daemonset":             {apps, p.apps().DaemonSets().Informer},
		"deployment":            {apps, p.apps().Deployments().Informer},
		"statefulset":           {apps, p.apps().StatefulSets().Informer},
		"replicaset":            {apps, p.apps().ReplicaSets().Informer},
		"replicationcontroller": {p.Client.CoreV1().RESTClient(), p.core().ReplicationControllers().Informer},
		"job":                   {batch, p.factory.Batch().V1().Jobs().Informer},
		"cronjob":               {batch, p.factory.Batch().V1().CronJobs().Informer},
	} {
		if !p.Enabled(kind + "-controller") {
			continue
		}
		if _, err := source.informer().AddEventHandler(handler); err != nil {
			return err
		}
		p.Assumed.BeforeList(func(ctx context.Context) error { return l.checkAll(ctx, source.client.Get().Resource(kind+"s")) })
	}
	return nil
}

// checkAll does not depend on the informers, which can lag.
func (l *podless) checkAll(ctx context.Context, request *rest.Request) error {
	list, err := request.Do(ctx).Get()
	if err != nil {
		return err
	}
	nodes := sync.OnceValues(func() (all []*corev1.Node, _ error) {
		stored, err := l.Client.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
		if err != nil {
			return nil, err
		}
		for i := range stored.Items {
			all = append(all, &stored.Items[i])
		}
		return all, nil
	})
	return meta.EachListItem(list, func(object runtime.Object) error { return l.check(ctx, object, nodes) })
}

func (l *podless) check(ctx context.Context, object runtime.Object, listNodes func() ([]*corev1.Node, error)) error {
	w := assumptions.AsWorkload(object)
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.checked[w.UID]
	if w.Kind == "" || w.DeletionTimestamp != nil || w.Generation < last.generation || (w.Generation == last.generation && last.passed) {
		return nil
	}
	var cause string
	if set, ok := object.(*appsv1.DaemonSet); ok && (set.Status.DesiredNumberScheduled == 0 || set.Status.ObservedGeneration < set.Generation) {
		nodes, err := listNodes()
		if err != nil {
			return err
		}
		cause = whyNoNode(klog.FromContext(ctx), set, nodes)
	}
	if idle := cmp.Or(cause, w.Idle); idle != "" {
		if fault := templateFault(w); fault != "" {
			cause = idle + "; a pod would fail with " + fault
		}
	}
	l.checked[w.UID] = checkedSpec{generation: w.Generation, passed: cause == ""}
	if cause == "" {
		l.Assumed.Withdraw(assumptions.NoPods, w.Subject())
	} else {
		l.Assumed.Replace(assumptions.Assumption{Kind: assumptions.NoPods, Subject: w.Subject(), Detail: cause})
	}
	return nil
}

func (l *podless) forget(object any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if deleted, ok := object.(metav1.Object); ok {
		delete(l.checked, deleted.GetUID())
	}
}

// whyNoNode returns "" if the DaemonSet fits a node.
func whyNoNode(logger klog.Logger, set *appsv1.DaemonSet, nodes []*corev1.Node) string {
	if len(nodes) == 0 {
		return "the cluster has no nodes"
	}
	spec := set.Spec.Template.Spec
	affinity := nodeaffinity.NewRequiredNodeAffinity(nil, spec.Affinity)
	for _, filter := range []struct {
		cause string
		fits  func(*corev1.Node) bool
	}{
		{"no node has the name " + spec.NodeName, func(n *corev1.Node) bool { return spec.NodeName == "" || spec.NodeName == n.Name }},
		{"no node matches its nodeSelector " + labels.FormatLabels(spec.NodeSelector), func(n *corev1.Node) bool {
			return labels.ValidatedSetSelector(spec.NodeSelector).Matches(labels.Set(n.Labels))
		}},
		{"no node matches its node affinity", func(n *corev1.Node) bool {
			matches, _ := affinity.Match(n) // the controller ignores the error too
			return matches
		}},
		{"each matching node has a taint that it does not tolerate", func(n *corev1.Node) bool {
			runs, _ := daemon.NodeShouldRunDaemonPod(logger, n, set)
			return runs
		}},
	} {
		if nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *corev1.Node) bool { return !filter.fits(n) }); len(nodes) == 0 {
			return filter.cause
		}
	}
	return ""
}

// templateFault runs the kubelet's checks that depend neither on a node nor on the metadata that a controller adds.
func templateFault(w assumptions.Workload) string {
	pod := &corev1.Pod{Namespace: w.Namespace, Name: w.Name, Spec: w.Pod}
	if found := cmp.Or(checkImages(pod), checkStartup(pod)); found != nil {
		return found.reason + ": " + found.message
	}
	for _, container := range containersOf(pod) {
		if err := cmp.Or(checkVariables(pod, &container), checkUser(pod, &container)); err != nil {
			return invalidConfig + ": " + err.Error()
		}
	}
	for _, p := range brokenProbes(pod) {
		if p.preventsReadiness() && pod.Spec.RestartPolicy == corev1.RestartPolicyAlways {
			return unhealthy + ": " + p.message
		}
	}
	return ""
}
