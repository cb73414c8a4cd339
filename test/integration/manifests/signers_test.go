// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Only a new pod refuses an invalid signers file.
func TestChartReplacesPodsForNewSigners(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"renamed", "standalone"} {
		pod := func(values string) *corev1.Pod {
			return containerOf(t, renderChart(t, "--set=mode="+mode+",signersConfig.retention.issued="+values), "pinnace").pod
		}
		before := pod("1h")
		if cmp.Equal(before, pod("2h")) {
			t.Errorf("%s: other signers leave the pod unchanged", mode)
		}
		if diff := cmp.Diff(before, pod("1h,service.labels.team=a")); diff != "" {
			t.Errorf("%s: an unrelated value changes the pod (-before +after):\n%s", mode, diff)
		}
	}
}

func TestOverlaysReplacePodsForNewSigners(t *testing.T) {
	t.Parallel()
	require.Programs(t, "kubectl")
	var volumes []string
	for _, dir := range []string{"testdata/signers", "testdata/native-signers"} {
		out, err := exec.CommandContext(t.Context(), "kubectl", "--kubeconfig=/dev/null", "kustomize", dir).Output()
		require.NoError(t, err)
		for _, volume := range containerOf(t, out, "pinnace").pod.Spec.Volumes {
			if volume.ConfigMap != nil {
				volumes = append(volumes, volume.ConfigMap.Name)
			}
		}
	}
	if len(volumes) != 2 || volumes[0] == volumes[1] {
		t.Errorf("the pods mount %s, want a ConfigMap for each file", strings.Join(volumes, " and "))
	}
}
