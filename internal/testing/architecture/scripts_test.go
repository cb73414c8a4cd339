// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// script returns the path of a file in hack. Reading it makes a change invalidate the cached test result.
func script(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("../../../hack", name))
	require.NoError(t, err)
	_, err = os.ReadFile(path)
	require.NoError(t, err)
	return path
}

func TestSkippedTestsAreReportedWithTheirCause(t *testing.T) {
	t.Parallel()
	var events strings.Builder
	for _, test := range []struct{ name, message, action string }{
		{"TestReadme", "not installed: kubectl", "skip"},
		{"TestSlow", "not applicable: too slow for -short", "skip"},
		{"TestHost", `run \"make kube-binaries\"`, "skip"},
		{"TestPage/a", "not installed: kubectl", "skip"},
		{"FuzzName/seed#0", "too long", "skip"},
		{"TestLogs", "a log line", "pass"},
	} {
		id := `"Package":"` + modulePath + `/docs","Test":"` + test.name + `"`
		events.WriteString(`{"Action":"output",` + id + `,"Output":"    a_test.go:7: ` + test.message + `\n"}` + "\n")
		events.WriteString(`{"Action":"` + test.action + `",` + id + "}\n")
	}
	awk := exec.CommandContext(t.Context(), "awk", "-f", script(t, "skipped-tests.awk"))
	awk.Stdin = strings.NewReader(events.String())
	got, err := awk.CombinedOutput()
	want := `  not installed: kubectl
    docs TestReadme
    docs TestPage/a
  run "make kube-binaries"
    docs TestHost
`
	if diff := cmp.Diff(want, string(got)); diff != "" || err != nil {
		t.Errorf("got the error %v, and the report (-want +got):\n%s", err, diff)
	}
}

func TestBuildShowsProgressAndErrors(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte("package main\n\nfunc main() { missing() }\n"), 0o600))
	build := exec.CommandContext(t.Context(), script(t, "go-build.sh"), "bin/demo", "main.go")
	build.Dir = dir
	build.Env = append(build.Environ(), "PROGRESS_SECONDS=0")
	got, err := build.CombinedOutput()
	for _, want := range []string{"demo: compiling package 1 of at most ", "undefined: missing"} {
		if err == nil || !strings.Contains(string(got), want) {
			t.Errorf("got the error %v, want a failure with %q:\n%s", err, want, got)
		}
	}
}

func TestMakeKeepsGoSettings(t *testing.T) {
	t.Parallel()
	readFiles(t, `^Makefile$`)
	for name, test := range map[string]struct{ file, variable, want string }{
		"none":                         {want: `-tags=grpcnotrace\b.* CGO_ENABLED=0`},
		"cgo in the file":              {file: "CGO_ENABLED=1", want: "CGO_ENABLED=1"},
		"the environment has priority": {file: "CGO_ENABLED=1", variable: "CGO_ENABLED=0", want: "CGO_ENABLED=0"},
		"BoringCrypto in the file":     {file: "GOEXPERIMENT=boringcrypto", want: "CGO_ENABLED=1"},
		"BoringCrypto in a list":       {variable: "GOEXPERIMENT=jsonv2,boringcrypto", want: "CGO_ENABLED=1"},
		"tags":                         {file: "GOFLAGS=-tags=netgo,osusergo", want: `-tags=grpcnotrace,netgo,osusergo\b`},
		"no trimpath":                  {variable: "GOFLAGS=-trimpath=false", want: "-trimpath .*-trimpath=false"},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "env")
			require.NoError(t, os.WriteFile(file, []byte(test.file+"\n"), 0o600))
			command := exec.CommandContext(t.Context(), "make", "-s", "-C", "../../..", "go-env")
			command.Env = append(strings.Fields(test.variable), "GOENV="+file, "GOTOOLCHAIN=local", "PATH="+os.Getenv("PATH"), "HOME="+t.TempDir())
			out, err := command.CombinedOutput()
			if got := strings.ReplaceAll(string(out), `\`, ""); err != nil || !regexp.MustCompile(test.want).MatchString(got) {
				t.Errorf("got %q and the error %v, want a match for %q", got, err, test.want)
			}
		})
	}
}

func TestImagePlatformAndContext(t *testing.T) {
	t.Parallel()
	realGo, err := exec.LookPath("go")
	require.NoError(t, err)
	image := script(t, "image.sh")
	root := filepath.Dir(filepath.Dir(image))
	programs := t.TempDir()
	for name, body := range map[string]string{
		"go": `case "$1 $2" in
			"build -v") while [ "$1" != -o ]; do shift; done; echo "$GOARCH" >"$2" ;;
			*) exec "` + realGo + `" "$@" ;;
			esac`,
		"docker": `for context; do :; done; echo "built $(cat "$context/pinnace" 2>/dev/null) in $context"`,
	} {
		require.WriteProgram(t, filepath.Join(programs, name), []byte("#!/bin/sh\n"+body+"\n"))
	}
	for platform, want := range map[string]string{
		"linux/x86_64":   "built amd64 in " + root + "/bin/",
		"linux/aarch64":  "built arm64 in " + root + "/bin/",
		"linux/arm64/v8": "built arm64 in " + root + "/bin/",
		"linux/armhf":    "built  in .",
	} {
		command := exec.CommandContext(t.Context(), image, "test")
		command.Env = append(command.Environ(), "PATH="+programs+":"+os.Getenv("PATH"), "DOCKER_DEFAULT_PLATFORM="+platform, "GO_IMAGE=")
		if got, err := command.CombinedOutput(); err != nil || !strings.Contains(string(got), want) {
			t.Errorf("%s: got the error %v, want %q:\n%s", platform, err, want, got)
		}
	}
}

// go test passes if its pattern selects no test.
func TestCompatibilityTargetSelectsTestsInEachPackage(t *testing.T) {
	t.Parallel()
	_, rest, found := strings.Cut(readFiles(t, `^Makefile$`)["Makefile"], "-run='^TestReleased' ")
	if !found {
		t.Fatal("the Makefile does not run the TestReleased tests")
	}
	tested := map[string]bool{}
	for file, text := range readFiles(t, `_test\.go$`) {
		if strings.Contains(text, "\nfunc TestReleased") {
			tested["./"+filepath.Dir(file)] = true
		}
	}
	packages, _, _ := strings.Cut(rest, "\n")
	for dir := range strings.FieldsSeq(packages) {
		if !tested[dir] {
			t.Errorf("%s has no TestReleased test", dir)
		}
	}
}
