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

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const gettingStarted = "docs/tutorials/getting-started.md"

// makeRun is the command that starts the server in the tutorial. The test runs the binary directly, to use a free port.
const makeRun = "make run"

// pageDataDir is the data directory that the pages use, relative to the working directory.
const pageDataDir = ".pinnace"

// TestGettingStarted follows the tutorial and checks that it removes the files it creates.
func TestGettingStarted(t *testing.T) {
	t.Parallel()
	requireTools(t, "bash", "kubectl", "make", "openssl")
	root := filepath.Join("..", "..", "..")
	text, err := os.ReadFile(filepath.Join(root, gettingStarted))
	if err != nil {
		t.Fatal(err)
	}
	steps, err := parseConsole(string(text))
	if err != nil {
		t.Fatal(err)
	}
	if len(steps) < 2 || steps[0].command != makeRun {
		t.Fatalf("the page must begin with %q and have further commands: %+v", makeRun, steps)
	}
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "artifacts", "examples"), os.DirFS(filepath.Join(root, "artifacts", "examples"))); err != nil {
		t.Fatal(err)
	}
	checkStep(t, gettingStarted, steps[0], makeRunOutput(t, root, dir, steps[0].output))
	outputs := runSession(t, dir, steps[1:])
	for i, step := range steps[1:] {
		checkStep(t, gettingStarted, step, outputs[i])
	}
	var left []string
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		left = append(left, entry.Name())
	}
	if diff := cmp.Diff([]string{pageDataDir, "artifacts"}, left); diff != "" {
		t.Errorf("the page does not remove its files (-want +got):\n%s", diff)
	}
}

// makeRunOutput starts the server in dir for the duration of the test. It returns what makeRun would print: make's
// echo of its commands, followed by the server's startup message.
func makeRunOutput(t *testing.T, root, dir, want string) string {
	t.Helper()
	dryRun := exec.CommandContext(t.Context(), "make", "--no-print-directory", "--dry-run", "-C", root, "run")
	dryRun.Env = environWithout("MAKEFLAGS", "MAKELEVEL", "MAKEOVERRIDES", "DATA_DIR", "RUN_FLAGS", "LDFLAGS", "TAGS")
	var problems bytes.Buffer
	dryRun.Stderr = &problems
	echo, err := dryRun.Output()
	if err != nil {
		t.Fatalf("%s: %v: %s", dryRun, err, &problems)
	}

	stdout, err := os.CreateTemp(t.TempDir(), "stdout")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = stdout.Close() }()
	var stderr bytes.Buffer
	command := exec.Command(ts.Binary(t), "standalone", "--data-dir="+pageDataDir, "--secure-port=0")
	command.Dir, command.Stdout, command.Stderr = dir, stdout, &stderr
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- command.Wait() }()
	t.Cleanup(func() {
		_ = command.Process.Signal(syscall.SIGTERM)
		select {
		case err := <-exited:
			if err != nil {
				t.Errorf("the server exited with %v: %s", err, &stderr)
			}
		case <-time.After(30 * time.Second):
			_ = command.Process.Kill()
			t.Error("the server did not exit within 30 s")
		}
	})

	// The server prints its whole startup message once it is ready.
	lines := strings.Count(want, "\n")
	for deadline := time.Now().Add(60 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		printed, err := os.ReadFile(stdout.Name())
		if err != nil {
			t.Fatal(err)
		}
		got := string(echo) + string(printed)
		if strings.Count(got, "\n") >= lines {
			return got
		}
		if time.Now().After(deadline) {
			t.Fatalf("the server did not print as many lines as the page shows within 60 s (-want +got):\n%s", cmp.Diff(normalize(want), normalize(got)))
		}
	}
}
