// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const forImport = "This package is meant for import by other modules."

// listedPackages returns the sorted list items of pkg/doc.go between the text start and the next heading.
func listedPackages(page, start string) []string {
	_, section, _ := strings.Cut(page, start)
	section, _, _ = strings.Cut(section, "\n// # ")
	item := regexp.MustCompile(`(?m)^//   - \[` + regexp.QuoteMeta(modulePath) + `/(\S+)\]`)
	var listed []string
	for _, match := range item.FindAllStringSubmatch(section, -1) {
		listed = append(listed, match[1])
	}
	slices.Sort(listed)
	return listed
}

// Users' modules import these packages, so the list in pkg/doc.go must follow the imports of the renderer.
func TestPackagesForGeneratedCode(t *testing.T) {
	t.Parallel()
	sources := readFiles(t, `\.go$`)
	meantForImport := listedPackages(sources["pkg/doc.go"], "Package pkg")
	support := regexp.MustCompile(`\.Support(?:,| \+) "/?([\w/]+)"`)
	var imported []string
	for name, source := range sources {
		if path.Dir(name) != "cmd/registry-gen/internal/render" {
			continue
		}
		for _, match := range support.FindAllStringSubmatch(source, -1) {
			if dir := path.Join("pkg", match[1]); !slices.Contains(meantForImport, dir) {
				imported = append(imported, dir)
			}
		}
	}
	slices.Sort(imported)
	listed := listedPackages(sources["pkg/doc.go"], "# Packages for generated code")
	if diff := cmp.Diff(slices.Compact(imported), listed); diff != "" {
		t.Errorf("packages (-imported by generated code +listed in pkg/doc.go):\n%s", diff)
	}
}

// The list in pkg/doc.go, the package comments and the examples must agree.
func TestPackagesForImport(t *testing.T) {
	t.Parallel()
	sources := readFiles(t, `\.go$`)
	var marked, exemplified []string
	listed := listedPackages(sources["pkg/doc.go"], "Package pkg")
	if len(listed) == 0 {
		t.Fatal("pkg/doc.go lists no packages")
	}
	for name, source := range sources {
		if !isWithin(name, "pkg") || strings.Contains(name, "/testdata/") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		if isTest := strings.HasSuffix(name, "_test.go"); isTest && hasRunnableExample(file) {
			exemplified = append(exemplified, path.Dir(name))
		} else if !isTest && strings.Contains(file.Doc.Text(), forImport) {
			marked = append(marked, path.Dir(name))
		}
	}
	slices.Sort(marked)
	if diff := cmp.Diff(listed, marked); diff != "" {
		t.Errorf("packages (-listed in pkg/doc.go +whose comment says %q):\n%s", forImport, diff)
	}
	for _, dir := range listed {
		if !slices.Contains(exemplified, dir) {
			t.Errorf("%s is listed in pkg/doc.go, but has no Example with an Output comment", dir)
		}
	}
}

// hasRunnableExample reports whether "go test" runs an example of the file. It only compiles one without output.
func hasRunnableExample(file *ast.File) bool {
	return slices.ContainsFunc(doc.Examples(file), func(example *doc.Example) bool { return example.Output != "" })
}
