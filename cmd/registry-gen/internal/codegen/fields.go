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
)

// markReachable adds the named types that the JSON of t can contain to a set.
func markReachable(t *types.Type, set map[*types.Type]bool) {
	if t == nil || set[t] {
		return
	}
	if named(t) {
		set[t] = true
	}
	if definesSchema(t) {
		return
	}
	for _, part := range []*types.Type{t.Key, t.Elem, t.Underlying} {
		markReachable(part, set)
	}
	for _, member := range t.Members {
		if jsonName(member) != "-" && (member.Embedded || token.IsExported(member.Name)) {
			markReachable(member.Type, set)
		}
	}
}

func compareTypes(a, b *types.Type) int { return strings.Compare(a.Name.String(), b.Name.String()) }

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
	for _, at := range g.sites() {
		if err := g.checkEncoding(at); err != nil {
			g.warnings.Add(g.position(at.owner, at.field), at.String(), "%s", err)
		}
	}
	for t := range g.reachable {
		if g.local[t.Name.Package] == nil || definesSchema(t) || isGeneric(t) {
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

// checkEncoding returns the reason why a field that can be generated would not work in every request.
func (g *Generator) checkEncoding(at site) error {
	if _, custom := customSchema(at.owner); at.field < 0 || custom {
		return nil
	}
	member := at.owner.Members[at.field]
	name, t := jsonName(member), member.Type
	if name == "-" || (!member.Embedded && !token.IsExported(member.Name)) {
		return nil
	}
	for depth := 0; depth < 10 && encodingPatch(t) == "" && (t.Elem != nil || t.Underlying != nil); depth++ { // a type can contain itself
		t = cmp.Or(t.Elem, t.Underlying)
	}
	_, tagged := reflect.StructTag(member.Tags).Lookup("json")
	switch {
	case hasJSONOption(member, "string"):
		return errors.New(`server-side apply and managedFields do not support the json option "string"; use a string type`)
	case t == types.Uint64 || t == types.Uintptr:
		return errors.New("server-side apply and managedFields do not support uint64; use int64")
	case name != "" && slices.ContainsFunc(at.owner.Members, func(m types.Member) bool { return inlines(m, name) }):
		return fmt.Errorf("an inlined struct also has a field with the JSON name %q", name)
	case g.local[at.owner.Name.Package] == nil && (t.Kind == types.Interface || (t.Kind == types.Struct && t.Name.String() == "time.Time")):
		return g.checkType(t)
	case g.local[at.owner.Name.Package] == nil && member.Embedded && !tagged:
		return errors.New(`server-side apply requires a json tag, such as json:",inline"`)
	}
	return nil
}

func inlines(member types.Member, name string) bool {
	return member.Embedded && jsonName(member) == "" && fieldType(member.Type, name) != nil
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

func isGeneric(t *types.Type) bool { return named(t) && strings.Contains(t.Name.Name, "[") }

func (g *Generator) checkType(t *types.Type) error {
	if isGeneric(t) {
		return fmt.Errorf("the generic type %s is not supported in an API; declare a type without parameters", t.Name.Name)
	}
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
