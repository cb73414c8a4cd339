// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestAlertsLetTheServerCountWaitingPods(t *testing.T) {
	t.Parallel()
	const only = "--show-only=templates/rbac/waiting-pods.yaml"
	expectRejected(t, "could not find template", only)
	granted := objects(t, renderChart(t, only, "--set=monitoring.alerts.enabled=true"))
	if len(granted) != 2 || granted[0].GetKind() != "ClusterRole" || granted[1].GetKind() != "ClusterRoleBinding" {
		t.Errorf("got %v, want a ClusterRole and its binding", granted)
	}
}

func TestChartInstallsAlertsAndDashboard(t *testing.T) {
	t.Parallel()
	read := func(name string) []byte {
		content, err := os.ReadFile(artifacts + "/charts/pinnace/monitoring/" + name)
		require.NoError(t, err)
		return content
	}
	const only = "--show-only=templates/monitoring.yaml"
	expectRejected(t, "could not find template", only)

	alerts := objects(t, renderChart(t, only, "--set=monitoring.alerts.enabled=true,monitoring.alerts.labels.release=stack"))
	if len(alerts) != 1 || alerts[0].GetKind() != "PrometheusRule" || alerts[0].GetLabels()["release"] != "stack" {
		t.Fatalf("got %v, want one PrometheusRule with the label", alerts)
	}
	var rules map[string]any
	require.NoError(t, yaml.Unmarshal(read("rules.yaml"), &rules))
	if diff := cmp.Diff(rules, alerts[0].Object["spec"]); diff != "" {
		t.Errorf("rules (-file +chart):\n%s", diff)
	}

	var dashboard corev1.ConfigMap
	require.NoError(t, yaml.UnmarshalStrict(renderChart(t, only, "--set=monitoring.dashboard.enabled=true"), &dashboard))
	if dashboard.Labels["grafana_dashboard"] != "1" {
		t.Errorf("Grafana's sidecar does not select the labels %v", dashboard.Labels)
	}
	if diff := cmp.Diff(map[string]string{"pinnace.json": string(read("dashboard.json"))}, dashboard.Data); diff != "" {
		t.Errorf("dashboard (-file +chart):\n%s", diff)
	}
}
