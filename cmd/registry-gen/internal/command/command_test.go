// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/hub"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// toys is the package pattern that matches the test declarations. prefix is their base directory, relative to the module root.
const (
	toys   = "../generate/testdata/minimal/apis/..."
	prefix = "cmd/registry-gen/internal/generate/testdata/minimal"
)

// loadOnce shares the types of the test declarations between tests, because loading them is slow.
var loadOnce = sync.OnceValues(func() (*hub.Types, error) {
	return hub.Load([]string{"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"})
})

// run runs the command and returns its output and exit code. With -short, it skips the test if the command loads types.
func run(t *testing.T, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	var out, err bytes.Buffer
	types := func([]string) (*hub.Types, error) {
		require.FullRun(t)
		return loadOnce()
	}
	code = command{stdout: &out, stderr: &err, types: types}.main(args)
	return out.String(), err.String(), code
}

// This test uses Main, with the real type loader. It is not parallel, because concurrent calls to hub.Load are a data race.
func TestGoldenFilesAreUpToDate(t *testing.T) {
	require.FullRun(t)
	var out, err bytes.Buffer
	if code := Main([]string{"--verify", toys}, &out, &err); code != 0 {
		t.Errorf("exit code %d, want 0\n%s%s", code, &out, &err)
	}
}

func TestHelpNamesEveryMarkerAndFlag(t *testing.T) {
	t.Parallel()
	stdout, stderr, code := run(t, "--help")
	if code != 0 || stderr != "" {
		t.Errorf("exit code %d, stderr %q; want 0 and no stderr", code, stderr)
	}
	wanted := []string{"-verify", "-output-root", "-go-header-file", "-install-only", defaultHeaderFile, "./pkg/apis/..."}
	for _, d := range declaration.Grammar() {
		wanted = append(wanted, d.Form+"\n      "+d.Help)
	}
	for _, want := range wanted {
		if !strings.Contains(stdout, want) {
			t.Errorf("help lacks %q", want)
		}
	}
}

func TestUsage(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		args []string
		want string
	}{
		"no packages":        {nil, "registry-gen requires at least one package pattern, such as ./pkg/apis/...\nRun 'registry-gen --help' for usage.\n"},
		"all and openapi":    {[]string{"--all", "--openapi", toys}, "--all includes what --openapi generates; pass only one of them\nRun 'registry-gen --help' for usage.\n"},
		"unknown flag":       {[]string{"--verfy", toys}, "flag provided but not defined: -verfy\nRun 'registry-gen --help' for usage.\n"},
		"invalid flag value": {[]string{"--verify=maybe", toys}, "invalid boolean value \"maybe\" for -verify: parse error\nRun 'registry-gen --help' for usage.\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			stdout, stderr, code := run(t, c.args...)
			if code != 2 || stdout != "" {
				t.Errorf("exit code %d, stdout %q; want 2 and no stdout", code, stdout)
			}
			if diff := cmp.Diff(c.want, stderr); diff != "" {
				t.Errorf("-want +got\n%s", diff)
			}
		})
	}
}

func TestInvalidPackagesAndPaths(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		args []string
		want string
	}{
		"missing directory":                    {[]string{"./no/such/package"}, "./no/such/package is not a package of this module: "},
		"pattern under a missing directory":    {[]string{"./_none/..."}, "./_none/... is not a package of this module: "},
		"pattern without matches":              {[]string{"../render/templates/..."}, "../render/templates/... matched no packages"},
		"standard library package":             {[]string{"fmt"}, "fmt is not a package of this module: it belongs to no module"},
		"package in another module":            {[]string{toys, "k8s.io/utils/clock"}, "k8s.io/utils/clock is in module k8s.io/utils but other packages are in github.com/pinnace-io/pinnace; all packages must be in one module"},
		"invalid pattern":                      {[]string{"./\x00"}, "listing packages: "},
		"no declarations":                      {[]string{"./..."}, "no declarations found: "},
		"missing header file":                  {[]string{"--go-header-file", "no/such/file", toys}, "reading the header file: open no/such/file: "},
		"output root is a file":                {[]string{"--output-root", "command.go", toys}, ""},
		"output root is a file, with --verify": {[]string{"--verify", "--output-root", "command.go", toys}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			stdout, stderr, code := run(t, c.args...)
			if code != 1 || stdout != "" {
				t.Errorf("exit code %d, stdout %q; want 1 and no stdout", code, stdout)
			}
			if stderr == "" || !strings.HasPrefix(stderr, c.want) {
				t.Errorf("got %q, want %q", stderr, c.want)
			}
		})
	}
}

