// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestTurnsAlternate(t *testing.T) {
	t.Parallel()
	var got []int
	err := takeTurns(4, func(party int) error {
		got = append(got, party)
		return nil
	})
	if diff := cmp.Diff([]int{0, 1, 1, 0, 0, 1, 1, 0}, got); err != nil || diff != "" {
		t.Errorf("got error %v, and turns (-want +got):\n%s", err, diff)
	}
}

func TestIdleCostIsSubtracted(t *testing.T) {
	t.Parallel()
	p := &party{processes: []*process{{idle: 0.1, admin: &client{}}, {idle: 0.1}, {admin: &client{}, replica: true}, {}}}
	from := reading{time.Unix(0, 0), []time.Duration{time.Second, 0, 0, 0}}
	to := reading{time.Unix(10, 0), []time.Duration{4 * time.Second, time.Second / 2, 3 * time.Second, time.Second}}
	got := p.perRequest(beyondIdle(p.processes, from, to), 1000)
	if diff := cmp.Diff(requestCost{total: 6, apiServer: 2, replicas: 3}, got, cmp.AllowUnexported(got), cmpopts.EquateApprox(1e-9, 0)); diff != "" {
		t.Errorf("cost (-want +got):\n%s", diff)
	}
}

func TestCycleProgress(t *testing.T) {
	t.Parallel()
	const known = "\ngo_gc_heap_live_bytes 1e+08\ngo_memstats_next_gc_bytes 2e+08\n"
	for heap, want := range map[string]float64{"9e+07": 0, "1.25e+08": 0.25, "2.1e+08": 1} {
		if got, err := cycleProgress([]byte(known + "go_memstats_heap_alloc_bytes " + heap + "\n")); err != nil || got != want {
			t.Errorf("with a heap of %s: got %v and error %v, want %v", heap, got, err, want)
		}
	}
	if _, err := cycleProgress([]byte(known)); err == nil {
		t.Error("got no error for a missing metric")
	}
}
