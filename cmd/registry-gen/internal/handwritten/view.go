// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handwritten

import (
	"go/ast"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

// checkView reports a View that generated code would not apply, because the resource would then show everything to everyone.
func (c checker) checkView(r declaration.Resource, handlers *Handlers) {
	if handlers != nil && handlers.View {
		if m := r.MetadataViewMarker; r.MetadataView != "" {
			c.problems.Add(m.Pos, m.String(), "cannot be combined with the method Handlers.View")
		}
		return
	}
	for _, file := range c.pkg.Files {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Name.Name == "View" && takesUser(f) {
				c.problems.Add(c.pkg.Position(f.Name.Pos()), "",
					"View is never called, so it hides nothing; declare it on the type Handlers or on a type that it embeds, for a stored or computed resource")
			}
		}
	}
}

func takesUser(f *ast.FuncDecl) bool {
	for _, param := range f.Type.Params.List {
		if selector, ok := param.Type.(*ast.SelectorExpr); ok && selector.Sel.Name == "Info" {
			return true
		}
	}
	return false
}
