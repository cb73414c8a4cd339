// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"os"
	"regexp"
	"testing"

	"k8s.io/client-go/tools/cache"
	"k8s.io/component-base/metrics/testutil"

	"github.com/pinnace-io/pinnace/internal/testing/require"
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

func TestAlertUsesTheGauge(t *testing.T) {
	rules, err := os.ReadFile("../../../artifacts/charts/pinnace/monitoring/rules.yaml")
	require.NoError(t, err)
	query := regexp.MustCompile(`PinnaceDaemonSetNotProjected\s+expr: max by \(job, (\w+), exported_namespace, (\w+)\) \(max_over_time\((\w+)`)
	names := query.FindStringSubmatch(string(rules))
	if names == nil || names[3] != problemGauge().Name {
		t.Fatalf("the alert does not query %s: %q", problemGauge().Name, names)
	}
	_, err = problemGauge().GetMetricWith(map[string]string{names[1]: "alerted", names[2]: reasonCopyFailed})
	require.NoError(t, err)
}
