// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package source

import (
	"go/ast"
	"strings"
)

// Methods returns the methods that are declared on a type or on a pointer to it, in source order. Unlike in Funcs, Param.Type
// also describes slices, and looks through the package's type aliases.
func (p *Package) Methods(typeName string) []Func {
	var methods []Func
	for _, file := range p.Files {
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if ok && f.Recv != nil && len(f.Recv.List) == 1 && strings.TrimPrefix(formatType(f.Recv.List[0].Type), "*") == typeName {
				methods = append(methods, Func{
					Name: f.Name.Name, Pos: p.Position(f.Name.Pos()), Params: p.resolved(file, f.Type.Params), Results: p.resolved(file, f.Type.Results),
				})
			}
		}
	}
	return methods
}

func (p *Package) resolved(file *ast.File, list *ast.FieldList) []Param {
	params := p.params(file, list)
	for i, param := range params {
		name := strings.TrimLeft(param.Source, "[]*")
		prefix := strings.TrimSuffix(param.Source, name)
		if qualifier, member, qualified := strings.Cut(name, "."); qualified {
			if imported := importPath(file, qualifier); imported != "" {
				params[i].Type = prefix + imported + "." + member
			}
		} else if target := p.Alias(name); target != "" {
			params[i].Type = prefix + target
		} else {
			params[i].Type = param.Source
		}
	}
	return params
}

// Alias returns the type that an alias refers to, in the format of Param.Type. It is empty if the package has no such alias.
func (p *Package) Alias(name string) string {
	for _, file := range p.Files {
		for spec := range Types(file) {
			if spec.Name.Name == name && spec.Assign.IsValid() {
				return TypeName(file, spec.Type)
			}
		}
	}
	return ""
}
