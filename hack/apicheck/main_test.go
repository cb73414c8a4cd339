// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// writeModule writes a small Go module. The replacements are (old, new) string pairs that apply to its file names and contents.
func writeModule(t *testing.T, replacements ...string) string {
	t.Helper()
	return writeFiles(t, map[string]string{
		"go.mod":          "module example.com/m\ngo 1.26\n",
		"public/p.go":     "package p\nconst Limit = 10\ntype Config struct{ Name string }\nfunc Start(Config) {}\n",
		"internal/q/q.go": "package q\nfunc Hidden() {}\ntype Handle struct{}\ntype Other struct{}\n",
		"public/open.go":  "package p\nimport \"example.com/m/internal/q\"\nfunc Open(q.Handle) {}\n",
	}, replacements)
}

func writeFiles(t *testing.T, sources map[string]string, replacements []string) string {
	t.Helper()
	edit := strings.NewReplacer(replacements...).Replace
	files := fstest.MapFS{}
	for name, text := range sources {
		files[edit(name)] = &fstest.MapFile{Data: []byte(edit(text))}
	}
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, files))
	return dir
}

// checkError requires an error that contains want, or no error if want is empty.
func checkError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
		t.Errorf("got error %v, want %q", err, want)
	}
}

func TestDetectsIncompatibleChanges(t *testing.T) {
	t.Parallel()
	baseline := filepath.Join(t.TempDir(), "api.gz")
	require.NoError(t, run(options{dir: writeModule(t), baseline: baseline, record: true}))
	for name, tc := range map[string]struct{ from, to, wantErr string }{
		"field added":            {"Name string", "Name, Other string", ""},
		"internal name changed":  {"Hidden", "Renamed", ""},
		"internal package moved": {"internal/q", "internal/group/q", ""},
		"another internal type":  {"q.Handle", "q.Other", "Open: changed from"},
		"function renamed":       {"Start", "Run", "public.Start: removed"},
		"signature changed":      {"(Config)", "(*Config)", "Start: changed from"},
		"constant changed":       {"= 10", "= 20", "Limit: value changed"},
		"comparability lost":     {"Name string", "Name string; tags []string", "old is comparable, new is not"},
		"package moved":          {"public/", "moved/", "example.com/m/public: removed"},
		"does not compile":       {"Name string", "Name missing", "undefined: missing"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkError(t, run(options{dir: writeModule(t, tc.from, tc.to), baseline: baseline}), tc.wantErr)
		})
	}
}
