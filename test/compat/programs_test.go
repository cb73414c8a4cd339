// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/go/packages"

	"github.com/pinnace-io/pinnace/internal/testing/lastrelease"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const module = "github.com/pinnace-io/pinnace"

func TestReleasedPrograms(t *testing.T) {
	t.Parallel()
	require.Long(t)
	require.Programs(t, "tar")
	release := lastrelease.Open(t)
	w := workspace{dir: t.TempDir(), checkout: release.Checkout}
	w.addExamples(t, release)
	w.addScaffold(t, release)
	w.addDocumentedPrograms(t, release)
	release.Expect(t, lastrelease.GoPrograms, w.typeCheck(t))
}

func TestTypeCheck(t *testing.T) {
	t.Parallel()
	checkout := workspace{dir: t.TempDir()}
	checkout.write(t, "go.mod", "module "+module)
	checkout.write(t, "client/go.mod", "module "+module+"/client")
	checkout.write(t, "pkg/app/app.go", "package app\nfunc Kept() {}\nfunc Changed(int) {}")
	w := workspace{dir: t.TempDir(), checkout: checkout.dir}
	w.write(t, "examples/a/go.mod", "module example.com/a")
	w.write(t, "examples/a/a.go", `package a; import "`+module+`/pkg/app"; func _() { app.Kept(); app.Removed() }`)
	w.write(t, "examples/a/a_test.go", `package a; import "`+module+`/pkg/app"; func _() { app.Changed(1, 2) }`)
	want := lastrelease.Breaks{
		"go undefined: app.Removed":                    "examples/a/a.go:1",
		"go too many arguments in call to app.Changed": "examples/a/a_test.go:1",
	}
	if diff := cmp.Diff(want, w.typeCheck(t)); diff != "" {
		t.Errorf("breaks (-want +got):\n%s", diff)
	}
}

// workspace has users' modules, each two levels below dir.
type workspace struct{ dir, checkout string }

func (w workspace) write(t *testing.T, file, content string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Join(w.dir, path.Dir(file)), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(w.dir, file), []byte(content), 0o644))
}

func (w workspace) environment() []string {
	return append(os.Environ(), "GOWORK="+filepath.Join(w.dir, "go.work"))
}

func (w workspace) runGo(t *testing.T, args ...string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "go", args...)
	command.Dir, command.Env = w.dir, w.environment()
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
}

func (w workspace) addExamples(t *testing.T, release lastrelease.Release) {
	t.Helper()
	examples, err := fs.Sub(release.Files, "examples")
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(filepath.Join(w.dir, "examples"), examples))
}

func (w workspace) addScaffold(t *testing.T, release lastrelease.Release) {
	t.Helper()
	archive, err := os.Open(filepath.Join("testdata", "scaffold-"+release.Commit[:8]+".tgz"))
	if err != nil {
		t.Fatalf(`%v; run "make update-compat"`, err)
	}
	defer archive.Close()
	dir := filepath.Join(w.dir, "scaffold")
	require.NoError(t, os.Mkdir(dir, 0o755))
	extract := exec.CommandContext(t.Context(), "tar", "-xzf", "-", "-C", dir)
	extract.Stdin, extract.Stderr = archive, os.Stderr
	require.NoError(t, extract.Run())
	// The tutorial has the reader add this field, which its strategy uses.
	const (
		types = "scaffold/toys/pkg/apis/toys/v1alpha1/types.go"
		spec  = "type RobotSpec struct {"
	)
	text, err := os.ReadFile(filepath.Join(w.dir, types))
	require.NoError(t, err)
	w.write(t, types, strings.Replace(string(text), spec, spec+" Model string", 1))
}

