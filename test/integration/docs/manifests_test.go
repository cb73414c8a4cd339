// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// The files have the shapes of the manifests with which node agents are installed.
func TestMakeRunStoresInstallManifests(t *testing.T) {
	t.Parallel()
	server := startAsMakeRun(t, "../../..", t.TempDir())
	for name, wantRefused := range map[string][]string{
		"network-plugin": nil,
		"exporter":       {"Service", "ServiceMonitor"},
		"storage-driver": {"CustomResourceDefinition", "CSIDriver"},
	} {
		t.Run(name, func(t *testing.T) {
			k := ts.KubectlFor(t, server.Config, name)
			k.MustRun(t, "", "create", "namespace", name)
			for _, mode := range []string{"--server-side=false", "--server-side=false", "--server-side"} {
				out := k.Run(t, "", "apply", mode, "-f", filepath.Join("testdata", name+".yaml"))
				var refused []string
				for _, match := range regexp.MustCompile(`no matches for kind "(\w+)"`).FindAllStringSubmatch(out.Stderr, -1) {
					refused = append(refused, match[1])
				}
				if !cmp.Equal(wantRefused, refused) || out.Code != min(len(wantRefused), 1) {
					t.Fatalf("apply %s: got exit code %d and %q, want only %v to be refused", mode, out.Code, out.Stderr, wantRefused)
				}
			}
			k.WantOutput(t, "serviceaccount/agent\ndaemonset.apps/agent\n", "get", "serviceaccounts,daemonsets", "-o", "name")
			k.WantOutput(t, "0 Running / 0 Waiting", "describe", "ds", "agent")
		})
	}
	t.Run("other kinds", func(t *testing.T) {
		k := ts.KubectlFor(t, server.Config, "default")
		k.WantError(t, `(kind Deployment) here; "pinnace test-cluster" serves it`, "create", "deployment", "web", "--image=web")
		k.WantError(t, `doesn't have a resource type "pods"`, "get", "pods")
	})
	t.Run("an editor", func(t *testing.T) {
		k := ts.KubectlFor(t, server.Config, "default")
		k.MustRun(t, "", "create", "rolebinding", "ann", "--clusterrole=edit", "--user=ann")
		require.Poll(t, func() string {
			return k.Run(t, "", "--as=ann", "apply", "-f", "testdata/network-plugin.yaml", "-l", "!cluster").Stderr
		})
		k.WantOutput(t, "0 Running / 0 Waiting", "--as=ann", "describe", "ds", "agent")
		k.WantError(t, "Forbidden", "--as=ann", "get", "--raw=/api/v1/pods")
		if out := k.Run(t, "", "--as=ann", "auth", "can-i", "impersonate", "serviceaccounts"); out.Stdout != "no\n" {
			t.Errorf("can an editor impersonate a ServiceAccount? Got %+v", out)
		}
	})
}

func TestEnvtestListsNoUnservedKind(t *testing.T) {
	t.Parallel()
	for name, server := range map[string]*envtest.Environment{"in process": {}, "subprocess": {Program: ts.Binary(t)}} {
		config := ts.StartEnvironment(t, server)
		for path, want := range map[string]string{
			"/api/v1/pods":                      "envtest/allkinds",
			"/api/v1/namespaces/default/pods/a": "(kind Pod)",
			"/apis/apiextensions.k8s.io/v1/customresourcedefinitions": "--enable-custom-resources",
		} {
			got := ts.Send(t, ts.Request{Method: http.MethodGet, Config: config, Path: path})
			if got.Code != http.StatusNotFound || !strings.Contains(string(got.Raw), want) {
				t.Errorf("%s, %s: got %d %s, want 404 with %q", name, path, got.Code, got.Raw, want)
			}
		}
	}
}

func TestStandaloneHelpHasTheFlagsForManifests(t *testing.T) {
	t.Parallel()
	help, err := exec.CommandContext(t.Context(), ts.Binary(t), "standalone", "--help").CombinedOutput()
	require.NoError(t, err)
	_, flags, _ := strings.Cut(string(help), "Common flags:")
	for _, flag := range []string{"--allow-privileged", "--enable-custom-resources"} {
		if !strings.Contains(flags, flag) {
			t.Errorf("%s is not among the common flags:%s", flag, flags)
		}
	}
}
