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

// The list in pkg/doc.go, the package comments and the examples must agree.
func TestPackagesForImport(t *testing.T) {
	t.Parallel()
	sources := readFiles(t, `\.go$`)
	var listed, marked, exemplified []string
	item := regexp.MustCompile(`(?m)^//   - \[` + regexp.QuoteMeta(modulePath) + `/(\S+)\]`)
	for _, match := range item.FindAllStringSubmatch(sources["pkg/doc.go"], -1) {
		listed = append(listed, match[1])
	}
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
	slices.Sort(listed)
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
