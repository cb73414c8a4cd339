// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package marker_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
)

func FuzzScan(f *testing.F) {
	for _, line := range []string{"+pinnace:resource=leases", "+pinnace:columns", "+pinnace:x==", "+ pinnace:resource=a", "+pinace:scope=b", "prose", "+k8s:x"} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		if strings.ContainsAny(line, "\r\n") {
			return // a newline would end the comment
		}
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, "a.go", "// "+line+"\npackage a\n", parser.ParseComments)
		if err != nil {
			return
		}
		for _, m := range marker.Scan(fset, file.Doc) {
			if m.Pos.Line != 1 || m.Pos.Filename != "a.go" {
				t.Errorf("got position %s, want a.go:1", m.Pos)
			}
			again := marker.Scan(fset, &ast.CommentGroup{List: []*ast.Comment{{Slash: file.Doc.Pos(), Text: "// " + m.String()}}})
			if len(again) != 1 || again[0].String() != m.String() {
				t.Errorf("marker %q does not round-trip: parsing it returned %v", m.String(), again)
			}
		}
	})
}
