// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"encoding/base64"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestHelm(t *testing.T) {
	t.Parallel()
	require.Programs(t, "helm")
	home, namespace := t.TempDir(), ts.UniqueName("helm")
	kubeconfig := filepath.Join(home, "kubeconfig")
	require.NoError(t, kube.WriteKubeconfig(kubeconfig, ts.Config()))
	helm := func(args ...string) {
		t.Helper()
		command := exec.CommandContext(t.Context(), "helm", append(args, "--kubeconfig="+kubeconfig, "--namespace="+namespace)...)
		// Use a minimal environment, because the user's HELM_* variables could select another cluster or storage driver.
		command.Env = []string{"HOME=" + home, "PATH=" + os.Getenv("PATH")}
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("helm %v: %v\n%s", args, err, out)
		}
	}
	daemonSets, configMaps, secrets := ts.DaemonSetsPath(namespace), ts.NamespacePath(namespace)+"/configmaps", ts.NamespacePath(namespace)+"/secrets"
	wantRelease := func(revision, version string) {
		t.Helper()
		want := []string{"agent:" + version, version, base64.StdEncoding.EncodeToString([]byte(version)), "sh.helm.release.v1.agent.v" + revision}
		got := append([]string{
			ts.MustSend(t, ts.Get(daemonSets+"/agent")).Text("spec.template.spec.containers.0.image"),
			ts.MustSend(t, ts.Get(configMaps+"/agent")).Text("data.version"),
			ts.MustSend(t, ts.Get(secrets+"/agent")).Text("data.version"),
		}, ts.MustSend(t, ts.Get(secrets+"?labelSelector=status%3Ddeployed")).Names()...)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("image, ConfigMap, Secret and deployed release (-want +got):\n%s", diff)
		}
	}

	helm("install", "agent", "./testdata/chart", "--create-namespace", "--set=version=one")
	wantRelease("1", "one")
	helm("upgrade", "agent", "./testdata/chart", "--set=version=two")
	wantRelease("2", "two")
	helm("rollback", "agent", "1")
	wantRelease("3", "one")
	helm("uninstall", "agent")
	for _, path := range []string{daemonSets, configMaps + "?fieldSelector=metadata.name%3Dagent", secrets} {
		if names := ts.MustSend(t, ts.Get(path)).Names(); len(names) > 0 {
			t.Errorf("%s still has %v after uninstall", path, names)
		}
	}
}
