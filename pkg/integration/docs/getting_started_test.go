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

	ts "github.com/pinnace-io/pinnace/internal/testserver"
)

// makeRun is the command of README.md that starts the server. The test starts the program itself, to choose the port.
const makeRun = "make run"

// readmeDataDir is where makeRun keeps its data, relative to the folder that it runs in.
const readmeDataDir = ".pinnace"

// TestReadme does what README.md says, and gets what README.md shows.
func TestReadme(t *testing.T) {
	t.Parallel()
	for _, tool := range []string{"bash", "kubectl", "make", "openssl"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("README.md isn't tested, for want of %s: %v", tool, err)
		}
	}
	root := filepath.Join("..", "..", "..")
	text, err := os.ReadFile(filepath.Join(root, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	steps, err := parseConsole(string(text))
	if err != nil {
		t.Fatal(err)
	}
	if len(steps) < 2 || steps[0].command != makeRun {
		t.Fatalf("README.md doesn't begin with %q and go on from there: %+v", makeRun, steps)
	}
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "artifacts", "examples"), os.DirFS(filepath.Join(root, "artifacts", "examples"))); err != nil {
		t.Fatal(err)
	}
	checkStep(t, "README.md", steps[0], makeRunOutput(t, root, dir, steps[0].output))
	outputs := runSession(t, dir, steps[1:])
	for i, step := range steps[1:] {
		checkStep(t, "README.md", step, outputs[i])
	}
	var left []string
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		left = append(left, entry.Name())
	}
	if diff := cmp.Diff([]string{readmeDataDir, "artifacts"}, left); diff != "" {
		t.Errorf("README.md doesn't tidy up its files (-want +got):\n%s", diff)
	}
}

// makeRunOutput starts the server that makeRun would start in dir, on a free port, and returns what makeRun would have
// printed by then: make's echo of its commands, then what the program prints. The server ends with the test.
func makeRunOutput(t *testing.T, root, dir, want string) string {
	t.Helper()
	dryRun := exec.CommandContext(t.Context(), "make", "--no-print-directory", "--dry-run", "-C", root, "run")
	dryRun.Env = environWithout("MAKEFLAGS", "MAKELEVEL", "MAKEOVERRIDES", "DATA_DIR", "RUN_FLAGS", "LDFLAGS")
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
	command := exec.Command(ts.Binary(t), "standalone", "--data-dir="+readmeDataDir, "--secure-port=0")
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
				t.Errorf("the server ended with %v: %s", err, &stderr)
			}
		case <-time.After(30 * time.Second):
			_ = command.Process.Kill()
			t.Error("the server did not end within 30 s")
		}
	})

	// The program prints all that it prints at once, when it is ready.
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
			t.Fatalf("the server did not print as many lines as README.md shows within 60 s (-want +got):\n%s", cmp.Diff(normalize(want), normalize(got)))
		}
	}
}
