// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package gctuner

import "testing"

func TestGCPercent(t *testing.T) {
	const mib = 1 << 20
	for name, test := range map[string]struct {
		heap, roots     uint64
		connectionBurst bool
		want            int
	}{
		"an empty heap has the default":                {0, 0, false, 100},
		"a large heap has the default":                 {10_000 * mib, 0, false, 100},
		"usual stacks have the default":                {96 * mib, 16 * mib, false, 100},
		"more stacks take the place of garbage":        {200 * mib, 24 * mib, false, 89},
		"the heap can always grow by three quarters":   {200 * mib, 800 * mib, false, 16},
		"a small heap with many stacks can still grow": {24 * mib, 72 * mib, false, 35},
		"a connection burst limits fragmentation":      {60 * mib, 60 * mib, true, 10},
		"a burst on a large heap still allows growth":  {10_000 * mib, 0, true, 6},
	} {
		t.Run(name, func(t *testing.T) {
			if got := gcPercent(test.heap, test.roots, test.connectionBurst); got != test.want {
				t.Errorf("got %d, want %d", got, test.want)
			}
		})
	}
}

func TestIsConnectionBurst(t *testing.T) {
	earlier := usage{allocated: 1 << 30, goroutines: 1000}
	for name, test := range map[string]struct {
		allocated, goroutines uint64
		want                  bool
	}{
		"idle watches":                {200 * 60 << 10, 1400, true},
		"watches with initial events": {200 << 20, 1400, false},
		"connections":                 {200 * 70 << 10, 1200, true},
		"requests":                    {200 << 20, 1010, false},
		"closed watches":              {1 << 20, 600, false},
	} {
		if got := (usage{earlier.allocated + test.allocated, test.goroutines}).isConnectionBurst(earlier); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}

func TestShouldRelease(t *testing.T) {
	var d idleDetector
	for _, step := range []struct {
		what       string
		allocated  uint64 // MiB since the last sample
		goroutines uint64
		want       bool
	}{
		{"startup", 20, 300, false}, {"idle", 0, 300, false}, {"a load", 500, 400, false}, {"the load goes on", 500, 400, false},
		{"its end", 1, 300, true}, {"still idle", 0, 300, false}, {"little to do", 7, 300, false}, {"a small load", 50, 300, false},
		{"idle after enough total load", 7, 300, true}, {"a smaller one", 50, 300, false}, {"its end", 1, 300, false},
		{"watches open", 9, 2000, false}, {"more of them", 1, 2200, false}, {"some close", 1, 1300, false}, {"most have closed", 1, 1100, true},
		{"the rest close", 1, 300, false},
	} {
		if got := d.shouldRelease(usage{d.previous.allocated + step.allocated<<20, step.goroutines}); got != step.want {
			t.Errorf("%s: got %t, want %t", step.what, got, step.want)
		}
	}
}
