// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// page is a documentation page whose commands run in an empty directory. The test starts the server with envtest instead of
// running the page's own start command.
type page struct {
	// path is relative to the root of the module.
	path string
	// from and until are second-level headings. They select one example of a page that starts several servers. Both may be empty.
	from, until string
	// tools are the programs that the page's commands need besides bash and kubectl.
	tools []string
	// The programs field names a directory to add to PATH.
	programs string
	usesCLI  bool
	edit     func(string) string
	// The "before" hook is called with the working directory before the server starts. The "after" hook is called once the server is
	// ready. Both may be nil.
	before func(dir string)
	after  func(*rest.Config)
}

func (p page) run(t *testing.T) string {
	t.Helper()
	ts.SkipIfExternal(t, "the page is about Pinnace")
	require.Programs(t, append([]string{"bash", "kubectl"}, p.tools...)...)
	const (
		start   = "pinnace standalone "
		dataDir = "--data-dir=.pinnace"
	)
	text, err := os.ReadFile(filepath.Join("..", "..", "..", p.path))
	require.NoError(t, err)
	if p.edit != nil {
		text = []byte(p.edit(string(text)))
	}
	steps, err := parseConsole(string(text))
	require.NoError(t, err)
	if p.from != "" {
		first := headingLine(t, string(text), p.from)
		steps = slices.DeleteFunc(steps, func(step consoleStep) bool { return step.line < first })
	}
	if p.until != "" {
		last := headingLine(t, string(text), p.until)
		steps = slices.DeleteFunc(steps, func(step consoleStep) bool { return step.line > last })
	}
	serving := slices.IndexFunc(steps, func(step consoleStep) bool { return strings.HasPrefix(step.command, start+dataDir) })
	if serving < 0 {
		t.Fatalf("%s doesn't start a server", p.path)
	}
	dir := t.TempDir()
	setup := "PATH=$PATH:" + p.programs
	if p.usesCLI {
		setup += "; " + cliSetup(t)
	}
	session := func(steps []consoleStep) {
		steps = append([]consoleStep{{command: setup}}, steps...)
		for i, output := range runSession(t, dir, steps) {
			checkStep(t, p.path, steps[i], output)
		}
	}
	session(steps[:serving])
	if p.before != nil {
		p.before(dir)
	}
	var args []string
	for arg := range strings.FieldsSeq(strings.TrimPrefix(steps[serving].command, start+dataDir)) {
		flag, value, hasValue := strings.Cut(arg, "=")
		if !hasValue {
			args = append(args, flag)
			continue
		}
		if _, err := os.Stat(filepath.Join(dir, value)); err == nil {
			value = filepath.Join(dir, value) // use an absolute path, because the server does not run in dir
		}
		args = append(args, flag+"="+value)
	}
	config := ts.StartEnvironment(t, &envtest.Environment{DataDir: filepath.Join(dir, ".pinnace"), Args: args})
	if p.after != nil {
		p.after(config)
	}
	session(steps[serving+1:])
	return dir
}

func headingLine(t *testing.T, text, heading string) int {
	t.Helper()
	index := slices.Index(strings.Split(text, "\n"), "## "+heading)
	if index < 0 {
		t.Fatalf("the page has no heading %q", heading)
	}
	return index + 1
}

// cliSetup returns shell commands that put the pinnace binary first in PATH, and keep its files below HOME.
func cliSetup(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.Symlink(ts.Binary(t), filepath.Join(dir, "pinnace")))
	return "PATH=" + dir + ":$PATH; export no_proxy='*'; unset XDG_CACHE_HOME XDG_DATA_HOME PINNACE_DATA_DIR"
}
