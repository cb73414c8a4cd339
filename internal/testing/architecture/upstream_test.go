// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// mirror is code that repeats or relies on upstream declarations that a test cannot call.
type mirror struct {
	// ours is a path from the repository root.
	ours string
	// check is what must still be true after upstream has changed.
	check    string
	upstream []declaration
}

// declaration identifies the reviewed state of upstream code.
type declaration struct {
	pkg string
	// name is a path.Match pattern. The name of a method is Type.Method.
	name string
	// only, if set, is a regular expression that selects parts of the result of compact.
	only   string
	digest string
}

func (d declaration) String() string {
	if d.only == "" {
		return d.pkg + ": " + d.name
	}
	return fmt.Sprintf("%s: the code in %s that matches `%s`", d.pkg, d.name, d.only)
}

func TestMirroredUpstreamCodeIsUnchanged(t *testing.T) {
	t.Parallel()
	packages := readUpstream(t)
	for _, m := range mirrors {
		for _, d := range m.upstream {
			source := packages[d.pkg]
			got := d.currentDigest(source.declarations)
			if got == d.digest {
				continue
			}
			change := fmt.Sprintf("has changed. Its new digest is %q", got)
			if got == "" {
				change = "is gone, or has moved"
			}
			t.Errorf("%s %s.\nCompare %s with the previous release.\nIn %s, check that %s.\n"+
				"Then update mirrors_test.go.", d, change, source.dir, m.ours, m.check)
		}
	}
}

func TestMirrorsExist(t *testing.T) {
	t.Parallel()
	for _, m := range mirrors {
		if _, err := fs.Stat(repository(), m.ours); err != nil {
			t.Error(err)
		}
	}
}

// currentDigest returns the digest of the code that d selects, or "" if it selects nothing.
func (d declaration) currentDigest(declarations map[string]string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(declarations)) {
		if selected, _ := path.Match(d.name, name); !selected {
			continue
		}
		if d.only == "" {
			parts = append(parts, declarations[name])
		} else {
			parts = append(parts, regexp.MustCompile(d.only).FindAllString(declarations[name], -1)...)
		}
	}
	if len(parts) == 0 {
		return ""
	}
	sum := sha256.Sum256([]byte(strings.Join(parts, "\n")))
	return fmt.Sprintf("%x", sum[:4])
}

type upstreamPackage struct {
	dir          string
	declarations map[string]string
}

// readUpstream reads the packages that mirrors names, in the versions that go.mod selects. A missing package is empty.
func readUpstream(t *testing.T) map[string]upstreamPackage {
	t.Helper()
	dependOnSources(t)
	args := []string{"list", "-e", "-find", "-json=ImportPath,Dir,GoFiles,Error"}
	for _, m := range mirrors {
		for _, d := range m.upstream {
			args = append(args, d.pkg)
		}
	}
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Stderr = t.Output()
	output, err := cmd.Output()
	require.NoError(t, err)

	packages := map[string]upstreamPackage{}
	for decoder := json.NewDecoder(strings.NewReader(string(output))); decoder.More(); {
		var listed struct {
			ImportPath, Dir string
			GoFiles         []string
			Error           *struct{ Err string }
		}
		require.NoError(t, decoder.Decode(&listed))
		if listed.Error != nil {
			t.Errorf("finding %s: %s", listed.ImportPath, listed.Error.Err)
		}
		declarations := map[string]string{}
		for _, name := range listed.GoFiles {
			source, err := os.ReadFile(filepath.Join(listed.Dir, name))
			require.NoError(t, err)
			maps.Copy(declarations, parseDeclarations(t, name, source))
		}
		packages[listed.ImportPath] = upstreamPackage{dir: listed.Dir, declarations: declarations}
	}
	return packages
}

// parseDeclarations returns the compact text of each top-level declaration, by name.
func parseDeclarations(t *testing.T, filename string, source []byte) map[string]string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), filename, source, parser.SkipObjectResolution)
	require.NoError(t, err)
	declarations := map[string]string{}
	add := func(name string, node ast.Node) {
		declarations[name] = compact(source[node.Pos()-file.FileStart : node.End()-file.FileStart])
	}
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			name := decl.Name.Name
			if decl.Recv != nil {
				name = strings.TrimPrefix(types.ExprString(decl.Recv.List[0].Type), "*") + "." + name
			}
			add(name, decl)
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					add(spec.Name.Name, spec)
				case *ast.ValueSpec:
					add(spec.Names[0].Name, spec)
				}
			}
		}
	}
	return declarations
}

// compact returns Go code without comments, spaces and optional punctuation. A semicolon separates statements.
func compact(source []byte) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	var text strings.Builder
	separator := ""
	for {
		_, kind, literal := s.Scan()
		switch kind {
		case token.EOF:
			return text.String()
		case token.COMMA, token.SEMICOLON:
			separator += kind.String()
			continue
		case token.RPAREN, token.RBRACE, token.RBRACK:
			separator = ""
		}
		if !kind.IsLiteral() {
			literal = kind.String()
		}
		text.WriteString(separator + literal)
		separator = ""
	}
}

func TestDeclarationDigest(t *testing.T) {
	t.Parallel()
	const original = `func (s *T) F() { a(1, "x y"); b() }`
	digests := func(source string) (whole, part string) {
		declarations := parseDeclarations(t, "p.go", []byte("package p\n"+source))
		return declaration{name: "T.F"}.currentDigest(declarations),
			declaration{name: "T.*", only: `a\([^;]*`}.currentDigest(declarations)
	}
	type changed struct{ Whole, Part bool }
	oldWhole, oldPart := digests(original)
	for source, want := range map[string]changed{
		"// F.\nfunc (s *T) F() {\n\t// Why.\n\ta(\n1,\n\"x y\",\n)\n\n\tb()\n}": {},

		original + "\nconst other = 1":         {},
		`func (s *T) F() { a(1, "x y"); c() }`: {Whole: true},
		`func (s *T) G() { a(1, "x y"); b() }`: {Whole: true},
		`func (s *T) F() { a(2, "x y"); b() }`: {Whole: true, Part: true},
		`func (s *T) F() { a(1, "xy"); b() }`:  {Whole: true, Part: true},
		`func (s *U) F() { a(1, "x y"); b() }`: {Whole: true, Part: true},
	} {
		whole, part := digests(source)
		if diff := cmp.Diff(want, changed{whole != oldWhole, part != oldPart}); diff != "" {
			t.Errorf("%s (-want +got):\n%s", source, diff)
		}
	}
}
