// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const testHeader = "// the header\n"

// zoo converts names such as "zoo/v1.Fish" to types in the testdata module.
func zoo(names ...string) []goType {
	var types []goType
	for _, name := range names {
		pkg, name, _ := strings.Cut(name, ".")
		types = append(types, goType{"example.com/" + pkg, name})
	}
	return types
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return text
}

func TestPruneOpenAPI(t *testing.T) {
	t.Parallel()
	text := readFile(t, filepath.Join("testdata", "openapi.go.txt"))
	tests := map[string]struct {
		roots       []goType
		wantEntries []string
		wantErr     string
		wantMissing []string
	}{
		"a type without references": {
			roots: zoo("zoo/v1.Fish"), wantEntries: []string{"Fish"},
		},
		"transitive references": {
			roots: zoo("zoo/v1.Aquarium"), wantEntries: []string{"Aquarium", "Fish", "Plant", "Root"},
		},
		"two roots": {
			roots: zoo("zoo/v1.Fish", "zoo/v1.Cage"), wantEntries: []string{"Cage", "Fish", "Plant", "Root"},
		},
		"a reference to itself": {
			roots: zoo("zoo/v1.Bird"), wantEntries: []string{"Bird"},
		},
		"an unknown root": {
			roots: zoo("zoo/v1.Unicorn"), wantErr: "no OpenAPI definition for example.com/zoo/v1.Unicorn",
		},
		"all unknown roots are reported": {
			roots: zoo("zoo/v1.Unicorn", "garden/v1.Dragon"), wantErr: "no OpenAPI definition for example.com/zoo/v1.Unicorn\nno OpenAPI definition for example.com/garden/v1.Dragon",
		},
		"a reference to a package without definitions": {
			roots: zoo("zoo/v1.Visitor"), wantErr: `no definitions of packages ["example.com/town/v1"]`, wantMissing: []string{"example.com/town/v1"},
		},
		"a root in a package without definitions": {
			roots: zoo("shop/v1.Ticket", "zoo/v1.Visitor"), wantErr: `no definitions of packages ["example.com/shop/v1" "example.com/town/v1"]`,
			wantMissing: []string{"example.com/shop/v1", "example.com/town/v1"},
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := pruneOpenAPI(text, tc.roots, []byte(testHeader))
			if tc.wantErr != "" {
				if err == nil || err.Error() != tc.wantErr {
					t.Fatalf("got error %v, want %s", err, tc.wantErr)
				}
				missing := (missingPackages)(nil)
				errors.As(err, &missing)
				if diff := cmp.Diff(tc.wantMissing, []string(missing)); diff != "" {
					t.Errorf("missing packages (-want +got):\n%s", diff)
				}
				return
			}
			require.NoError(t, err)
			var entries []string
			for _, line := range strings.Split(string(got), "\n") {
				if left, right, ok := strings.Cut(strings.TrimSpace(line), "{}.OpenAPIModelName():"); ok {
					_, name, _ := strings.Cut(left, ".")
					entries = append(entries, name)
					if function := "func schema_" + name + "("; !strings.Contains(string(got), function) || !strings.Contains(right, "schema_"+name+"(") {
						t.Errorf("the definition of %s has no schema function", name)
					}
				}
			}
			if diff := cmp.Diff(tc.wantEntries, entries); diff != "" {
				t.Errorf("definitions (-want +got):\n%s", diff)
			}
			if functions := bytes.Count(got, []byte("\nfunc schema_")); functions != len(entries) {
				t.Errorf("got %d functions, want one for each of the %d definitions", functions, len(entries))
			}
		})
	}
}

func TestMissingPackagesAreAddedOnce(t *testing.T) {
	t.Parallel()
	packages, err := missingPackages{"example.com/town/v1"}.addTo([]string{"example.com/zoo/v1"})
	if diff := cmp.Diff([]string{"example.com/zoo/v1", "example.com/town/v1"}, packages); err != nil || diff != "" {
		t.Errorf("%v, packages (-want +got):\n%s", err, diff)
	}
	_, err = missingPackages{"example.com/shop/v1", "example.com/town/v1"}.addTo(packages)
	if want := "openapi-gen skipped example.com/town/v1; add +k8s:openapi-gen=true to the package's doc.go"; err == nil || err.Error() != want {
		t.Errorf("got error %v, want %s", err, want)
	}
}

