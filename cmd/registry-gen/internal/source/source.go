// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package source parses a module's Go packages without type checking, so that declarations and strategies can be read
// while the generated code is missing or stale.
package source

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"strconv"
	"strings"
)

// GeneratedPrefix starts the name of every generated file.
const GeneratedPrefix = "zz_generated."

// ErrNoPackage is returned for a directory that does not exist or has no Go files.
var ErrNoPackage = errors.New("no Go package")

// Tree is the source of a module.
type Tree struct {
	// FS is rooted at the module root. Positions are relative to it.
	FS fs.FS
	// Module is the module's path.
	Module string
	// Fset holds the positions of all parsed files.
	Fset *token.FileSet

	// complete caches the packages that include their generated files, by import path.
	complete map[string]*Package
}

// NewTree returns the Tree for a module. The files argument must be rooted at the module's root directory.
func NewTree(files fs.FS, module string) *Tree {
	return &Tree{FS: files, Module: module, Fset: token.NewFileSet(), complete: map[string]*Package{}}
}

// Package is a parsed package, without its tests and generated files. Build constraints are ignored.
type Package struct {
	// Dir is relative to the module's root, with slashes; Path is the import path; Name is the name in the package clause.
	Dir, Path, Name string
	// Files are sorted by name.
	Files []*ast.File

	fset  *token.FileSet
	files fs.FS
}

// ImportPath returns the import path of a directory of the module.
func (t *Tree) ImportPath(dir string) string {
	return path.Join(t.Module, dir)
}

// Package parses the package in dir. It returns ErrNoPackage if there is none. A syntax error includes the file and line.
func (t *Tree) Package(dir string) (*Package, error) {
	return t.parse(t.FS, dir, t.ImportPath(dir), "", false)
}

// parse parses a package. Its positions have file names that start with root.
func (t *Tree) parse(files fs.FS, dir, importPath, root string, withGenerated bool) (*Package, error) {
	entries, err := fs.ReadDir(files, dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	pkg := &Package{Dir: dir, Path: importPath, fset: t.Fset, files: files}
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if !withGenerated && strings.HasPrefix(name, GeneratedPrefix) {
			continue
		}
		file := path.Join(dir, name)
		text, err := fs.ReadFile(files, file)
		if err != nil {
			return nil, err
		}
		parsed, err := parser.ParseFile(t.Fset, path.Join(root, file), text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		pkg.Files = append(pkg.Files, parsed)
		pkg.Name = parsed.Name.Name
	}
	if len(pkg.Files) == 0 {
		return nil, fmt.Errorf("%s: %w", dir, ErrNoPackage)
	}
	return pkg, nil
}

// Fset returns the file set that records source positions for the package's files.
func (p *Package) Fset() *token.FileSet {
	return p.fset
}

// Position returns the position of a node of one of the package's files.
func (p *Package) Position(pos token.Pos) token.Position {
	return p.fset.Position(pos)
}

// Comment returns the position of the first line of the package comment that starts with the given prefix.
func (p *Package) Comment(prefix string) (token.Position, bool) {
	for _, file := range p.Files {
		if file.Doc == nil {
			continue
		}
		for _, line := range file.Doc.List {
			if strings.HasPrefix(strings.TrimLeft(line.Text, "/ "), prefix) {
				return p.Position(line.Pos()), true
			}
		}
	}
	return token.Position{}, false
}

// Func is a function, not a method, of a package.
type Func struct {
	Name string
	// Pos is the position of the function's name.
	Pos token.Position
	// Params and Results have one entry per value, so "a, b int" is two entries.
	Params, Results []Param
}

// Param is a parameter or a result of a function.
type Param struct {
	// Pos is the position of the parameter's type.
	Pos token.Position
	// Type is the qualified name, such as "k8s.io/utils/clock.PassiveClock". Local and predeclared types have no import path, and
	// pointers start with "*". It is empty for other types, such as slices.
	Type string
	// Source is the type as it is written.
	Source string
	// Aliases are the names that lead to Type, in the same format. Only methods have them.
	Aliases []string
}

// Func returns the function with the given name, or false if the package has none.
func (p *Package) Func(name string) (Func, bool) {
	for _, f := range p.Funcs() {
		if f.Name == name {
			return f, true
		}
	}
	return Func{}, false
}

// Funcs returns the package's functions in source order.
func (p *Package) Funcs() []Func {
	var funcs []Func
	for _, file := range p.Files {
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || f.Recv != nil {
				continue
			}
			funcs = append(funcs, Func{
				Name:    f.Name.Name,
				Pos:     p.Position(f.Name.Pos()),
				Params:  p.params(file, f.Type.Params),
				Results: p.params(file, f.Type.Results),
			})
		}
	}
	return funcs
}

