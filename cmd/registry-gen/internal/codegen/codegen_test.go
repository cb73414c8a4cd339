// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/scaffold"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// newModule extracts the named archive from testdata. The result is a Go module that depends on this checkout. The archive's go.mod,
// if any, holds additional lines.
func newModule(t *testing.T, name string) string {
	t.Helper()
	require.FullRun(t)
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	// Subprocesses compile these sources. Listing them adds their sizes and times to the key of cached test results.
	for _, sources := range []string{"cmd", "internal", "pkg"} {
		require.NoError(t, filepath.WalkDir(filepath.Join(root, sources), func(_ string, _ os.DirEntry, err error) error { return err }))
	}
	files, err := (&scaffold.Project{Module: "example.com/toys", Pinnace: root}).Files()
	require.NoError(t, err)
	archive, err := txtar.ParseFile(filepath.Join("testdata", name+".txtar"))
	require.NoError(t, err)
	if i := slices.IndexFunc(archive.Files, func(f txtar.File) bool { return f.Name == "go.mod" }); i >= 0 {
		files["go.mod"] = append(files["go.mod"], archive.Files[i].Data...)
		archive.Files = slices.Delete(archive.Files, i, i+1)
	}
	archive.Files = append(archive.Files, txtar.File{Name: "go.mod", Data: files["go.mod"]}, txtar.File{Name: "go.sum", Data: files["go.sum"]})
	tree, err := txtar.FS(archive)
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, tree))
	return dir
}

func goCommand(t *testing.T, dir string, args ...string) (string, error) {
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// generate runs registry-gen in a subprocess, because the race detector makes loading types ten times slower.
func generate(t *testing.T, dir string, flags ...string) (string, error) {
	return goCommand(t, dir, slices.Concat([]string{"run", "github.com/pinnace-io/pinnace/cmd/registry-gen", "--all"}, flags, []string{"./pkg/apis/..."})...)
}

func TestGeneratedCodeWorks(t *testing.T) {
	dir := newModule(t, "valid")
	if out, err := generate(t, dir); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	// This also compiles the packages that have no tests.
	if out, err := goCommand(t, dir, "test", "-vet=off", "./..."); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for file, want := range map[string]string{
		"generated/applyconfiguration/toys/v1/robotspec.go":    "PodTemplateSpecApplyConfiguration",
		"generated/clientset/versioned/typed/toys/v1/mouse.go": `"mice"`,
		"registry/toys/robot/storage/zz_generated.storage.go":  `MakePathOrDie("spec", "count")`,
		"apis/toys/zz_generated.install.go":                    `{Name: "v1beta1", Unserved: true}`,
		"apis/toys/zz_generated.roundtrip_test.go":             "roundTripFuncs()...",
	} {
		text, err := os.ReadFile(filepath.Join(dir, "pkg", file))
		if err != nil || !strings.Contains(string(text), want) || !strings.HasPrefix(string(text), "// Code generated") {
			t.Errorf("%s: want %s and no license header, got %v\n%s", file, want, err, text)
		}
	}
}

func TestProblemsHavePositions(t *testing.T) {
	for _, name := range []string{"fields", "generators", "definitions", "markers"} {
		t.Run(name, func(t *testing.T) {
			dir := newModule(t, name)
			want, err := os.ReadFile(filepath.Join(dir, "want"))
			require.NoError(t, err)
			out, err := generate(t, dir)
			if err == nil {
				t.Error("registry-gen succeeded, want an error")
			}
			var problems strings.Builder
			for line := range strings.Lines(out) {
				if strings.HasPrefix(line, "pkg/") {
					problems.WriteString(line)
				}
			}
			if diff := cmp.Diff(string(want), problems.String()); diff != "" {
				t.Errorf("-want +got:\n%s\noutput:\n%s", diff, out)
			}
			for _, pattern := range []string{"pkg/[^ar]*", "pkg/registry/zz_*", "pkg/apis/toys/*/zz_*"} {
				if written, _ := filepath.Glob(filepath.Join(dir, pattern)); len(written) > 0 {
					t.Errorf("the failed run left %v", written)
				}
			}
		})
	}
}

func TestLossyConversionFailsWithoutStrict(t *testing.T) {
	out, err := generate(t, newModule(t, "lossy"), "--strict=false")
	if err == nil || !strings.Contains(out, "conversion between v1 and v2 drops color") || strings.Contains(out, "warning:") {
		t.Errorf("got %v, want an error about the dropped field:\n%s", err, out)
	}
}
