// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const gettingStarted = "docs/tutorials/getting-started.md"

// makeRun is the command that starts the server in the tutorial. The test runs the binary directly, to use a free port.
const makeRun = "make run"

const pageDataDir = ".pinnace"

func TestGettingStarted(t *testing.T) {
	t.Parallel()
	require.Programs(t, "bash", "kubectl", "make", "openssl")
	root := filepath.Join("..", "..", "..")
	text, err := os.ReadFile(filepath.Join(root, gettingStarted))
	require.NoError(t, err)
	steps, err := parseConsole(string(text))
	require.NoError(t, err)
	if len(steps) < 2 || steps[0].command != makeRun {
		t.Fatalf("the page must begin with %q and have further commands: %+v", makeRun, steps)
	}
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(dir, "artifacts", "examples"), os.DirFS(filepath.Join(root, "artifacts", "examples"))))
	checkStep(t, gettingStarted, steps[0], makeRunOutput(t, root, dir, steps[0].output))
	outputs := runSession(t, dir, steps[1:])
	for i, step := range steps[1:] {
		checkStep(t, gettingStarted, step, outputs[i])
	}
	var left []string
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, entry := range entries {
		left = append(left, entry.Name())
	}
	if diff := cmp.Diff([]string{pageDataDir, "artifacts"}, left); diff != "" {
		t.Errorf("the page does not remove its files (-want +got):\n%s", diff)
	}
}

// makeRunCommand returns the command line with which "make run" starts the server.
func makeRunCommand(t *testing.T, root string) string {
	t.Helper()
	dryRun := exec.CommandContext(t.Context(), "make", "--no-print-directory", "--dry-run", "--assume-old=build", "-C", root, "run")
	dryRun.Env = environWithout("MAKEFLAGS", "MAKELEVEL", "MAKEOVERRIDES", "DATA_DIR", "RUN_FLAGS", "LDFLAGS", "TAGS")
	var problems bytes.Buffer
	dryRun.Stderr = &problems
	line, err := dryRun.Output()
	if err != nil {
		t.Fatalf("%s: %v: %s", dryRun, err, &problems)
	}
	return string(line)
}

// startAsMakeRun starts the binary with the flags of "make run", except for its port and data directory.
func startAsMakeRun(t *testing.T, root, dataDir string) *ts.Process {
	t.Helper()
	require.Programs(t, "make")
	flags := strings.Fields(strings.TrimPrefix(makeRunCommand(t, root), "bin/pinnace standalone"))
	server := ts.StartProcess(t, dataDir, append(flags, "--data-dir="+dataDir)...)
	t.Cleanup(func() { require.NoError(t, server.Stop(t, syscall.SIGTERM)) })
	return server
}

// makeRunOutput starts the server in dir for the duration of the test. It returns the output that "make run" would print after the
// build: the command that make echoes, followed by the server's startup message.
func makeRunOutput(t *testing.T, root, dir, want string) string {
	t.Helper()
	echo := makeRunCommand(t, root)
	stdout, err := os.CreateTemp(t.TempDir(), "stdout")
	require.NoError(t, err)
	defer func() { _ = stdout.Close() }()
	var stderr bytes.Buffer
	command := exec.Command(ts.Binary(t), append(strings.Fields(echo)[1:], "--secure-port=0")...)
	command.Dir, command.Stdout, command.Stderr = dir, stdout, &stderr
	require.NoError(t, command.Start())
	exited := make(chan error, 1)
	go func() { exited <- command.Wait() }()
	t.Cleanup(func() {
		_ = command.Process.Signal(syscall.SIGTERM)
		select {
		case err := <-exited:
			if err != nil {
				t.Errorf("the server exited with %v: %s", err, &stderr)
			}
		case <-time.After(ts.Timeout):
			_ = command.Process.Kill()
			t.Error("the server did not exit")
		}
	})

	// The server prints its whole startup message once it is ready.
	var got string
	require.Poll(t, func() string {
		printed, err := os.ReadFile(stdout.Name())
		require.NoError(t, err)
		if got = echo + string(printed); strings.Count(got, "\n") >= strings.Count(want, "\n") {
			return ""
		}
		return "the server printed fewer lines than the page shows (-want +got):\n" + cmp.Diff(normalize(want), normalize(got))
	})
	return got
}