func (p *Package) params(file *ast.File, list *ast.FieldList) []Param {
	var params []Param
	if list == nil {
		return nil
	}
	for _, f := range list.List {
		for range max(1, len(f.Names)) {
			params = append(params, Param{
				Pos:    p.Position(f.Type.Pos()),
				Type:   TypeName(file, f.Type),
				Source: formatType(f.Type),
			})
		}
	}
	return params
}

// TypeName returns the name of a type in the format of Param.Type.
func TypeName(file *ast.File, expr ast.Expr) string {
	switch e := expr.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.StarExpr:
		if name := TypeName(file, e.X); name != "" {
			return "*" + name
		}
	case *ast.SelectorExpr:
		pkg, ok := e.X.(*ast.Ident)
		if !ok {
			return ""
		}
		if imported := importPath(file, pkg.Name); imported != "" {
			return imported + "." + e.Sel.Name
		}
	}
	return ""
}

func formatType(expr ast.Expr) string {
	switch e := expr.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.StarExpr:
		return "*" + formatType(e.X)
	case *ast.SelectorExpr:
		return formatType(e.X) + "." + e.Sel.Name
	case *ast.ArrayType:
		return "[]" + formatType(e.Elt)
	case *ast.Ellipsis:
		return "..." + formatType(e.Elt)
	case *ast.MapType:
		return "map[" + formatType(e.Key) + "]" + formatType(e.Value)
	case *ast.FuncType:
		return "func"
	case *ast.InterfaceType:
		return "interface"
	case *ast.IndexListExpr:
		var arguments []string
		for _, index := range e.Indices {
			arguments = append(arguments, formatType(index))
		}
		return formatType(e.X) + "[" + strings.Join(arguments, ", ") + "]"
	case *ast.IndexExpr:
		return formatType(e.X) + "[" + formatType(e.Index) + "]"
	}
	return "another type"
}

// importPath returns the path of the package that the file imports under the given name, or "". Without type information, it has
// to guess the name of an import that has no alias. It tries the last path element and, if that is a version, the
// element before it.
func importPath(file *ast.File, name string) string {
	for _, spec := range file.Imports {
		imported, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			continue // unreachable: the parser rejects invalid import paths
		}
		if spec.Name != nil {
			if spec.Name.Name == name {
				return imported
			}
			continue
		}
		dir, last := path.Split(imported)
		if last == name || (IsVersion(last) && path.Base(dir) == name) {
			return imported
		}
	}
	return ""
}

// IsVersion reports whether a path element is a Kubernetes API version, such as v1 or v2beta3.
func IsVersion(element string) bool {
	rest, ok := strings.CutPrefix(element, "v")
	if !ok || rest == "" || rest[0] < '1' || rest[0] > '9' {
		return false
	}
	rest = strings.TrimLeft(rest, "0123456789")
	for _, stage := range []string{"alpha", "beta"} {
		if number, ok := strings.CutPrefix(rest, stage); ok && number != "" {
			rest = number
			break
		}
	}
	return strings.Trim(rest, "0123456789") == ""
}
