// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package memory

import "testing"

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