func TestPrunedOpenAPIAsText(t *testing.T) {
	t.Parallel()
	got, err := pruneOpenAPI(readFile(t, filepath.Join("testdata", "openapi.go.txt")), zoo("zoo/v1.Cage"), []byte(testHeader))
	require.NoError(t, err)
	if diff := cmp.Diff(string(readFile(t, filepath.Join("testdata", "openapi.want.txt"))), string(got)); diff != "" {
		t.Errorf("file (-want +got):\n%s", diff)
	}
	again, err := pruneOpenAPI(got, zoo("zoo/v1.Cage"), []byte(testHeader))
	require.NoError(t, err)
	if diff := cmp.Diff(string(got), string(again)); diff != "" {
		t.Errorf("pruning is not idempotent (-first +second):\n%s", diff)
	}
}

func TestPruneOpenAPIRejectsInvalidInput(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		text, want string
	}{
		"syntax error":             {"hello", "parsing the generated file: 1:1: expected 'package', found hello"},
		"no GetOpenAPIDefinitions": {"package p\nfunc Other() {}\n", "cannot find function GetOpenAPIDefinitions in the generated file"},
		"definitions that are keyed by Go names": {
			"package p\nfunc GetOpenAPIDefinitions() map[string]int {\n\treturn map[string]int{\n\t\t\"example.com/a.B\": 1,\n\t\t\"example.com/a.C\": 1,\n\t}\n}\n",
			"these types have no OpenAPIModelName(): \"example.com/a.B\", \"example.com/a.C\"\nadd +k8s:openapi-model-package=NAME to their package's doc.go " +
				"and run openapi-gen, with --output-model-name-file",
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if _, err := pruneOpenAPI([]byte(tc.text), nil, nil); err == nil || err.Error() != tc.want {
				t.Errorf("got error %v, want %s", err, tc.want)
			}
		})
	}
}

func TestPruneDefaults(t *testing.T) {
	t.Parallel()
	text := readFile(t, filepath.Join("testdata", "defaults.go.txt"))
	got, err := pruneDefaults(text, zoo("zoo/v1.Cage", "zoo/v1.CageList", "zoo/v1.Stone"), []byte(testHeader))
	require.NoError(t, err)
	if diff := cmp.Diff(string(readFile(t, filepath.Join("testdata", "defaults.want.txt"))), string(got)); diff != "" {
		t.Errorf("file (-want +got):\n%s", diff)
	}

	_, err = pruneDefaults(text, zoo("zoo/v1.Stone"), nil)
	if want := "none of [example.com/zoo/v1.Stone] has defaults"; err == nil || err.Error() != want {
		t.Errorf("got error %v, want %s", err, want)
	}
	_, err = pruneDefaults([]byte("package p\n"), nil, nil)
	if want := "cannot find function RegisterDefaults in the generated file"; err == nil || err.Error() != want {
		t.Errorf("got error %v, want %s", err, want)
	}
	if _, err = pruneDefaults([]byte("no Go"), nil, nil); err == nil {
		t.Error("got no error for invalid Go source")
	}
}

// A defaults file is removed only if this tool generated it and its package no longer enables defaulting.
func TestRemoveObsolete(t *testing.T) {
	t.Parallel()
	apis := filepath.Join(t.TempDir(), "apis[1]") // the brackets must not be treated as a glob pattern
	const generated = "// Code generated by defaulter-gen and hack/closure. DO NOT EDIT.\n"
	for file, text := range map[string]string{
		"asks/" + defaultsFile: generated, "gone/" + defaultsFile: generated, "asked/" + defaultsFile: generated,
		"asked/doc.go": "package asked\n", "others/" + defaultsFile: "// Code generated by defaulter-gen. DO NOT EDIT.\n",
	} {
		require.NoError(t, write(filepath.Join(apis, file), []byte(text)))
	}
	require.NoError(t, removeObsolete(apis, []group{{dir: filepath.Join(apis, "asks")}}))
	left, err := fs.Glob(os.DirFS(apis), "*/*")
	require.NoError(t, err)
	want := []string{"asked/doc.go", "asks/" + defaultsFile, "others/" + defaultsFile}
	if diff := cmp.Diff(want, left); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	if _, err := os.Stat(filepath.Join(apis, "gone")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the empty directory was not removed: %v", err)
	}
}

