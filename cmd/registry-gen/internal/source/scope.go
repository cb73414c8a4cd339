// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package source

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strconv"
)

// maxSteps ends a cycle of type declarations, which the compiler rejects.
const maxSteps = 100

// spellings are the names of one type, in the format of Param.Type: any aliases, and then its own.
type spellings []string

// scope resolves the type names in one declaration.
type scope struct {
	tree *Tree
	pkg  *Package
	file *ast.File
	// arguments has the value of each type parameter.
	arguments map[string]spellings
	// steps counts the declarations that led here.
	steps int
}

// namedType is the declaration of a type, with the type arguments of one use.
type namedType struct {
	scope
	spec     *ast.TypeSpec
	instance []spellings
}

// splitType returns the name and the type arguments of T, *T or T[A, B].
func splitType(expr ast.Expr) (name ast.Expr, arguments []ast.Expr) {
	switch e := ast.Unparen(expr).(type) {
	case *ast.StarExpr:
		return splitType(e.X)
	case *ast.IndexExpr:
		return e.X, []ast.Expr{e.Index}
	case *ast.IndexListExpr:
		return e.X, e.Indices
	default:
		return e, nil
	}
}

// qualify returns the package and the name of a type. The package is empty if the type is predeclared or unknown, and
// the name is empty for a type literal.
func (s scope) qualify(expr ast.Expr) (pkgPath, name string) {
	switch e := expr.(type) {
	case *ast.Ident:
		if s.pkg.Type(e.Name) != nil {
			return s.pkg.Path, e.Name
		}
		return s.findImport(".", func(pkg *Package) bool { return e.IsExported() && pkg.Type(e.Name) != nil }), e.Name
	case *ast.SelectorExpr:
		qualifier := formatType(e.X)
		if imported := importPath(s.file, qualifier); imported != "" {
			return imported, e.Sel.Name
		}
		return s.findImport("", func(pkg *Package) bool {
			return slices.ContainsFunc(pkg.Files, func(file *ast.File) bool { return file.Name.Name == qualifier })
		}), e.Sel.Name
	}
	return "", ""
}

// findImport returns the first matching package that the file imports with the given explicit name, or "".
func (s scope) findImport(name string, matches func(*Package) bool) string {
	for _, spec := range s.file.Imports {
		given := ""
		if spec.Name != nil {
			given = spec.Name.Name
		}
		if given != name {
			continue
		}
		imported, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
		if pkg, err := s.tree.load(imported); err == nil && matches(pkg) {
			return imported
		}
	}
	return ""
}

// declaration returns nil for a predeclared type and for a type literal.
func (s scope) declaration(expr ast.Expr, load func(string) (*Package, error)) (_ *namedType, err error) {
	nameExpr, arguments := splitType(expr)
	pkgPath, name := s.qualify(nameExpr)
	switch {
	case name == "", pkgPath == "" && types.Universe.Lookup(name) != nil:
		return nil, nil
	case pkgPath == "":
		return nil, fmt.Errorf("cannot find the type %s", formatType(nameExpr))
	case s.steps == maxSteps:
		return nil, fmt.Errorf("the type %s refers to itself", name)
	}
	t := &namedType{tree: s.tree, pkg: s.pkg, steps: s.steps + 1}
	if pkgPath != s.pkg.Path {
		if t.pkg, err = load(pkgPath); err != nil {
			return nil, err
		}
	}
	t.file, t.spec = t.pkg.typeInFile(name)
	if t.spec == nil {
		return nil, fmt.Errorf("%s has no type %s", pkgPath, name)
	}
	for _, argument := range arguments {
		t.instance = append(t.instance, s.spell(argument))
	}
	var parameters []ast.Expr
	for _, field := range fieldsOf(t.spec.TypeParams) {
		for _, parameter := range field.Names {
			parameters = append(parameters, parameter)
		}
	}
	t.arguments = t.bind(parameters)
	return t, nil
}

// bind gives the type arguments the names that a declaration or a method's receiver has for them.
func (t *namedType) bind(parameters []ast.Expr) map[string]spellings {
	bound := map[string]spellings{}
	for i := range min(len(parameters), len(t.instance)) {
		bound[formatType(parameters[i])] = t.instance[i]
	}
	return bound
}

// spell returns nil for an unknown package. It follows only the aliases of this module and of the scope's package,
// because finding other packages is slow.
func (s scope) spell(expr ast.Expr) spellings {
	switch e := ast.Unparen(expr).(type) {
	case *ast.StarExpr:
		return s.spell(e.X).withPrefix("*")
	case *ast.ArrayType:
		return s.spell(e.Elt).withPrefix("[]")
	case *ast.Ident:
		if argument, ok := s.arguments[e.Name]; ok {
			return argument
		}
	}
	nameExpr, _ := splitType(expr)
	pkgPath, name := s.qualify(nameExpr)
	if _, qualified := nameExpr.(*ast.SelectorExpr); qualified && pkgPath == "" {
		return nil
	} else if pkgPath == "" {
		return spellings{formatType(expr)}
	}
	names := spellings{pkgPath + "." + name}
	if t, err := s.declaration(expr, s.tree.loadOwn); err == nil && t.spec.Assign.IsValid() {
		names = append(names, t.spell(t.spec.Type)...)
	}
	return names
}

func (names spellings) withPrefix(prefix string) (prefixed spellings) {
	for _, name := range names {
		prefixed = append(prefixed, prefix+name)
	}
	return prefixed
}

func (s scope) params(list *ast.FieldList) (params []Param) {
	for _, field := range fieldsOf(list) {
		param := Param{Pos: s.pkg.Position(field.Type.Pos()), Source: formatType(field.Type)}
		if names := s.spell(field.Type); len(names) > 0 {
			param.Aliases, param.Type = names[:len(names)-1], names[len(names)-1]
		}
		params = append(params, slices.Repeat([]Param{param}, max(1, len(field.Names)))...)
	}
	return params
}

func fieldsOf(list *ast.FieldList) []*ast.Field {
	if list == nil {
		return nil
	}
	return list.List
}
