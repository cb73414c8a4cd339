// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestReadme(t *testing.T) {
	t.Parallel()
	runInCheckout(t, "README.md")
}

func TestAPIPage(t *testing.T) {
	t.Parallel()
	require.Kubectl(t, "kubectl", 32) // for --subresource=approval
	runInCheckout(t, "docs/reference/api.md")
}

// runInCheckout runs a page that expects "make run" in another terminal.
func runInCheckout(t *testing.T, page string) {
	t.Helper()
	ts.SkipIfExternal(t, "the page is about Pinnace")
	require.Programs(t, "bash", "kubectl", "openssl")
	root := filepath.Join("..", "..", "..")
	text, err := os.ReadFile(filepath.Join(root, page))
	require.NoError(t, err)
	steps, err := parseConsole(string(text))
	if err != nil || len(steps) == 0 {
		t.Fatalf("%s has no example to run: %v", page, err)
	}
	if !strings.Contains(string(text), makeRun) {
		t.Fatalf("%s does not start the server with %q", page, makeRun)
	}
	dir := t.TempDir()
	examples := filepath.Join("artifacts", "examples")
	require.NoError(t, os.CopyFS(filepath.Join(dir, examples), os.DirFS(filepath.Join(root, examples))))
	require.NoError(t, os.Mkdir(filepath.Join(dir, "bin"), 0o700))
	require.NoError(t, os.Symlink(ts.Binary(t), filepath.Join(dir, "bin", "pinnace")))
	startAsMakeRun(t, root, filepath.Join(dir, pageDataDir))
	steps = append([]consoleStep{{command: "export no_proxy='*'; unset XDG_CACHE_HOME XDG_DATA_HOME PINNACE_DATA_DIR"}}, steps...)
	for i, output := range runSession(t, dir, steps) {
		checkStep(t, page, steps[i], output)
	}
}
