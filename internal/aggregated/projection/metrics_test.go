// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"testing"

	"k8s.io/client-go/tools/cache"
	"k8s.io/component-base/metrics/testutil"
)

func TestProblemCounts(t *testing.T) {
	expect := func(reason string, want float64) {
		t.Helper()
		if got, err := testutil.GetGaugeMetricValue(problemGauge().WithLabelValues("counted", reason)); err != nil || got != want {
			t.Errorf("%s: got %v and error %v, want %v", reason, got, err, want)
		}
	}
	var counts problemCounts
	a, b := cache.NewObjectName("counted", "a"), cache.NewObjectName("counted", "b")
	for _, name := range []cache.ObjectName{a, a, b} {
		counts.set(name, reasonCopyFailed)
	}
	expect(reasonCopyFailed, 2)
	counts.set(a, reasonSynced)
	counts.set(b, reasonSourceMissing)
	expect(reasonCopyFailed, 0)
	expect(reasonSourceMissing, 1)
	counts.reset()
	expect(reasonSourceMissing, 0)
}
