// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const addingAResource = "docs/development/adding-a-resource.md"

// The guide promises that a new resource needs at most maxLines hand-written lines.
const maxLines = 60

// file matches a source file in the guide: its path in backquotes, followed by a Go block.
var file = regexp.MustCompile("(?m)^`([^`]+\\.go)`\n```go\n((?s:.*?))^```$")

func TestAddingAResource(t *testing.T) {
	t.Parallel()
	require.Extended(t)
	ts.SkipIfExternal(t, "the test builds a server")
	require.Programs(t, "bash", "kubectl", "make")
	root := filepath.Join("..", "..", "..")
	page, err := os.ReadFile(filepath.Join(root, addingAResource))
	require.NoError(t, err)
	dir := copyModule(t, root)
	lines := 0
	for _, match := range file.FindAllStringSubmatch(string(page), -1) {
		path := filepath.Join(dir, match[1])
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(match[2]), 0o600))
		lines += handWritten(match[2])
	}
	if lines == 0 || lines >= maxLines {
		t.Errorf("the page has %d hand-written lines, want fewer than %d", lines, maxLines)
	}

	steps, err := parseConsole(string(page))
	require.NoError(t, err)
	last := len(steps) - 1
	if len(steps) < 4 || !strings.HasPrefix(steps[0].command, "make ") || !strings.HasPrefix(steps[last-1].command, "rm ") {
		t.Fatalf("the page must generate the resource, use it, remove it and generate again: %+v", steps)
	}
	generate(t, dir, steps[0])
	inModule(t, dir, "go build -ldflags='-s -w' -o pinnace ./cmd/pinnace")

	data := t.TempDir()
	p := ts.StartBinary(t, filepath.Join(dir, "pinnace"), data)
	ts.MustSend(t, ts.Request{Config: p.Config, Method: "GET", Path: "/apis/scheduling.k8s.io/v1"})
	session := append([]consoleStep{{command: "export KUBECONFIG=" + filepath.Join(data, "admin.kubeconfig")}}, steps[1:last-1]...)
	outputs := runSession(t, t.TempDir(), session)
	for i, step := range session {
		checkStep(t, addingAResource, step, outputs[i])
	}

	inModule(t, dir, steps[last-1].command)
	generate(t, dir, steps[last])
	original, err := filepath.Abs(filepath.Join(root, "pkg"))
	require.NoError(t, err)
	inModule(t, dir, "diff -r '"+original+"' pkg") // removing the new resource must restore the original pkg directory
}

func generate(t *testing.T, dir string, step consoleStep) {
	t.Helper()
	if diff := cmp.Diff(sortedLines(step.output), sortedLines(inModule(t, dir, step.command))); diff != "" {
		t.Errorf("%s:%d: %s (-want +got):\n%s", addingAResource, step.line, step.command, diff)
	}
}

// handWritten counts lines, excluding blank ones and the license header.
func handWritten(text string) int {
	count := 0
	for line := range strings.Lines(text) {
		if strings.TrimSpace(line) != "" && !strings.HasPrefix(line, "// SPDX-") {
			count++
		}
	}
	return count
}

// sortedLines sorts the lines of text, because stdout and stderr can interleave.
func sortedLines(text string) []string {
	var lines []string
	for line := range strings.Lines(text) {
		lines = append(lines, strings.TrimSpace(line))
	}
	slices.Sort(lines)
	return lines
}

func copyModule(t *testing.T, root string) string {
	t.Helper()
	dir := t.TempDir()
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		relative, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		switch {
		case entry.IsDir() && relative != "." && (strings.HasPrefix(entry.Name(), ".") || entry.Name() == "bin"):
			return filepath.SkipDir
		case entry.IsDir():
			return os.MkdirAll(filepath.Join(dir, relative), 0o755)
		case !entry.Type().IsRegular() || entry.Name() == ".git": // in a linked worktree, .git is a file
			return nil
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, relative), data, info.Mode().Perm())
	})
	require.NoError(t, err)
	return dir
}

// inModule runs a command that must succeed in dir and returns its output.
func inModule(t *testing.T, dir, command string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, "bash", "-c", command)
	c.Dir = dir
	c.Env = environWithout("MAKEFLAGS", "MAKELEVEL", "MAKEOVERRIDES")
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", command, err, out)
	}
	return string(out)
}
