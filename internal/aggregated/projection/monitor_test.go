// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
)

func TestOverdueSources(t *testing.T) {
	pending, synced := &appsv1.DaemonSet{}, &appsv1.DaemonSet{}
	setPending(&pending.Status)
	setOutcome(synced, outcome{reason: reasonSynced})
	terminating := func(reason string, finalizers ...string) *appsv1.DaemonSet {
		source := &appsv1.DaemonSet{DeletionTimestamp: new(metav1.Now()), Finalizers: append(finalizers, finalizer)}
		setOutcome(source, outcome{reason: reason})
		return source
	}
	for name, test := range map[string]struct {
		// versions are stored 10 seconds apart, and the last is then deleted.
		versions []*appsv1.DaemonSet
		overdue  bool
	}{
		"changed all the time":      {[]*appsv1.DaemonSet{pending, pending, pending}, true},
		"reconciled in between":     {[]*appsv1.DaemonSet{pending, pending, synced, pending, pending}, false},
		"not deleted":               {[]*appsv1.DaemonSet{pending, terminating(reasonSynced), terminating(reasonSynced)}, true},
		"a reported refusal":        {[]*appsv1.DaemonSet{pending, pending, terminating(reasonCopyFailed)}, false},
		"held by another finalizer": {[]*appsv1.DaemonSet{pending, pending, terminating(reasonSynced, "example.com/hold")}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			var got atomic.Bool
			report := func(cache.ObjectName) { got.Store(true) }
			timers := overdueTimers{}
			for _, source := range test.versions {
				timers.observe(watch.Modified, source, report)
				time.Sleep(10 * time.Second)
			}
			timers.observe(watch.Deleted, pending, report)
			time.Sleep(time.Hour)
			if got.Load() != test.overdue || len(timers) > 0 {
				t.Errorf("%s: overdue = %t with %d timers left, want %t", name, got.Load(), len(timers), test.overdue)
			}
		})
	}
}
