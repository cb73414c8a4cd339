// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestEndpointMetricMatchesAlert(t *testing.T) {
	const name = "pinnace_etcd_endpoint_up"
	scrape := func() map[string]float64 {
		families, err := legacyregistry.DefaultGatherer.Gather()
		require.NoError(t, err)
		out := map[string]float64{}
		for _, family := range families {
			if family.GetName() != name {
				continue
			}
			for _, m := range family.GetMetric() {
				out[m.GetLabel()[0].GetName()+"="+m.GetLabel()[0].GetValue()] = m.GetGauge().GetValue()
			}
		}
		return out
	}
	missing := "unix://" + filepath.Join(t.TempDir(), "missing")
	external, err := etcd.Connect(t.Context(), etcd.ExternalConfig{Endpoints: []string{missing, missing}})
	require.NoError(t, err)
	defer external.Close(t.Context())

	registeredEndpoints().external.Store(external)
	if diff := cmp.Diff(map[string]float64{"server=" + missing: 0}, scrape()); diff != "" {
		t.Errorf("with external etcd (-want +got):\n%s", diff)
	}
	registeredEndpoints().external.Store(nil)
	if got := scrape(); len(got) > 0 {
		t.Errorf("with embedded etcd, got %v", got)
	}
	rules, err := os.ReadFile("../../../artifacts/charts/pinnace/monitoring/rules.yaml")
	require.NoError(t, err)
	if want := "by (job, server) (" + name + "{"; !strings.Contains(string(rules), want) {
		t.Errorf("no alert contains %q", want)
	}
}
