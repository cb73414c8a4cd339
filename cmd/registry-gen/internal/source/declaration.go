// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package source

import (
	"go/ast"
	"go/token"
	"strings"
)

// Declaration is the source of a type or of one of its fields.
type Declaration struct {
	Pos token.Pos
	// Doc is the comment directly above the declaration. Detached is the comment before that, if only blank lines separate them.
	Doc, Detached *ast.CommentGroup
	// Inherited is set for a field of "type A B". It is the name of B with its import path.
	Inherited string
}

// Declaration returns the field with the given index in the named type. If there is no such field, it returns the type. If there
// is no such type, the position is that of a package clause.
func (p *Package) Declaration(name string, field int) Declaration {
	for _, file := range p.Files {
		previous := file.Name.End()
		for _, decl := range file.Decls {
			if general, ok := decl.(*ast.GenDecl); ok && general.Tok == token.TYPE {
				for _, spec := range general.Specs {
					if spec := spec.(*ast.TypeSpec); spec.Name.Name == name {
						return p.typeOrField(file, general, spec, previous, field)
					}
					previous = spec.End()
				}
			}
			previous = decl.End()
		}
	}
	return Declaration{Pos: p.Files[0].Package}
}

func (p *Package) typeOrField(file *ast.File, decl *ast.GenDecl, spec *ast.TypeSpec, previous token.Pos, field int) Declaration {
	if field < 0 && decl.Lparen.IsValid() {
		return p.commented(file, spec.Pos(), spec.Doc, max(previous, decl.Lparen))
	} else if field < 0 {
		return p.commented(file, spec.Pos(), decl.Doc, previous)
	}
	structType, ok := spec.Type.(*ast.StructType)
	if !ok {
		inherited := TypeName(file, spec.Type)
		if inherited != "" && !strings.Contains(inherited, ".") {
			inherited = p.Path + "." + inherited
		}
		return Declaration{Pos: spec.Pos(), Inherited: inherited}
	}
	previous = structType.Fields.Opening
	for _, f := range structType.Fields.List {
		field -= max(1, len(f.Names))
		if field < 0 {
			return p.commented(file, f.Pos(), f.Doc, previous)
		}
		previous = f.End()
	}
	return Declaration{Pos: spec.Pos()}
}

// commented returns the declaration at pos. The code before it ends at previous.
func (p *Package) commented(file *ast.File, pos token.Pos, doc *ast.CommentGroup, previous token.Pos) Declaration {
	declaration := Declaration{Pos: pos, Doc: doc}
	for _, comment := range file.Comments {
		if comment != doc && comment.Pos() > previous && comment.End() < pos && p.Position(comment.Pos()).Line > p.Position(previous).Line {
			declaration.Detached = comment
		}
	}
	return declaration
}

// Declares reports whether the package declares a constant, variable, type or function with the given name.
func (p *Package) Declares(name string) bool {
	if _, ok := p.Func(name); ok || p.Type(name) != nil {
		return true
	}
	for _, file := range p.Files {
		for _, decl := range file.Decls {
			if general, ok := decl.(*ast.GenDecl); ok && declaresValue(general, name) {
				return true
			}
		}
	}
	return false
}

func declaresValue(decl *ast.GenDecl, name string) bool {
	for _, spec := range decl.Specs {
		if value, ok := spec.(*ast.ValueSpec); ok {
			for _, ident := range value.Names {
				if ident.Name == name {
					return true
				}
			}
		}
	}
	return false
}
