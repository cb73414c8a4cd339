// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyprogram

import (
	"os"
	"regexp"
	"testing"

	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/component-base/metrics/testutil"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestAlertSelectsAnExportedSeries(t *testing.T) {
	rules, err := os.ReadFile("../../../artifacts/charts/pinnace/monitoring/rules.yaml")
	require.NoError(t, err)
	query := regexp.MustCompile(`alert: PinnaceKeyUnavailable\n.*by \(job, instance, (\w+)\) \((\w+)\{`).FindStringSubmatch(string(rules))
	if query == nil {
		t.Fatal("rules.yaml has no alert for unavailable keys")
	}
	label, name := query[1], query[2]
	availability().WithLabelValues("alert", "key").Set(0)
	families, err := legacyregistry.DefaultGatherer.Gather()
	require.NoError(t, err)
	for _, family := range families {
		for _, metric := range family.GetMetric() {
			if family.GetName() == name && testutil.LabelsMatch(metric, map[string]string{label: "alert"}) {
				return
			}
		}
	}
	t.Errorf("no metric %s has the CA's name in the label %s", name, label)
}
