// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"context"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	// ignoredFlags cannot change a result.
	ignoredFlags = `apiserver-count default-watch-cache-size etcd-count-metric-poll-period etcd-db-metric-poll-interval
		etcd-healthcheck-timeout etcd-readycheck-timeout kubelet-certificate-authority kubelet-client-certificate kubelet-client-key
		kubelet-port kubelet-preferred-address-types kubelet-read-only-port kubelet-timeout lease-reuse-duration-seconds
		max-connection-bytes-per-sec permit-address-sharing permit-port-sharing`
	// translatedFlags are applied or refused by the stand-in. The server applies its own flags, which pairs() tries.
	translatedFlags = "authorization-mode cert-dir runtime-config storage-backend storage-media-type watch-cache watch-cache-sizes"
	// standInFlags are not kube-apiserver's. The first is parsed only to report on its port that it is refused.
	standInFlags = "insecure-port end-of-suite-flags kubeconfig-dir requested-version"
)

func realAPIServer(t *testing.T) string {
	t.Helper()
	require.Long(t)
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	return filepath.Join(assets, "kube-apiserver")
}

func flagNames(sets cliflag.NamedFlagSets) (names []string) {
	for _, flags := range sets.FlagSets {
		flags.VisitAll(func(flag *pflag.Flag) { names = append(names, flag.Name) })
	}
	return names
}

// TestEveryKubeFlag checks that each flag of kube-apiserver applies, is refused, or is among ignoredFlags.
func TestEveryKubeFlag(t *testing.T) {
	t.Parallel()
	program := realAPIServer(t)
	newOptions := func() *options.Options {
		o, err := options.NewStandalone()
		require.NoError(t, err)
		return o
	}
	server, standIn := newOptions(), newOptions()
	server.ServeTestKinds(allkinds.Kinds{})
	var serverFlags cliflag.NamedFlagSets
	server.AddFlags(&serverFlags)
	applied := slices.Concat(flagNames(serverFlags), strings.Fields(translatedFlags), strings.Fields(standInFlags))
	require.NoError(t, standIn.Extend(options.Extension{TestKinds: allkinds.Kinds{}}))
	accepted := flagNames(standin.NewAPIServer(standIn).Flags())

	ignored := slices.DeleteFunc(slices.Sorted(slices.Values(accepted)), func(name string) bool { return slices.Contains(applied, name) })
	if diff := cmp.Diff(strings.Fields(ignoredFlags), ignored); diff != "" {
		t.Errorf("flags without an effect (-want +got):\n%s", diff)
	}
	// The help omits deprecated flags, so let kube-apiserver parse these.
	args := []string{"--version"}
	for _, name := range ignored {
		args = append(args, "--"+name+"=0")
	}
	if output, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		t.Errorf("kube-apiserver refuses an ignored flag: %s", output)
	}

	help, err := exec.Command(program, "--help").Output()
	require.NoError(t, err)
	all := regexp.MustCompile(`(?m)^ {2}(?:-\w, | {4})--([\w-]+)`).FindAllStringSubmatch(string(help), -1)
	if len(all) < 100 {
		t.Fatalf("found only %d flags in the help of kube-apiserver", len(all))
	}
	t.Run("refusals", func(t *testing.T) {
		require.FullRun(t)
		standIns := suite{T: t, cache: t.TempDir()}.setUp()
		for _, match := range all {
			if name := match[1]; !slices.Contains(accepted, name) && name != "help" && name != "version" {
				wantRefusal(t, standIns, "--"+name+"=1", "unknown flag: --"+name)
			}
		}
	})
}

// wantRefusal starts the stand-in in a directory with the flags of a suite.
func wantRefusal(t *testing.T, standIns, flags, text string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
	defer cancel()
	args := append(strings.Fields(flags), "--secure-port=0", "--kubeconfig-dir="+t.TempDir())
	if output, err := exec.CommandContext(ctx, standIns+"/kube-apiserver", args...).CombinedOutput(); err == nil || !strings.Contains(string(output), text) {
		t.Errorf("%s: got the error %v, want %q; output:\n%s", flags, err, text, output)
	}
}

// TestRefusalsOfKubeAPIServer has flags with which neither server starts.
func TestRefusalsOfKubeAPIServer(t *testing.T) {
	t.Parallel()
	realAPIServer(t)
	require.FullRun(t)
	file := filepath.Join(t.TempDir(), "authorization.yaml")
	ts.WriteFile(t, file, "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\nauthorizers: [{type: RBAC, name: rbac}]")
	standIns := suite{T: t, cache: t.TempDir()}.setUp()
	for flags, text := range map[string]string{
		"--authorization-mode=RBAC,RBAC":                           "more than once",
		"--authorization-mode=RBAC --authorization-config=" + file: "cannot be combined",
		"--disable-admission-plugins=PodSecurityPolicy":            "PodSecurityPolicy",
		"--enable-admission-plugins=PersistentVolumeLabel":         "PersistentVolumeLabel",
		"--endpoint-reconciler-type=typo":                          "--endpoint-reconciler-type",
		"--insecure-bind-address=127.0.0.1":                        "--insecure-bind-address",
		"--insecure-port=0":                                        "--insecure-port",
		"--kubelet-timeout=5":                                      "--kubelet-timeout",
		"--logtostderr":                                            "--logtostderr",
		"--oidc-client-id=a --oidc-issuer-url=https://127.0.0.1:1 --service-account-issuer=https://127.0.0.1:1": "must differ",
		"--service-account-jwks-uri=http://example.test":                                                        "--service-account-jwks-uri",
		"--storage-backend=etcd2":   "--storage-backend",
		"--storage-media-type=json": "--storage-media-type",
	} {
		wantRefusal(t, standIns, flags, text)
		cluster := &kube.Cluster{Args: strings.Fields(flags)}
		if err := cluster.Start(t.Context()); err == nil {
			t.Errorf("kube-apiserver starts with %s", flags)
			require.NoError(t, cluster.Stop(t.Context()))
		} else if !strings.Contains(err.Error(), "kube-apiserver exited") {
			t.Errorf("%s: %v", flags, err)
		}
	}
}
