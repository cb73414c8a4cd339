// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"maps"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

// maxGaps bounds the gaps that can be withdrawn again, and so their watches.
const maxGaps = 1000

// missingReferences reports the objects without which pods have started, until they exist. A real pod would have waited for one
// that is created later, so that is no assumption.
type missingReferences struct {
	Cluster
	watches sync.WaitGroup

	mu sync.Mutex
	// workloads names one workload that has each gap.
	workloads map[gap]string
	// final has the subjects that stay in the log.
	final sets.Set[string]
}

func newMissingReferences(c Cluster) *missingReferences {
	m := &missingReferences{Cluster: c, workloads: map[gap]string{}, final: sets.New[string]()}
	c.Assumed.BeforeList(m.recheck)
	c.Assumed.BeforeList(m.addUnstarted)
	return m
}

// add reports whether the gap is new, and can be withdrawn.
func (m *missingReferences) add(g gap, workload string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Assumed.Add(assumptions.Assumption{Kind: assumptions.Reference, Subject: g.String(), Detail: "for " + workload})
	if m.workloads[g] != "" || len(m.workloads) >= maxGaps {
		return false
	}
	m.workloads[g] = workload
	return true
}

// addFinal is for a pod that has completed without the object. If that is created only afterwards, as Helm does after a hook, a
// real cluster would never get there.
func (m *missingReferences) addFinal(g gap, workload string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.final.Insert(g.String())
	m.Assumed.Withdraw(assumptions.Reference, g.String())
	m.Assumed.Add(assumptions.Assumption{Kind: assumptions.Reference, Subject: g.String(), Detail: "when " + workload + " started"})
}

// addAndWatch follows the object until it exists or ctx is done, because a command often deletes its objects again.
func (m *missingReferences) addAndWatch(ctx context.Context, g gap, workload string) {
	if !m.add(g, workload) {
		return
	}
	selector := fields.OneTermEqualSelector(metav1.ObjectNameField, g.name).String()
	watcher, err := g.request(m.Client).Param("watch", "true").Param("fieldSelector", selector).Watch(ctx)
	if err != nil {
		return // recheck still sees an object that stays
	}
	m.watches.Go(func() {
		defer watcher.Stop()
		for event := range watcher.ResultChan() {
			if event.Type == watch.Error || m.observe(g.target, event.Object, workload) {
				return
			}
		}
	})
}

// observe updates the log with the object of a target, and reports whether that satisfies the target.
func (m *missingReferences) observe(t target, object runtime.Object, workload string) bool {
	m.withdraw(gap{target: t})
	if t.key != "" && !t.keysIn(object).Has(t.key) {
		m.add(gap{target: t, onlyKey: true}, workload)
		return false
	}
	m.withdraw(gap{target: t, onlyKey: true})
	return true
}

func (m *missingReferences) withdraw(g gap) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.workloads, g)
	if !m.final.Has(g.String()) {
		m.Assumed.Withdraw(assumptions.Reference, g.String())
	}
}

// recheck does not depend on the watches, which can lag or end.
func (m *missingReferences) recheck(ctx context.Context) error {
	m.mu.Lock()
	workloads := maps.Clone(m.workloads)
	m.mu.Unlock()
	for g, workload := range workloads {
		object, err := m.find(ctx, g.target)
		if err != nil {
			return err
		}
		if object != nil {
			m.observe(g.target, object, workload)
		}
	}
	return nil
}
