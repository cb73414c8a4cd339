// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A pod that stays ready without etcd makes the cluster's quota controller wait for kinds that cannot be listed.
func TestChartProbesEtcdOnlyForReadiness(t *testing.T) {
	t.Parallel()
	for _, set := range []string{"mode=renamed", "mode=takeover", "etcd.external.servers={https://etcd.example:2379}"} {
		c := containerOf(t, renderChart(t, "--set=etcd.generateCertificates=false,"+set), "pinnace")
		got := []string{c.StartupProbe.HTTPGet.Path, c.LivenessProbe.HTTPGet.Path, c.ReadinessProbe.HTTPGet.Path}
		if diff := cmp.Diff([]string{"/livez?exclude=etcd", "/livez?exclude=etcd", "/readyz"}, got); diff != "" {
			t.Errorf("%s: startup, liveness and readiness paths (-want +got):\n%s", set, diff)
		}
	}
}
