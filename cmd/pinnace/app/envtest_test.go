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

func TestVersionSelectors(t *testing.T) {
	t.Parallel()
	for want, selectors := range map[bool]string{
		true:  "latest 1.37 1.37.x 1.37.*! v1.37.2 ~1.37.1 >=1.37 >1.9 <1.38 <=1.37.x",
		false: "1.3 1.36 1.37.0 1.38.x ~1.36.0 ~1.37.3 >1.37 <1.37 <=1.37.1",
	} {
		for selector := range strings.FieldsSeq(selectors) {
			if got, err := standin.MatchesVersion(selector, "v1.37.2"); got != want || err != nil {
				t.Errorf("%s: got %t and error %v, want %t", selector, got, err, want)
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

func TestEnvtestWarnsAboutAnotherVersion(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ variable, args, serverFlags, want string }{
		{args: "make test"},
		{args: "make test ENVTEST_K8S_VERSION=1.37"},
		{args: "make test ENVTEST_K8S_VERSION=1.35", want: `^warning: Kubernetes 1.35 was requested, .* v1.37.*--emulated-version`},
		{args: "make test", variable: "1.30.x", want: `^warning: Kubernetes 1.30.x was requested`},
		{args: "make test ENVTEST_K8S_VERSION=1.37", variable: "1.30"},
		{args: "make test", variable: "1.35.2", serverFlags: "--emulated-version=1.35"},
		{args: "make test", variable: "1.37", serverFlags: "--emulated-version=1.35", want: `the API of 1.35`},
		{args: "make test", variable: "$(VERSION)"},
		{args: "make test", variable: "1.37.0"},
		{args: "make test", serverFlags: "--emulated-version=1.35"},
	} {
		got := makefileVersionWarning(newEnvtest(Options{}), test.variable, strings.Fields(test.args), strings.Fields(test.serverFlags))
		checkOutput(t, fmt.Sprint(test), got, test.want)
	}
}
