// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"os"
	"os/exec"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestKustomizeExampleRendersTheSamePods(t *testing.T) {
	t.Parallel()
	require.Programs(t, "kubectl")
	render := func(overlay string) (ds appsv1.DaemonSet) {
		out, err := exec.CommandContext(t.Context(), "kubectl", "--kubeconfig="+os.DevNull, "kustomize", "../../../artifacts/examples/kustomize/"+overlay).Output()
		require.NoError(t, err)
		require.NoError(t, yaml.UnmarshalStrict(out, &ds))
		return ds
	}
	want := render("native")
	if containers := want.Spec.Template.Spec.Containers; len(containers) != 2 || containers[0].Image == containers[1].Image {
		t.Fatalf("the patch must change one of two containers: %+v", containers)
	}
	want.APIVersion = "apps.pinnace.dev/v1"
	if diff := cmp.Diff(want, render("renamed")); diff != "" {
		t.Errorf("-native +renamed:\n%s", diff)
	}
}

func TestAlerts(t *testing.T) {
	t.Parallel()
	require.Programs(t, "promtool")
	if out, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", "../../../artifacts/monitoring/rules_test.yaml").CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
