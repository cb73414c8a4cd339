// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"fmt"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
)

const (
	// overdueAfter is how long a change may wait for the controller before the source says so.
	overdueAfter = 25 * time.Second
	// handoverDelay precedes a write to a source outside the enabled namespaces. During a rolling update, this lets a replica that has
	// enabled the namespace act first, and limits how often the two overwrite each other's conditions.
	handoverDelay = 5 * time.Second
)

// isUnreconciled reports whether the controller has yet to act on a source's last change, or to say why it cannot.
func isUnreconciled(source *appsv1.DaemonSet) bool {
	if source.DeletionTimestamp != nil {
		projected := findCondition(&source.Status, conditionProjected)
		return awaitsOnlyController(source) && (projected == nil || projected.Status != corev1.ConditionFalse)
	}
	return isPending(&source.Status)
}

// monitor runs on every replica until ctx is done, and looks after the sources that the controller does not. Those are the sources
// outside the enabled namespaces, and the overdue ones: the controller cannot report that it has no leader, or that its workers are
// all waiting. Run it only after the storage of the sources has been opened.
func (p *Projector) monitor(ctx context.Context) {
	defer utilnet.CloseIdleConnectionsFor(p.sources.transport) // unused connections delay shutdown
	q := newQueue("")
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		timers := overdueTimers{}
		defer timers.stop()
		p.sources.follow(ctx, func(event watch.EventType, source *appsv1.DaemonSet) {
			if p.namespaces.has(source.Namespace) {
				timers.observe(event, source, q.Add)
			} else if delay, needed := unprojectedDelay(source); needed && event != watch.Deleted {
				q.AddAfter(cache.MetaObjectToName(source), delay)
			}
		})
	})
	q.run(ctx, func(ctx context.Context, name cache.ObjectName) error {
		source, err := p.sources.get(ctx, name)
		switch {
		case err != nil || source == nil:
			return err
		case p.namespaces.has(name.Namespace):
			return p.reportOverdue(ctx, source)
		case source.DeletionTimestamp != nil:
			return p.sources.release(ctx, source) // its copy, if any, keeps running
		}
		desired := source.DeepCopy()
		setNotEnabled(desired)
		if delay, needed := unprojectedDelay(desired); needed {
			q.AddAfter(name, delay)
		}
		return p.sources.update(ctx, source, desired)
	})
}

// unprojectedDelay returns when a source outside the enabled namespaces needs a write, if it does.
func unprojectedDelay(source *appsv1.DaemonSet) (delay time.Duration, needed bool) {
	switch {
	case source.DeletionTimestamp != nil:
		return handoverDelay, hasFinalizer(source)
	case hasOtherController(source):
		return 0, false
	case wasEnabled(source):
		delay = handoverDelay
	default:
		delay = max(handoverDelay, time.Until(source.CreationTimestamp.Add(takeoverPeriod)))
	}
	stalled := findCondition(&source.Status, conditionStalled)
	return delay, stalled == nil || !isNotEnabledCondition(*stalled)
}

// overdueTimers has a timer for each unreconciled source.
type overdueTimers map[cache.ObjectName]*time.Timer

// observe calls overdue once a source has been unreconciled for overdueAfter.
func (t overdueTimers) observe(event watch.EventType, source *appsv1.DaemonSet, overdue func(cache.ObjectName)) {
	name := cache.MetaObjectToName(source)
	unreconciled := event != watch.Deleted && isUnreconciled(source)
	// After a gap between two watches, an added source can be another one of the same name.
	if timer := t[name]; timer != nil && (!unreconciled || event == watch.Added) {
		timer.Stop()
		delete(t, name)
	}
	if unreconciled && t[name] == nil {
		t[name] = time.AfterFunc(overdueAfter, func() { overdue(name) })
	}
}

func (t overdueTimers) stop() {
	for _, timer := range t {
		timer.Stop()
	}
}

func (p *Projector) reportOverdue(ctx context.Context, source *appsv1.DaemonSet) error {
	if !isUnreconciled(source) {
		return nil
	}
	verb := "written"
	if source.DeletionTimestamp != nil {
		verb = "deleted"
		lookup, cancel := context.WithTimeout(ctx, reviewTimeout)
		defer cancel()
		if native, _ := p.getNative(lookup, source.Namespace, source.Name); native != nil && native.DeletionTimestamp != nil {
			return nil // it waits for its pods, or for a finalizer
		}
	}
	desired := source.DeepCopy()
	setOutcome(desired, outcome{reason: reasonCopyDelayed, message: fmt.Sprintf(
		"Pinnace has not %s the native DaemonSet within %s. The cluster or its webhooks are slow, or no replica holds the Lease.", verb, overdueAfter)})
	return p.sources.update(ctx, source, desired)
}
