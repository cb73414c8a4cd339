// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// ciResult is the outcome of one call of .ci/run.
type ciResult struct {
	// makeCalls has the arguments of each call of make.
	makeCalls []string
	output    string
	exitCode  int
}

// runCI runs a copy of .ci/run whose programs do no work. make is killed if its last argument is failing.
func runCI(t *testing.T, failing string, args ...string) ciResult {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("not applicable: .ci/run needs Linux")
	}
	dir := t.TempDir()
	scripts, err := fs.Sub(repository(), ".ci")
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(filepath.Join(dir, ".ci"), scripts))
	// The shell writes the stubs, because a program that this process has written can fail to start with ETXTBSY.
	const stubs = `
		mkdir stubs
		echo 'echo "$*" >>calls; test "${*: -1}" != "$FAILING" || kill -KILL $$' >stubs/make
		echo 'echo false' >stubs/git
		echo 'exit 0' | tee stubs/actionlint >.ci/install
		chmod +x stubs/* .ci/install
		touch calls
		PATH=$PWD/stubs:$PATH exec bash .ci/run "$@"`
	command := exec.CommandContext(t.Context(), "bash", append([]string{"-ec", stubs, "bash"}, args...)...)
	command.Dir = dir
	command.Env = append(command.Environ(), "FAILING="+failing)
	output, err := command.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		require.NoError(t, err)
	}
	calls, err := os.ReadFile(filepath.Join(dir, "calls"))
	require.NoError(t, err)
	return ciResult{
		makeCalls: strings.FieldsFunc(string(calls), func(r rune) bool { return r == '\n' }),
		output:    string(output),
		exitCode:  command.ProcessState.ExitCode(),
	}
}

func (r ciResult) want(t *testing.T, exitCode int, patterns ...string) {
	t.Helper()
	if r.exitCode != exitCode {
		t.Errorf("exit code = %d, want %d:\n%s", r.exitCode, exitCode, r.output)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(r.output) {
			t.Errorf("the output does not match %s:\n%s", pattern, r.output)
		}
	}
}

func TestGateFailsIfAnyStepFails(t *testing.T) {
	t.Parallel()
	passed := runCI(t, "")
	passed.want(t, 0, `^=== ok: make test, in \d+ s and \d+ s of CPU time`, `^=== Summary, after \d+ s and \d+ s of CPU time`)
	// The second of these steps runs in the background.
	for _, failing := range []string{"test", "verify-lint"} {
		failed := runCI(t, failing)
		failed.want(t, 1, `^=== FAILED: make `+failing+`,`, `^=== The last lines of make `+failing+`$`)
		if diff := cmp.Diff(slices.Sorted(slices.Values(passed.makeCalls)), slices.Sorted(slices.Values(failed.makeCalls))); diff != "" {
			t.Errorf("steps after %q has failed (-want +got):\n%s", failing, diff)
		}
	}
}

func TestFullRunRunsTheNamedParts(t *testing.T) {
	t.Parallel()
	result := runCI(t, "test-certlint", "full", "certlint", "vet", "robustness")
	result.want(t, 1, `To resume from here: .ci/run full certlint robustness$`, `To repeat the failed parts: .ci/run full certlint$`)
	if diff := cmp.Diff([]string{"test-certlint", "verify-vet", "robustness"}, result.makeCalls); diff != "" {
		t.Errorf("calls of make (-want +got):\n%s", diff)
	}
}

func TestCIRunRefusesUnknownArguments(t *testing.T) {
	t.Parallel()
	for message, args := range map[string][]string{
		`unknown part "rase"`:           {"full", "vet", "rase"},
		`unknown part ""`:               {"full", ""},
		`unknown arguments "race"`:      {"race"},
		`unknown arguments "parts vet"`: {"parts", "vet"},
	} {
		result := runCI(t, "", args...)
		result.want(t, 2, "^"+message)
		if len(result.makeCalls) > 0 {
			t.Errorf("%q ran make: %q", args, result.makeCalls)
		}
	}
}
