// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package generate_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func twoGroups() map[string]string {
	files := sources()
	files["pkg/apis/dolls/doc.go"] = strings.ReplaceAll(doc("+pinnace:group=dolls.example.com", "+pinnace:version=v1"), "toys\n", "dolls\n")
	files["pkg/apis/dolls/resources.go"] = strings.Replace(declare(resourceMarker, scopeMarker), "package toys", "package dolls", 1)
	files["pkg/registry/dolls/widget/strategy.go"] = strategies(strategyType, newStrategy)
	return files
}

func TestGroupListIncludesGroupsOutsideDirs(t *testing.T) {
	t.Parallel()
	output, err := run(t, twoGroups(), "pkg/apis/toys")
	require.NoError(t, err)
	if _, ok := output.Files["pkg/apis/dolls/zz_generated.install.go"]; ok {
		t.Error("generated a group that is not in Dirs")
	}
	groups := string(output.Files["pkg/registry/zz_generated.groups.go"])
	for _, want := range []string{"dolls.Group()", "toys.Group()"} {
		if !strings.Contains(groups, want) {
			t.Errorf("the list of groups lacks %s:\n%s", want, groups)
		}
	}
}

// The list cache would give one user the response of another if a resource with a view were declared.
func TestOnlyResourcesWithoutAViewAreListedAsStored(t *testing.T) {
	t.Parallel()
	view := withView("Handlers")[viewFile]
	for name, test := range map[string]struct {
		file string
		want int
	}{
		"no view":                    {"package widget", 2},
		"a view":                     {view, 1},
		"a view with a syntax error": {view + "func {", 1},
	} {
		files := twoGroups()
		files["pkg/registry/dolls/widget/view.go"] = test.file
		output, err := run(t, files, "pkg/apis/toys")
		require.NoError(t, err)
		groups := string(output.Files["pkg/registry/zz_generated.groups.go"])
		if got := strings.Count(groups, `.DeclareListedAsStored("widgets")`); got != test.want {
			t.Errorf("%s: got %d declarations, want %d:\n%s", name, got, test.want, groups)
		}
	}
}

func TestOrphans(t *testing.T) {
	t.Parallel()
	files := twoGroups()
	for _, file := range []string{
		"pkg/apis/toys/zz_generated.install.go",                    // declared
		"pkg/apis/none/zz_generated.install.go",                    // the group is not declared any more
		"pkg/apis/dolls/zz_generated.install.go",                   // the group is not in Dirs
		"pkg/registry/toys/widget/storage/zz_generated.storage.go", // declared
		"pkg/registry/toys/gone/storage/zz_generated.storage.go",   // the resource is not declared any more
		"pkg/registry/none/rest/zz_generated.rest.go",              // the group is not declared any more
		"pkg/registry/dolls/gone/storage/zz_generated.storage.go",  // the group is not in Dirs
	} {
		files[file] = generate.Mark + "\n\npackage p\n"
	}
	files["pkg/registry/toys/other/zz_generated.deepcopy.go"] = "package p // by another generator\n"
	output, err := run(t, files, "pkg/apis/toys")
	require.NoError(t, err)
	want := []string{"pkg/apis/none/zz_generated.install.go", "pkg/registry/none/rest/zz_generated.rest.go", "pkg/registry/toys/gone/storage/zz_generated.storage.go"}
	if diff := cmp.Diff(want, output.Orphans); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}

func TestInstallOnly(t *testing.T) {
	t.Parallel()
	files := fstest.MapFS{}
	for name, text := range sources() {
		if name != strategyFile {
			files[name] = &fstest.MapFile{Data: []byte(text)}
		}
	}
	output, err := generate.Run(generate.Input{
		Tree: source.NewTree(files, module), Dirs: []string{"pkg/apis/toys"}, Renderer: renderer(), Types: loadTestTypes, InstallOnly: true,
	})
	require.NoError(t, err)
	if diff := cmp.Diff([]string{"pkg/apis/toys/zz_generated.install.go"}, slices.Sorted(maps.Keys(output.Files))); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}

func TestNothingDeclared(t *testing.T) {
	t.Parallel()
	_, err := run(t, map[string]string{"pkg/apis/others/others.go": "package others\n"}, "pkg/apis/others", "pkg/apis/none")
	want := "no declarations found: no package has +pinnace:group in the comment above its package clause"
	if err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestSyntaxErrorInDeclarations(t *testing.T) {
	t.Parallel()
	files := sources()
	files[docFile] = "package toys\n\nfunc {\n"
	_, err := run(t, files, "pkg/apis/toys")
	want := "pkg/apis/toys/doc.go:3:6: expected 'IDENT', found '{'"
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}
