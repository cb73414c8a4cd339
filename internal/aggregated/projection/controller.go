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
	"k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	eventrecord "k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"
)

// While a copy cannot be written, these delays limit the rate at which changes to the source and the copy cause attempts.
const (
	failingSourceDelay = 250 * time.Millisecond
	failingCopyDelay   = time.Second
)

// controller holds the state that this replica keeps while it is the leader.
type controller struct {
	*Projector
	queue    *queue
	watched  watched
	events   eventrecord.EventRecorder
	problems problemCounts
	// confirmedCopies maps each source DaemonSet to the UID of its native copy, once this leader has verified the ownership. Only
	// these copies are recreated if they disappear. Any other missing copy is not recreated, because a user may have deleted both
	// DaemonSets on purpose before a restore from a backup brought the source back.
	confirmedCopies sync.Map
	// failures maps each source whose copy could not be written in its last sync to a failure.
	failures sync.Map
	// unstoredRecords maps each source whose record could not be stored to a recordUpdate. Without it, the next sync would take
	// this leader's write for a direct change and write the copy again, which mutating admission can turn into a restart.
	unstoredRecords sync.Map
	// lastSyncs maps each source to its versions, if its last sync left it and its copy up to date.
	lastSyncs sync.Map
}

// recordUpdate is a record that should have replaced the stored one.
type recordUpdate struct{ stored, next record }

// latestRecord returns a source's stored record, or the one that this leader could not store in its place.
func (c *controller) latestRecord(name cache.ObjectName, stored record) record {
	value, _ := c.unstoredRecords.Load(name)
	update, found := value.(recordUpdate)
	// What an authorized change records says nothing about the copy.
	update.stored.Annotations, update.next.Annotations = stored.Annotations, stored.Annotations
	update.stored.Mutated, update.next.Mutated = stored.Mutated, stored.Mutated
	if update.stored.Pending == "" {
		update.stored.Pending, update.next.Pending = stored.Pending, stored.Pending
	}
	if found && update.stored == stored {
		return update.next
	}
	return stored
}

type failure struct {
	// since is when the first of the consecutive attempts failed, and version is the source's after the last one.
	since   time.Time
	version string
}

func (c *controller) lastFailure(name cache.ObjectName) (failure, bool) {
	stored, _ := c.failures.Load(name)
	last, found := stored.(failure)
	return last, found
}

// Run projects DaemonSets until ctx is done. It should run on one replica at a time, and may be called again.
func (p *Projector) Run(ctx context.Context) {
	klog.FromContext(ctx).Info("Projecting DaemonSets", "namespaces", p.namespaces)
	broadcaster := eventrecord.NewBroadcaster(eventrecord.WithContext(context.WithoutCancel(ctx)))
	defer broadcaster.Shutdown()
	broadcaster.StartRecordingToSink(&corev1client.EventSinkImpl{Interface: p.host.CoreV1().Events("")})

	c := &controller{
		Projector: p,
		queue:     newQueue("daemonset_projection"),
		events:    broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: Name}),
	}
	defer c.problems.reset()
	c.watchObjects()
	c.queue.run(ctx, func(ctx context.Context, name cache.ObjectName) error {
		err := c.sync(ctx, name)
		if err == nil {
			c.failures.Delete(name)
		}
		return err
	})
}

// forgetCopy drops what this leader knows of a copy that it may no longer write.
func (c *controller) forgetCopy(name cache.ObjectName) {
	c.confirmedCopies.Delete(name)
	c.unstoredRecords.Delete(name)
}

func (c *controller) sourceChanged(source metav1.Object) {
	name, version := cache.MetaObjectToName(source), source.GetResourceVersion()
	if !c.namespaces.has(name.Namespace) {
		return
	}
	if _, failing := c.lastFailure(name); !failing {
		c.queue.Add(name)
		return
	}
	// The report of a failure must not end the backoff. Its event can arrive before the response that has its version.
	time.AfterFunc(failingSourceDelay, func() {
		if last, _ := c.lastFailure(name); isNewer(version, last.version) {
			c.queue.Add(name)
		}
	})
}

func (c *controller) nativeChanged(native metav1.Object) {
	name := cache.MetaObjectToName(native)
	_, failing := c.lastFailure(name)
	switch {
	case c.watched.source(name) == nil && native.GetLabels()[sourceUIDLabel] == "" && !c.problems.has(name):
		// It is an ordinary DaemonSet. A source that is not cached yet has an event of its own.
	case failing:
		c.queue.AddAfter(name, failingCopyDelay)
	default:
		c.queue.Add(name)
	}
}

// warn emits a warning Event for ds. Source and native DaemonSets have the same Go type, so the caller must pass the API version.
func (c *controller) warn(gv schema.GroupVersion, ds *appsv1.DaemonSet, reason, message string) {
	reference := &corev1.ObjectReference{APIVersion: gv.String(), Kind: "DaemonSet", Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}
	c.events.Event(reference, corev1.EventTypeWarning, reason, message)
}
