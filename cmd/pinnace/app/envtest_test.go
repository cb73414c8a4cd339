// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/version"
)

func TestSetupEnvtestRejectsFlags(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"list -- --v=2":                                             `unknown command "list"`,
		"use 1.37 1.36":                                             `unexpected argument "1.36"`,
		"use newest":                                                `"newest" is not a Kubernetes version`,
		"use -p json":                                               `--print must be path, env or overview`,
		"-- --runtime-config=batch/v1":                              `batch/v1 cannot be served`,
		"--controllers=garbage":                                     `"garbage" is not a known controller`,
		"-- --watch-cache-sizes=pods":                               `--watch-cache-sizes: invalid value`,
		"-- --no-such-flag":                                         `unknown flag: --no-such-flag`,
		"-- --secure-port=1":                                        `--secure-port cannot be set`,
		"-- --insecure-port=8080":                                   `--insecure-port is not supported`,
		"-- --authorization-mode=RBAC,ABAC":                         `--authorization-mode=ABAC is not supported`,
		"-- --enable-admission-plugins=AlwaysDeny":                  `--enable-admission-plugins=AlwaysDeny is not supported`,
		"-- --disable-admission-plugins=Typo":                       `"Typo" is unknown`,
		"-- --runtime-config=api/all=false":                         `--runtime-config=api/all=false is not supported`,
		"-- --runtime-config=/v1/secrets=false":                     `--runtime-config=/v1/secrets=false is not supported`,
		"-- --runtime-config=admissionregistration.k8s.io/v1=false": `admissionregistration.k8s.io/v1=false is not supported`,
	} {
		var stdout, stderr output
		if code := Execute(t.Context(), strings.Fields("setup-envtest --bin-dir="+t.TempDir()+" "+line), &stdout, &stderr); code != exitUsage {
			t.Errorf("%s: exit code is %d, want %d", line, code, exitUsage)
		}
		checkOutput(t, line, stdout.String(), "")
		checkOutput(t, line, stderr.String(), want)
	}
}

func TestSetupEnvtestNormalizesFlags(t *testing.T) {
	t.Parallel()
	log, err := filepath.Abs("audit.log")
	require.NoError(t, err)
	got, err := checkServerFlags(Options{}, strings.Fields("-v 2 --profiling --audit-log-path audit.log --runtime-config=batch/v1=false,api/alpha"))
	require.NoError(t, err)
	if diff := cmp.Diff([]string{"--v=2", "--profiling=true", "--audit-log-path=" + log, "--runtime-config=batch/v1=false,api/alpha"}, got); diff != "" {
		t.Errorf("flags (-want +got):\n%s", diff)
	}
}

func TestServedRelease(t *testing.T) {
	t.Parallel()
	newest := strings.TrimPrefix(version.Get().Kubernetes, "v")
	for _, test := range []struct{ selectors, emulated, want string }{
		{selectors: "latest 1.37 1.37.x 1.37.*! ~1.37.1 >=1.30 >1.9 >1.37.0 <1.38 <1.37.1 <=1.37.x", want: newest},
		{selectors: "1.37.0 v1.37.0!", want: "1.37.0"},
		{selectors: "1.36 1.36.x ~1.36.0 <1.37 <1.37.0 <=1.36", want: "1.36.0"},
		{selectors: "1.34.2", want: "1.34.2"},
		{selectors: "1.3 1.33 1.33.9 1.38.x 2.37 >1.37 >=1.38 <1.34 <1.34.0 newest 1"},
		{selectors: "1.30 1.37 newest", emulated: "1.35", want: "1.35.0"},
		{selectors: "1.35.2", emulated: "1.35", want: "1.35.2"},
		{selectors: "1.30", emulated: "1.37", want: newest},
	} {
		for selector := range strings.FieldsSeq(test.selectors) {
			got, err := servedRelease(selector, test.emulated)
			if test.want == "" {
				checkOutput(t, selector, fmt.Sprint(err), "1.34 to 1.37 instead, pass it in --emulated-version")
			} else if err != nil || got.String() != test.want {
				t.Errorf("%s with --emulated-version=%s: got %s and the error %v, want %s", selector, test.emulated, got, err, test.want)
			}
		}
	}
}

// The command has a subcommand, so its flags are read once more to look for that.
func TestSetupEnvtestPassesAFlagOnce(t *testing.T) {
	t.Parallel()
	const flag = "tls-cipher-suites=TLS_AES_128_GCM_SHA256"
	var stdout, stderr output
	args := []string{"setup-envtest", "--bin-dir=" + t.TempDir(), "--server-flag=" + flag}
	if code := Execute(t.Context(), args, &stdout, &stderr); code != 0 {
		t.Fatalf("exit code is %d: %s", code, stderr.String())
	}
	script, err := os.ReadFile(filepath.Join(strings.TrimSpace(stdout.String()), "kube-apiserver"))
	require.NoError(t, err)
	if got := strings.Count(string(script), flag); got != 1 {
		t.Errorf("the script has the flag %d times, want once:\n%s", got, script)
	}
}

func TestCommandVersion(t *testing.T) {
	t.Setenv(standin.VersionVariable, "1.36")
	for args, want := range map[string]string{
		"make test":                                "1.36",
		"make test ENVTEST_K8S_VERSION=1.35":       "1.35",
		"make test ENVTEST_K8S_VERSION=$(VERSION)": "1.36",
	} {
		if got := commandVersion(strings.Fields(args)); got != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}