// addDocumentedPrograms adds the code blocks that are whole files, and the examples of the packages that are meant for import.
func (w workspace) addDocumentedPrograms(t *testing.T, release lastrelease.Release) {
	t.Helper()
	const dir = "documented/programs"
	// This module requires controller-runtime and Gomega, as the programs do.
	for file, text := range release.Read(t, regexp.MustCompile(`^test/envtest/go\.(mod|sum)$`).MatchString) {
		w.write(t, path.Join(dir, path.Base(file)), text)
	}
	packageClause := regexp.MustCompile(`(?m)^package (\w+)$`)
	for page, text := range release.UserPages(t) {
		for i, block := range lastrelease.CodeBlocks(text, "go") {
			clause := packageClause.FindStringSubmatch(block)
			if clause == nil || !strings.Contains(block, `"`+module+"/") {
				continue
			}
			// The scaffold stands in for the reader's own module.
			block = strings.ReplaceAll(block, "tutorial.kubebuilder.io/project", "example.com/toys")
			w.write(t, path.Join(dir, page, clause[1], fmt.Sprintf("block%d.go", i+1)), block)
		}
	}
	index, err := fs.ReadFile(release.Files, "pkg/doc.go")
	require.NoError(t, err)
	// docs/tutorials/envtest.md quotes documented_test.go.
	for file, text := range release.Read(t, regexp.MustCompile(`/(example|documented)_test\.go$`).MatchString) {
		forImport := !strings.HasPrefix(file, "pkg/") || strings.Contains(string(index), "["+path.Join(module, path.Dir(file))+"]")
		if forImport && !strings.Contains(text, `"`+module+"/internal/") {
			w.write(t, path.Join(dir, file), text)
		}
	}
}

// typeCheck returns the type errors of all modules and their tests. It links nothing. In a Go workspace, the modules get the versions
// that "go mod tidy" would select, and share the compiled packages of the checkout.
func (w workspace) typeCheck(t *testing.T) lastrelease.Breaks {
	t.Helper()
	w.dependOnCheckout(t)
	client := filepath.Join(w.checkout, "client")
	w.runGo(t, "work", "init", w.checkout, client)
	w.runGo(t, "work", "edit", "-replace="+module+"@v0.0.0="+w.checkout, "-replace="+module+"/client@v0.0.0="+client)
	modules, err := fs.Glob(os.DirFS(w.dir), "*/*/go.mod")
	require.NoError(t, err)
	var patterns []string
	for _, file := range modules {
		// "go mod tidy" raises k8s.io/kubernetes. A workspace would also load the older one's requirements, which are not published.
		w.runGo(t, "mod", "edit", "-dropreplace="+module, "-dropreplace="+module+"/client", "-droprequire=k8s.io/kubernetes", file)
		w.runGo(t, "work", "use", path.Dir(file))
		patterns = append(patterns, "./"+path.Dir(file)+"/...")
	}
	// packages.Load would hide a failure of the go command itself, such as a build cache that it cannot write.
	w.runGo(t, append([]string{"list", "-e", "-export", "-compiled", "-test"}, patterns...)...)
	loaded, err := packages.Load(&packages.Config{
		Context: t.Context(), Dir: w.dir, Env: w.environment(), Tests: true,
		Mode: packages.NeedName | packages.NeedTypes | packages.NeedSyntax,
	}, patterns...)
	require.NoError(t, err)
	if len(loaded) == 0 {
		t.Fatalf("%q match no packages", patterns)
	}
	found := lastrelease.Breaks{}
	for _, pkg := range loaded {
		if len(pkg.TypeErrors) == 0 && len(pkg.Errors) > 0 {
			t.Errorf("%s: %v", pkg.ID, pkg.Errors)
		}
		for _, problem := range pkg.TypeErrors {
			message, _, _ := strings.Cut(problem.Msg, "\n")
			at := problem.Fset.Position(problem.Pos)
			found["go "+message] = fmt.Sprintf("%s:%d", strings.TrimPrefix(at.Filename, w.dir+"/"), at.Line)
		}
	}
	return found
}

// dependOnCheckout lists the checkout's source files. Go's test cache does not notice the files that another process reads.
func (w workspace) dependOnCheckout(t *testing.T) {
	t.Helper()
	require.NoError(t, fs.WalkDir(os.DirFS(w.checkout), ".", func(file string, entry fs.DirEntry, err error) error {
		top, _, _ := strings.Cut(file, "/")
		if err == nil && entry.IsDir() && !slices.Contains([]string{".", "client", "cmd", "internal", "pkg"}, top) {
			return fs.SkipDir
		}
		return err
	}))
}
