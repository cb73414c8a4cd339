// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package source

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"slices"
)

// Method is a method of a type. Unlike in Funcs, Param.Type also describes slices, and looks through aliases and type
// parameters.
type Method struct {
	Func
	// Promoted is set for a method of an embedded field.
	Promoted bool
	// Unreachable is set if Go does not select the method, because a field or method that is no deeper has its name.
	Unreachable bool
}

// Methods returns the method set of a pointer to a type of the package in dir, and the unreachable methods. The least deep
// come first. It is empty if there is no such type, and an error if an embedded type cannot be read.
func (t *Tree) Methods(dir, typeName string) ([]Method, error) {
	pkg, err := t.loadOwn(t.ImportPath(dir))
	if errors.Is(err, ErrNoPackage) {
		return nil, nil
	} else if err != nil || pkg.Type(typeName) == nil {
		return nil, err
	}
	var methods []Method
	// These have the names and the types of the lower depths. A type can embed a pointer to itself.
	shadowed, visited := map[string]int{}, map[*ast.TypeSpec]bool{}
	level := []typeUse{{scope{tree: t, pkg: pkg}, ast.NewIdent(typeName)}}
	for depth := 0; len(level) > 0; depth++ {
		found := members{names: map[string]int{}, skip: maps.Clone(visited), visited: visited}
		for _, use := range level {
			own := map[string]Func{}
			if err := found.addType(use, own, true); err != nil {
				return nil, err
			}
			for _, name := range slices.Sorted(maps.Keys(own)) {
				found.names[name]++
				found.methods = append(found.methods, own[name])
			}
		}
		for _, f := range found.methods {
			unreachable := shadowed[f.Name]+found.names[f.Name] > 1
			methods = append(methods, Method{Func: f, Promoted: depth > 0, Unreachable: unreachable})
		}
		maps.Copy(shadowed, found.names)
		level = found.embedded
	}
	return methods, nil
}

// typeUse is a type as it is written in a scope.
type typeUse struct {
	scope
	expr ast.Expr
}

// members collects the fields and methods at one depth of embedding.
type members struct {
	methods  []Func
	embedded []typeUse
	// names counts both fields and methods.
	names         map[string]int
	skip, visited map[*ast.TypeSpec]bool
}

// addType adds the fields of a type to m, and its methods to own. declared is false for the B of "type A B", whose
// declared methods A does not have.
func (m *members) addType(use typeUse, own map[string]Func, declared bool) error {
	switch e := ast.Unparen(use.expr).(type) {
	case *ast.StructType:
		m.addFields(use.scope, e)
		return nil
	case *ast.InterfaceType:
		for _, field := range e.Methods.List {
			if signature, ok := field.Type.(*ast.FuncType); ok && len(field.Names) == 1 {
				own[field.Names[0].Name] = use.method(field.Names[0], signature)
			} else if err := m.addType(typeUse{use.scope, field.Type}, own, false); err != nil {
				return err
			}
		}
		return nil
	}
	t, err := use.declaration(use.expr, use.tree.load)
	if t == nil || m.skip[t.spec] {
		return err
	}
	if err := t.checkVariants(); err != nil {
		return err
	}
	if declared {
		m.visited[t.spec] = true
		t.addDeclared(own)
	}
	return m.addType(typeUse{t.scope, t.spec.Type}, own, declared && t.spec.Assign.IsValid())
}

// checkVariants fails if build constraints select what t embeds, because one generated file must suit every build.
func (t *namedType) checkVariants() error {
	for _, file := range t.pkg.Files {
		for other := range Types(file) {
			if other.Name.Name == t.spec.Name.Name && !slices.Equal(methodSources(other), methodSources(t.spec)) {
				return fmt.Errorf("%s is declared with different methods at %s and %s; use a named field instead of embedding it",
					other.Name.Name, t.pkg.Position(t.spec.Pos()), t.pkg.Position(other.Pos()))
			}
		}
	}
	return nil
}

// methodSources returns the types from which a declaration takes methods.
func methodSources(spec *ast.TypeSpec) (sources []string) {
	structType, isStruct := spec.Type.(*ast.StructType)
	if !isStruct {
		return []string{types.ExprString(spec.Type)}
	}
	for _, field := range structType.Fields.List {
		if len(field.Names) == 0 {
			sources = append(sources, types.ExprString(field.Type))
		}
	}
	return sources
}

func (m *members) addFields(s scope, structType *ast.StructType) {
	for _, field := range structType.Fields.List {
		for _, name := range field.Names {
			m.names[name.Name]++
		}
		if len(field.Names) == 0 {
			nameExpr, _ := splitType(field.Type)
			_, name := s.qualify(nameExpr)
			m.names[name]++
			m.embedded = append(m.embedded, typeUse{s, field.Type})
		}
	}
}

// addDeclared adds the exported methods whose receiver is t or a pointer to it.
func (t *namedType) addDeclared(own map[string]Func) {
	for _, file := range t.pkg.Files {
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || len(fieldsOf(f.Recv)) != 1 || !f.Name.IsExported() {
				continue
			}
			receiver, parameters := splitType(f.Recv.List[0].Type)
			s := scope{tree: t.tree, pkg: t.pkg, file: file, arguments: t.bind(parameters)}
			if slices.Contains(s.spell(receiver), t.pkg.Path+"."+t.spec.Name.Name) {
				own[f.Name.Name] = s.method(f.Name, f.Type)
			}
		}
	}
}

func (s scope) method(name *ast.Ident, signature *ast.FuncType) Func {
	return Func{Name: name.Name, Pos: s.pkg.Position(name.Pos()), Params: s.params(signature.Params), Results: s.params(signature.Results)}
}
