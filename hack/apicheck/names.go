// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"go/types"
	"slices"
	"strings"
)

// exportedNames returns the exported names of a package, with the fields and methods of its types as "Type.Member".
func exportedNames(pkg *types.Package, module string) []string {
	var names []string
	for _, name := range pkg.Scope().Names() {
		object := pkg.Scope().Lookup(name)
		if !object.Exported() {
			continue
		}
		names = append(names, name)
		if _, isType := object.(*types.TypeName); !isType {
			continue
		}
		for _, member := range members(object.Type()) {
			// A member from another importable package is that package's API, even if an alias or embedding shows it here.
			if member.Exported() && (member.Pkg() == pkg || isInternal(member.Pkg(), module)) {
				names = append(names, name+"."+member.Name())
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// isInternal reports whether pkg is an internal package of the module. The methods of error have no package.
func isInternal(pkg *types.Package, module string) bool {
	if pkg == nil {
		return false
	}
	dir, ours := strings.CutPrefix(pkg.Path(), module+"/")
	return ours && strings.Contains("/"+dir+"/", "/internal/")
}

// members returns the methods and fields of a type, including the promoted ones.
func members(t types.Type) []types.Object {
	found := fields(t, map[types.Type]bool{})
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	for method := range types.NewMethodSet(t).Methods() {
		found = append(found, method.Obj())
	}
	return found
}

func fields(t types.Type, seen map[types.Type]bool) []types.Object {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	structure, ok := t.Underlying().(*types.Struct)
	if !ok || seen[structure] {
		return nil
	}
	seen[structure] = true
	var found []types.Object
	for field := range structure.Fields() {
		found = append(found, field)
		if field.Embedded() {
			found = append(found, fields(field.Type(), seen)...)
		}
	}
	return found
}
