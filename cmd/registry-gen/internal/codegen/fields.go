// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

func (g *Generator) markReachable(t *types.Type) {
	if t == nil || g.reachable[t] {
		return
	}
	if named(t) {
		g.reachable[t] = true
	}
	if definesSchema(t) {
		return
	}
	for _, part := range []*types.Type{t.Key, t.Elem, t.Underlying} {
		g.markReachable(part)
	}
	for _, member := range t.Members {
		if jsonName(member) != "-" && (member.Embedded || token.IsExported(member.Name)) {
			g.markReachable(member.Type)
		}
	}
}

func named(t *types.Type) bool {
	return t.Name.Package != "" && (t.Kind == types.Struct || t.Kind == types.Alias)
}

// definesSchema reports whether a type's schema comes from its methods instead of its fields, as with metav1.Time.
func definesSchema(t *types.Type) bool {
	return t.Methods["OpenAPISchemaType"] != nil || t.Methods["OpenAPIDefinition"] != nil || t.Methods["OpenAPIV3Definition"] != nil
}

func jsonName(member types.Member) string {
	name, _, _ := strings.Cut(reflect.StructTag(member.Tags).Get("json"), ",")
	return name
}

func underlying(t *types.Type) *types.Type {
	for t.Kind == types.Alias {
		t = t.Underlying
	}
	return t
}

// check reports the fields that the server could not store, copy or describe.
func (g *Generator) check(problems *problem.List) {
	for _, v := range g.versions {
		if v.isSpoke() && !slices.ContainsFunc(v.group.Resources, func(r declaration.Resource) bool { return g.lookup(v.path, r.Kind) != nil }) {
			problems.Add(v.Marker.Pos, v.Marker.String(), "%s defines none of the declared kinds", g.local[v.path].Dir)
		}
	}
	for t := range g.reachable {
		if g.local[t.Name.Package] == nil || definesSchema(t) {
			continue
		}
		if t.Kind == types.Alias {
			if err := cmp.Or(g.checkType(t.Underlying), checkDefault(t, t.CommentLines)); err != nil {
				problems.Add(g.position(t, -1), t.Name.Name, "%s", err)
			}
		}
		for i, member := range t.Members {
			if err := g.checkField(member, t.Members[:i]); err != nil {
				problems.Add(g.position(t, i), t.Name.Name+"."+member.Name, "%s", err)
			}
		}
	}
}

func (g *Generator) checkField(member types.Member, earlier []types.Member) error {
	name := jsonName(member)
	_, tagged := reflect.StructTag(member.Tags).Lookup("json")
	switch {
	case !token.IsExported(member.Name):
		return errors.New("the fields of an API type must be exported")
	case name == "-":
		return nil
	case member.Embedded && (member.Name == "ObjectMeta" || member.Name == "ListMeta") && name != "metadata":
		return errors.New(`requires the tag json:"metadata,omitempty"`)
	case member.Embedded && !tagged:
		return errors.New(`requires a json tag, such as json:",inline"`)
	case !member.Embedded && name == "":
		return errors.New("requires a json tag with the field's name")
	case name != "" && slices.ContainsFunc(earlier, func(other types.Member) bool { return jsonName(other) == name }):
		return fmt.Errorf("another field already has the JSON name %q", name)
	}
	return cmp.Or(g.checkType(member.Type), checkListKeys(member), checkDefault(member.Type, member.CommentLines))
}

func (g *Generator) checkType(t *types.Type) error {
	switch t.Kind {
	case types.Builtin, types.Alias:
		return nil
	case types.Map:
		if underlying(t.Key) != types.String {
			return fmt.Errorf("the keys of %s must be strings", t)
		}
		return g.checkType(t.Elem)
	case types.Pointer, types.Slice:
		return g.checkType(t.Elem)
	case types.Struct:
		return g.checkStruct(t)
	case types.Interface:
		return errors.New("an interface has no schema; use runtime.RawExtension for arbitrary JSON objects")
	}
	if t.Name.Name == "invalid type" {
		return errors.New("the type is undefined; check its name and the file's imports")
	}
	return fmt.Errorf("the type %s is not supported in an API", t)
}

func (g *Generator) checkStruct(t *types.Type) error {
	switch {
	case t.Name.String() == "time.Time":
		return errors.New("time.Time has no schema; use metav1.Time")
	case !named(t) || !token.IsExported(t.Name.Name):
		return errors.New("a struct type needs an exported name to have a schema")
	case g.local[t.Name.Package] != nil || t.IsAssignable() || strings.HasPrefix(t.Name.Package, "k8s.io/api/"):
		return nil
	}
	// DeepCopyInto is usually in a generated file, which gengo does not load, so search the source.
	files, _ := filepath.Glob(filepath.Join(g.context.Universe.Package(t.Name.Package).Dir, "*.go"))
	for _, file := range files {
		if text, err := os.ReadFile(file); err == nil && bytes.Contains(text, []byte(t.Name.Name+") DeepCopyInto(")) {
			return nil
		}
	}
	return fmt.Errorf("%s is not an API type: it has no DeepCopyInto method", t)
}

func dereference(t *types.Type) *types.Type {
	if t.Kind == types.Pointer {
		return t.Elem
	}
	return t
}

// position returns the source position of the field with the given index in t. If there is no such field, it returns the position
// of t, which must be a type in this module.
func (g *Generator) position(t *types.Type, field int) token.Position {
	pkg := g.local[t.Name.Package]
	spec := pkg.Type(t.Name.Name)
	if spec == nil {
		return pkg.Position(pkg.Files[0].Package)
	}
	if fields := source.Fields(spec); field >= 0 && field < len(fields) {
		return pkg.Position(fields[field])
	}
	return pkg.Position(spec.Pos())
}