// The first run writes all files and the second writes none. --verify reports edited and deleted files until they are
// regenerated.
func TestWriteAndVerify(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	files := []string{
		prefix + "/apis/toys/zz_generated.install.go",
		prefix + "/registry/toys/box/storage/zz_generated.storage.go",
		prefix + "/registry/toys/rest/zz_generated.rest.go",
		prefix + "/registry/zz_generated.groups.go",
	}
	expect := func(wantCode int, want string, flags ...string) {
		t.Helper()
		stdout, stderr, code := run(t, append(flags, "--output-root", root, toys)...)
		if code != wantCode || stderr != "" {
			t.Errorf("exit code %d, want %d; stderr %q", code, wantCode, stderr)
		}
		if diff := cmp.Diff(want, stdout); diff != "" {
			t.Errorf("-want +got\n%s", diff)
		}
	}

	missing := ": is missing\n"
	stale := "generated files are stale; run: make update\n"
	expect(1, strings.Join(files, missing)+missing+stale, "--verify")
	expect(0, "wrote "+strings.Join(files, "\nwrote ")+"\n")
	expect(0, "", "--verify")
	expect(0, "")

	edited := filepath.Join(root, files[0])
	text, err := os.ReadFile(edited)
	require.NoError(t, err)
	golden, err := os.ReadFile(filepath.Join("../generate/testdata/minimal/apis/toys/zz_generated.install.go"))
	if err != nil || !bytes.Equal(text, golden) {
		t.Errorf("the written file differs from the golden file (read error: %v)", err)
	}
	lines := strings.Replace(string(text), "\tmetav1.AddToGroupVersion(scheme, gv)\n", "\t// Edited.\n", 1)
	require.NoError(t, os.WriteFile(edited, []byte(lines), 0o644))
	require.NoError(t, os.Remove(filepath.Join(root, files[3])))
	expect(1, files[0]+": differs (-current +generated):\n"+cmp.Diff(lines, string(text))+files[3]+missing+stale, "--verify")
	expect(0, "wrote "+files[0]+"\nwrote "+files[3]+"\n")
	expect(0, "", "--verify")
}

func TestHandWrittenFileIsNotOverwritten(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(root, "utils.go"), []byte("package mine\n"), 0o600))
	_, err := compare(root, &generate.Output{Files: map[string][]byte{"utils.go": []byte("package generated\n")}})
	if want := "utils.go is not a generated file"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestInstallOnly(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	stdout, _, code := run(t, "--install-only", "--output-root", root, toys)
	if want := "wrote " + prefix + "/apis/toys/zz_generated.install.go\n"; code != 0 || stdout != want {
		t.Errorf("exit code %d, got %q, want %q", code, stdout, want)
	}
}

func TestHeader(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "header.txt")
	require.NoError(t, os.WriteFile(file, []byte("// Another header.\n"), 0o644))
	if _, stderr, code := run(t, "--go-header-file", file, "--install-only", "--output-root", dir, toys); code != 0 {
		t.Fatal(stderr)
	}
	text, err := os.ReadFile(filepath.Join(dir, prefix, "apis/toys/zz_generated.install.go"))
	require.NoError(t, err)
	if want := "// Another header.\n\n" + generate.Mark + "\n\npackage toys\n"; !strings.HasPrefix(string(text), want) {
		t.Errorf("the file starts with %q, want %q", text[:len(want)], want)
	}

	// A module without a header file does not get Pinnace's copyright notice.
	header, err := (&options{}).header(dir)
	if err != nil || header != "" {
		t.Errorf("got %q, %v, want no header", header, err)
	}
}

// --verify lists generated files whose declaration is gone, and a normal run removes them.
func TestOrphans(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	const orphan = "registry/toys/gone/storage/zz_generated.storage.go"
	require.NoError(t, os.MkdirAll(filepath.Join(root, filepath.Dir(orphan)), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(root, orphan), nil, 0o644))
	output := &generate.Output{Orphans: []string{"registry/elsewhere/zz_generated.storage.go", orphan}}
	changes, err := compare(root, output)
	require.NoError(t, err)
	var out bytes.Buffer
	if err := verify(changes, "make update", &out); !errors.Is(err, errStale) {
		t.Errorf("got %v, want %v", err, errStale)
	}
	require.NoError(t, write(root, changes, &out))
	want := orphan + ": is no longer generated\ngenerated files are stale; run: make update\nremoved " + orphan + "\n"
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
	if _, err := os.Stat(filepath.Join(root, "registry")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("empty directories were not removed: %v", err)
	}
	if changes, err := compare(root, output); err != nil || len(changes) > 0 {
		t.Errorf("got changes %v and error %v after writing, want none", changes, err)
	}
}

// TestOpenAPI is not parallel, because the upstream generators have global state.
func TestOpenAPI(t *testing.T) {
	require.FullRun(t)
	root := t.TempDir()
	var out bytes.Buffer
	if code := Main([]string{"--openapi", "--output-root", root, "../../../../pkg/apis/..."}, &out, &out); code != 0 {
		t.Fatalf("exit code %d\n%s", code, &out)
	}
	for file, want := range map[string]map[string]bool{
		"pkg/generated/openapi/zz_generated.openapi.go": {
			"apps_v1_DaemonSet(": true, "core_v1_PodSpec(": true, "meta_v1_Status(": true,
			"apps_v1_Deployment(": false, "core_v1_VolumeSource(": false, "+pinnace:": false, "runs one pod on every": false,
		},
		"pkg/apis/apps/zz_generated.defaults.go": {"SetObjectDefaults_DaemonSetList(": true, "SetObjectDefaults_Deployment(": false},
	} {
		text, err := os.ReadFile(filepath.Join(root, file))
		require.NoError(t, err)
		for part, present := range want {
			if bytes.Contains(text, []byte(part)) != present {
				t.Errorf("%s contains %q: %t, want %t", file, part, !present, present)
			}
		}
	}
	if strings.Contains(out.String(), "Mismatched comments") {
		t.Errorf("the output has gengo's warnings:\n%s", &out)
	}
}
