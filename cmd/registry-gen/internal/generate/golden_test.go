// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package generate_test

import (
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/render"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var update = flag.Bool("update", false, "rewrite the golden files below testdata")

const (
	module = "github.com/pinnace-io/pinnace"
	// packageDir is this package's directory in the module. root is the module root, relative to this package.
	packageDir = "cmd/registry-gen/internal/generate"
	root       = "../../../.."
)

func renderer() render.Renderer {
	return render.Renderer{
		Header:  "// SPDX-FileCopyrightText: 2026 The Pinnace Authors\n// SPDX-License-Identifier: Apache-2.0",
		Module:  module,
		Support: module + "/pkg",
	}
}

func input(t *testing.T, base string) generate.Input {
	t.Helper()
	entries, err := os.ReadDir(filepath.Join(root, base, "apis"))
	require.NoError(t, err)
	in := generate.Input{Tree: source.NewTree(os.DirFS(root), module), Renderer: renderer(), Types: loadTestTypes}
	for _, entry := range entries {
		in.Dirs = append(in.Dirs, path.Join(base, "apis", entry.Name()))
	}
	return in
}

func TestGolden(t *testing.T) {
	t.Parallel()
	for name, base := range map[string]string{
		"required markers only":          "minimal",
		"all markers and endpoint types": "full",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := path.Join(packageDir, "testdata", base)
			output, err := generate.Run(input(t, dir))
			require.NoError(t, err)
			if len(output.Orphans) > 0 {
				t.Errorf("got orphaned files %v, want none", output.Orphans)
			}
			if *update {
				rewrite(t, output)
			}
			if diff := cmp.Diff(generated(t, dir), texts(output)); diff != "" {
				t.Errorf("golden files differ, -current +generated; rewrite them with -update\n%s", diff)
			}
		})
	}
}

func TestUpToDate(t *testing.T) {
	require.FullRun(t)
	t.Parallel()
	output, err := generate.Run(input(t, "pkg"))
	require.NoError(t, err)
	if len(output.Orphans) > 0 {
		t.Errorf("%v are no longer generated; run: make update", output.Orphans)
	}
	for file, want := range texts(output) {
		got, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Errorf("%v; run: make update", err)
			continue
		}
		if diff := cmp.Diff(string(got), want); diff != "" {
			t.Errorf("%s is stale, -current +generated; run: make update\n%s", file, diff)
		}
	}
}

// The generated code compiles, including its interface assertions. hack/verify-vet.sh also runs go vet on it.
func TestGoldenCompiles(t *testing.T) {
	require.FullRun(t)
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), "go", "build", "./testdata/minimal/...", "./testdata/full/...").CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// The package's test files add a View to Handlers, and check that the generated provider then fails.
func TestGoldenRefusesAnUnwiredView(t *testing.T) {
	require.FullRun(t)
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), "go", "test", "./testdata/full/registry/storage/box").CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func rewrite(t *testing.T, output *generate.Output) {
	t.Helper()
	for file, content := range output.Files {
		target := filepath.Join(root, file)
		require.NoError(t, os.MkdirAll(filepath.Dir(target), 0o755))
		require.NoError(t, os.WriteFile(target, content, 0o644))
	}
}

func generated(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(root), dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasPrefix(entry.Name(), source.GeneratedPrefix) {
			return err
		}
		content, err := os.ReadFile(filepath.Join(root, file))
		files[file] = string(content)
		return err
	})
	require.NoError(t, err)
	return files
}

func texts(output *generate.Output) map[string]string {
	files := map[string]string{}
	for file, content := range output.Files {
		files[file] = string(content)
	}
	return files
}
