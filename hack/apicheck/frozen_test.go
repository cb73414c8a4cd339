// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// frozenModule is like writeModule. Package pkg/open is open, and pkg/cold is frozen.
func frozenModule(t *testing.T, replacements ...string) string {
	t.Helper()
	return writeFiles(t, map[string]string{
		"go.mod":           "module example.com/m\ngo 1.26\n",
		"pkg/doc.go":       "// Package pkg lists [example.com/m/pkg/open.Base].\npackage pkg\n",
		"pkg/open/o.go":    "// Package open is open.\npackage open\ntype Base struct{ ID int }\n",
		"pkg/empty/doc.go": "package empty\n",
		"internal/q/q.go":  "package q\ntype Handle struct{ Fd int }\n",
		"pkg/cold/c.go": "// Package cold is old.\n//\n// " + frozenNote + "\npackage cold\n" +
			"import (\"example.com/m/internal/q\"; \"example.com/m/pkg/open\")\n" +
			"type Config struct{ open.Base; *inner; Name string }\ntype inner struct{ *Config; size int }\n" +
			"type Handle = q.Handle\ntype Failure interface{ error }\nfunc Start() {}\n",
	}, replacements)
}

// recordFrozen records the unchanged module, and returns the options that check against it.
func recordFrozen(t *testing.T) options {
	t.Helper()
	dir := t.TempDir()
	o := options{baseline: filepath.Join(dir, "api.gz"), frozen: filepath.Join(dir, "exceptions.txt")}
	require.NoError(t, run(options{dir: frozenModule(t), baseline: o.baseline, record: true}))
	require.NoError(t, writeExceptions(o.frozen, nil))
	return o
}

func TestFrozenPackages(t *testing.T) {
	t.Parallel()
	recorded := recordFrozen(t)
	const start = "func Start() {}"
	for name, tc := range map[string]struct{ from, to, wantErr string }{
		"unexported name": {start, start + "\nfunc stop() {}", ""},
		"open package":    {"ID int }", "ID, Age int }\nfunc New() {}\nfunc (Base) Get() {}", ""},
		"function":        {start, start + "\nfunc Stop() {}", "\n  pkg/cold.Stop\nUnexport them, or move them"},
		"field":           {"Name string", "Name, Zone string", "\n  pkg/cold.Config.Zone\n"},
		"method":          {start, start + "\nfunc (*Config) Run() {}", "\n  pkg/cold.Config.Run\n"},
		"promoted field":  {"size int", "Size int", "\n  pkg/cold.Config.Size\n"},
		"behind an alias": {"Fd int", "Fd, Mode int", "\n  pkg/cold.Handle.Mode\n"},
		"first name":      {"package empty", "package empty\nconst A = 1", "\n  pkg/empty.A\n"},
		"new package":     {"internal/q", "pkg/q", "\n  pkg/q.Handle\n"},
		"note missing":    {frozenNote, "More.", "pkg/cold is not listed in pkg/doc.go; add"},
		"note when open":  {"is open.", "is open. " + frozenNote, "pkg/open is listed in pkg/doc.go; remove"},
		"wrong link":      {"pkg/open.Base]", "pkg/gone]", "links to example.com/m/pkg/gone, which is not"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := recorded
			o.dir = frozenModule(t, tc.from, tc.to)
			checkError(t, run(o), tc.wantErr)
		})
	}
}

func TestAcceptCoversOnlyThePresentNames(t *testing.T) {
	t.Parallel()
	o := recordFrozen(t)
	o.dir = frozenModule(t, "Name string", "Name, Zone string")
	accept := o
	accept.accept = true
	require.NoError(t, run(accept))
	text, err := os.ReadFile(o.frozen)
	require.NoError(t, err)
	if diff := cmp.Diff("pkg/cold.Config.Zone\n", strings.TrimPrefix(string(text), exceptionsHeader)); diff != "" {
		t.Errorf("exceptions (-want +got):\n%s", diff)
	}
	require.NoError(t, run(o))

	o.dir = frozenModule(t, "Name string", "Name, Zone, Region string")
	checkError(t, run(o), "packages:\n  pkg/cold.Config.Region\nUnexport")
}