func TestReadGroups(t *testing.T) {
	t.Parallel()
	const declaration = `// Package zoo declares.
//
// +k8s:defaulter-gen=TypeMeta
package zoo

import (
	"time"

	zoov1 "example.com/zoo/v1"
	"example.com/garden/v1"
)

// Cage is one.
//
// +pinnace:resource=cages
type Cage = zoov1.Cage

// Other has no marker, although its comment mentions +pinnace:resource= in a sentence.
type Other = zoov1.Other

type (
	// Tree is in a group of declarations.
	//
	// +pinnace:resource=trees
	Tree = v1.Tree

	// Moment is not a resource.
	Moment = time.Time
)
`
	tests := map[string]struct {
		files   map[string]string
		want    []group
		wantErr string
	}{
		"aliases with a marker, and their lists": {
			files: map[string]string{"zoo/resources.go": declaration, "other/doc.go": "package other\n", "README.md": "no folder"},
			want:  []group{{dir: "zoo", types: zoo("zoo/v1.Cage", "zoo/v1.CageList", "garden/v1.Tree", "garden/v1.TreeList"), defaults: true}},
		},
		"tests and generated files declare nothing": {
			files: map[string]string{
				"zoo/a_test.go": declaration, "zoo/zz_generated.x.go": declaration,
				"zoo/doc.go": "package zoo\nimport \"example.com/zoo/v1\"\n// +pinnace:resource=cages\ntype Cage = v1.Cage\n",
			},
			want: []group{{dir: "zoo", types: zoo("zoo/v1.Cage", "zoo/v1.CageList")}},
		},
		"nothing is declared": {
			files:   map[string]string{"zoo/doc.go": "package zoo\n"},
			wantErr: "no type in the packages of DIR is marked +pinnace:resource=",
		},
		"a marker on a struct type": {
			files:   map[string]string{"zoo/doc.go": "package zoo\n// +pinnace:resource=cages\ntype Cage struct{}\n"},
			wantErr: "DIR/zoo/doc.go: type Cage is marked +pinnace:resource=, but is not an alias of another package's type",
		},
		"a marker on a defined type instead of an alias": {
			files:   map[string]string{"zoo/doc.go": "package zoo\nimport \"example.com/zoo/v1\"\n// +pinnace:resource=cages\ntype Cage v1.Cage\n"},
			wantErr: "DIR/zoo/doc.go: type Cage is marked +pinnace:resource=, but is not an alias of another package's type",
		},
		"syntax error": {
			files:   map[string]string{"zoo/doc.go": "hello"},
			wantErr: "reading declarations: DIR/zoo/doc.go:1:1: expected 'package', found hello",
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for name, text := range tc.files {
				require.NoError(t, write(filepath.Join(dir, name), []byte(text)))
			}
			got, err := readGroups(dir)
			if tc.wantErr != "" {
				if want := strings.ReplaceAll(tc.wantErr, "DIR", dir); err == nil || err.Error() != want {
					t.Fatalf("got error %v\nwant %s", err, want)
				}
				return
			}
			require.NoError(t, err)
			for i := range got {
				got[i].dir, _ = filepath.Rel(dir, got[i].dir)
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(group{}, goType{})); diff != "" {
				t.Errorf("groups (-want +got):\n%s", diff)
			}
		})
	}
}

func TestRunRejectsInvalidArguments(t *testing.T) {
	t.Parallel()
	header := filepath.Join(t.TempDir(), "header")
	require.NoError(t, os.WriteFile(header, []byte(testHeader), 0o600))
	tests := map[string]struct {
		args []string
		want string
	}{
		"no command":               {nil, "usage: closure openapi|defaults"},
		"an unknown command":       {[]string{"conversions"}, "usage: closure openapi|defaults"},
		"an unknown flag":          {[]string{"openapi", "--fast"}, "flag provided but not defined: -fast"},
		"an argument":              {[]string{"openapi", "--header", header, "pkg/apis"}, "usage: closure openapi|defaults"},
		"no header":                {[]string{"openapi", "--header", header + "s"}, "reading the header file: open "},
		"no declarations":          {[]string{"defaults", "--header", header, "--apis", header + "s"}, "reading declarations: open "},
		"no declarations, openapi": {[]string{"openapi", "--header", header, "--apis", header + "s"}, "reading declarations: open "},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if err := run(tc.args); err == nil || !strings.HasPrefix(err.Error(), tc.want) {
				t.Errorf("got error %v, want %s…", err, tc.want)
			}
		})
	}
}
