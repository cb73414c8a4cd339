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
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
)

// overdueAfter is how long a change may wait for the controller before the source says so.
const overdueAfter = 25 * time.Second

// isUnanswered reports whether the controller has yet to act on a source's last change, or to say why it cannot.
func isUnanswered(source *appsv1.DaemonSet) bool {
	if source.DeletionTimestamp != nil {
		projected := findCondition(&source.Status, conditionProjected)
		return awaitsOnlyController(source) && (projected == nil || projected.Status != corev1.ConditionFalse)
	}
	return isPending(&source.Status)
}

// reportOverdue runs on every replica until ctx is done, because the controller cannot report that it has no leader, or that its
// workers are all waiting.
func (p *Projector) reportOverdue(ctx context.Context, watcher *storageWatcher) {
	q := newQueue("")
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		timers := overdueTimers{}
		defer timers.stop()
		watcher.run(ctx, func(event watch.EventType, source *appsv1.DaemonSet) {
			if p.namespaces.has(source.Namespace) {
				timers.observe(event, source, q.Add)
			}
		})
	})
	q.run(ctx, p.syncOverdue)
}

// overdueTimers has a timer for each unanswered source.
type overdueTimers map[cache.ObjectName]*time.Timer

// observe calls overdue once a source has been unanswered for overdueAfter.
func (t overdueTimers) observe(event watch.EventType, source *appsv1.DaemonSet, overdue func(cache.ObjectName)) {
	name := cache.MetaObjectToName(source)
	unanswered := event != watch.Deleted && isUnanswered(source)
	// After a gap between two watches, an added source can be another one of the same name.
	if timer := t[name]; timer != nil && (!unanswered || event == watch.Added) {
		timer.Stop()
		delete(t, name)
	}
	if unanswered && t[name] == nil {
		t[name] = time.AfterFunc(overdueAfter, func() { overdue(name) })
	}
}

func (t overdueTimers) stop() {
	for _, timer := range t {
		timer.Stop()
	}
}

func (p *Projector) syncOverdue(ctx context.Context, name cache.ObjectName) error {
	source, err := p.sources.get(ctx, name)
	if err != nil || source == nil || !isUnanswered(source) {
		return err
	}
	verb := "written"
	if source.DeletionTimestamp != nil {
		verb = "deleted"
		lookup, cancel := context.WithTimeout(ctx, reviewTimeout)
		defer cancel()
		if native, _ := p.getNative(lookup, name.Namespace, name.Name); native != nil && native.DeletionTimestamp != nil {
			return nil // it waits for its pods, or for a finalizer
		}
	}
	desired := source.DeepCopy()
	setOutcome(desired, outcome{reason: reasonCopyDelayed, message: fmt.Sprintf(
		"Pinnace has not %s the native DaemonSet within %s. The cluster or its webhooks are slow, or no replica holds the Lease.", verb, overdueAfter)})
	return p.sources.update(ctx, source, desired)
}
