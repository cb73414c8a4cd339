// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package source

import (
	"bytes"
	"go/ast"
	"go/token"
	"io/fs"
	"iter"
	"path"
	"strings"
)

// Dir returns the directory of an import path, or false if the path is outside the module.
func (t *Tree) Dir(importPath string) (string, bool) {
	return strings.CutPrefix(importPath, t.Module+"/")
}

// HasFunc reports whether a function with the given name is declared in a file whose name matches the glob pattern. Unlike
// Package.Files, the search includes generated files and tests.
func (p *Package) HasFunc(pattern, name string) bool {
	files, _ := fs.Glob(p.files, path.Join(p.Dir, pattern))
	for _, file := range files {
		if text, err := fs.ReadFile(p.files, file); err == nil && DeclaresFunc(text, name) {
			return true
		}
	}
	return false
}

// DeclaresFunc reports whether text, which must be gofmt-formatted Go source, declares a function with the given name.
func DeclaresFunc(text []byte, name string) bool {
	return bytes.Contains(text, []byte("\nfunc "+name+"("))
}

// Types yields the type declarations of a file.
func Types(file *ast.File) iter.Seq[*ast.TypeSpec] {
	return func(yield func(*ast.TypeSpec) bool) {
		for _, decl := range file.Decls {
			general, ok := decl.(*ast.GenDecl)
			if !ok || general.Tok != token.TYPE {
				continue
			}
			for _, spec := range general.Specs {
				if !yield(spec.(*ast.TypeSpec)) {
					return
				}
			}
		}
	}
}

// Type returns the declaration of a type, or nil.
func (p *Package) Type(name string) *ast.TypeSpec {
	_, spec := p.typeInFile(name)
	return spec
}

func (p *Package) typeInFile(name string) (*ast.File, *ast.TypeSpec) {
	for _, file := range p.Files {
		for spec := range Types(file) {
			if spec.Name.Name == name {
				return file, spec
			}
		}
	}
	return nil, nil
}

// Fields returns the position of each field of a struct type, in order.
func Fields(spec *ast.TypeSpec) []token.Pos {
	structType, ok := spec.Type.(*ast.StructType)
	if !ok {
		return nil
	}
	var positions []token.Pos
	for _, field := range structType.Fields.List {
		for range max(1, len(field.Names)) {
			positions = append(positions, field.Pos())
		}
	}
	return positions
}

// JSONLiteral returns a Go string literal for JSON text.
func JSONLiteral(text string) string {
	// These characters can occur only in JSON strings, and are not allowed in a raw Go string.
	return "`" + strings.NewReplacer("`", `\u0060`, "\ufeff", `\ufeff`).Replace(text) + "`"
}

// Alias returns the type that an alias refers to, in the format of Param.Type. It is empty if the package has no such alias.
func (p *Package) Alias(name string) string {
	if file, spec := p.typeInFile(name); spec != nil && spec.Assign.IsValid() {
		return TypeName(file, spec.Type)
	}
	return ""
}
