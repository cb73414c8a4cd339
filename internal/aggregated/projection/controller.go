// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	eventrecord "k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"
)

// controller holds the state that this replica keeps while it is the leader.
type controller struct {
	*Projector
	queue    *queue
	events   eventrecord.EventRecorder
	problems problemCounts
	// confirmedCopies maps each source DaemonSet to the UID of its native copy, once this leader has verified the ownership. Only
	// these copies are recreated if they disappear. Any other missing copy is not recreated, because a user may have deleted both
	// DaemonSets on purpose before a restore from a backup brought the source back.
	confirmedCopies sync.Map
}

// Run projects DaemonSets until ctx is done. It should run on one replica at a time, and may be called again.
func (p *Projector) Run(ctx context.Context) {
	klog.FromContext(ctx).Info("Projecting DaemonSets", "namespaces", sets.List(p.namespaces))
	broadcaster := eventrecord.NewBroadcaster(eventrecord.WithContext(context.WithoutCancel(ctx)))
	defer broadcaster.Shutdown()
	broadcaster.StartRecordingToSink(&corev1client.EventSinkImpl{Interface: p.host.CoreV1().Events("")})

	c := &controller{
		Projector: p,
		queue:     newQueue("daemonset_projection"),
		events:    broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: Name}),
	}
	defer c.problems.reset()
	c.queue.watch(p.sources.metadata, p.sources.resource, metav1.NamespaceAll, c.enqueue)
	for namespace := range p.namespaces {
		c.queue.watch(p.hostMetadata, appsv1.SchemeGroupVersion.WithResource(daemonSets), namespace, c.enqueue)
	}
	c.queue.run(ctx, c.sync)
}

func (c *controller) enqueue(object metav1.Object) {
	name := cache.MetaObjectToName(object)
	if c.queue.NumRequeues(name) > 0 {
		// The last sync failed, so delay this one. Each new error is written to the status of the source DaemonSet, which
		// triggers another sync and could cause a busy loop.
		c.queue.AddAfter(name, time.Second)
	} else {
		c.queue.Add(name)
	}
}

// warn emits a warning Event for ds. Source and native DaemonSets have the same Go type, so the caller must pass the API version.
func (c *controller) warn(gv schema.GroupVersion, ds *appsv1.DaemonSet, reason, message string) {
	reference := &corev1.ObjectReference{APIVersion: gv.String(), Kind: "DaemonSet", Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}
	c.events.Event(reference, corev1.EventTypeWarning, reason, message)
}
