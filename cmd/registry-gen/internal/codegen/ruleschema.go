// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"go/token"
	"reflect"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
)

// ruleSet selects the rules that a schemaBuilder adds to the structure of a type.
type ruleSet int

const (
	noRules ruleSet = iota
	// allRules are the rules that the server enforces in any way.
	allRules
	// uncheckedRules are those that generated Go code does not check.
	uncheckedRules
	// extraRules are those that controller-tools does not know.
	extraRules
)

// schemaBuilder builds a structural schema from Go types and their tags.
type schemaBuilder struct {
	*Generator
	rules ruleSet
	// shallow omits the contents of nested structs, to which an OpenAPI definition only refers.
	shallow bool
	// validated is set if the kind has code from validation-gen.
	validated bool
	// upstreamRules includes the rules of the types of Kubernetes.
	upstreamRules bool
	// skip is a field whose list type and items are checked by other means.
	skip site

	parents []*types.Type
	// unkeyed counts the enclosing lists whose items cannot be matched with their previous values.
	unkeyed int
}

func (b *schemaBuilder) schema(t *types.Type) crd.Schema {
	t = dereference(t)
	s, custom := customSchema(t)
	switch {
	case custom:
	case b.shallow && t.Kind == types.Struct && len(b.parents) > 0:
		return crd.Schema{Type: "object"}
	case slices.Contains(b.parents, t):
		b.reportRecursion(t)
		return anyValue()
	default:
		b.parents = append(b.parents, t)
		s = b.structure(t)
		b.parents = b.parents[:len(b.parents)-1]
	}
	if named(t) {
		b.addRules(site{t, -1}, &s)
	}
	return s
}

func (b *schemaBuilder) structure(t *types.Type) crd.Schema {
	switch {
	case t.Kind == types.Alias:
		return b.schema(t.Underlying)
	case t.Kind == types.Struct:
		s := crd.Schema{Type: "object", Properties: map[string]crd.Schema{}}
		b.addFields(t, &s)
		return s
	case t.Kind == types.Map:
		values := b.schema(t.Elem)
		return crd.Schema{Type: "object", AdditionalProperties: &apiextensionsv1.JSONSchemaPropsOrBool{Allows: true, Schema: &values}}
	case t.Kind == types.Slice && t.Elem == types.Byte:
		return crd.Schema{Type: "string", Format: "byte"}
	case t.Kind == types.Slice:
		items := b.schema(t.Elem)
		return crd.Schema{Type: "array", Items: &apiextensionsv1.JSONSchemaPropsOrArray{Schema: &items}}
	case t == types.String:
		return crd.Schema{Type: "string"}
	case t == types.Bool:
		return crd.Schema{Type: "boolean"}
	case t == types.Float32 || t == types.Float64:
		return crd.Schema{Type: "number"}
	case t.Kind == types.Builtin:
		return crd.Schema{Type: "integer"}
	}
	return anyValue()
}

func (b *schemaBuilder) addFields(t *types.Type, s *crd.Schema) {
	for i, member := range t.Members {
		field, name := site{t, i}, jsonName(member)
		switch inlined := dereference(member.Type); {
		case name == "-" || (!member.Embedded && !token.IsExported(member.Name)):
		case member.Embedded && name == "":
			if inlined.Kind == types.Struct && !slices.Contains(b.parents, inlined) {
				b.parents = append(b.parents, inlined)
				b.addFields(inlined, s)
				b.parents = b.parents[:len(b.parents)-1]
				b.addRules(site{inlined, -1}, s)
				b.addRules(field, s)
			}
		case member.Embedded && member.Name == "ObjectMeta" && len(b.parents) == 1:
			s.Properties[name] = crd.Schema{Type: "object"}
		default:
			if name == "" {
				name = member.Name
			}
			s.Properties[name] = b.field(field)
			if b.required(field) {
				s.Required = append(s.Required, name)
			}
		}
	}
}

func (b *schemaBuilder) field(field site) crd.Schema {
	t, rules, upstreamRules, unkeyed := field.valueType(), b.rules, b.upstreamRules, b.unkeyed
	if field == b.skip || dereference(t).Name.String() == "k8s.io/apimachinery/pkg/apis/meta/v1.ObjectMeta" {
		b.upstreamRules = false
	}
	if b.hasTag(field, "k8s:opaqueType") && rules != allRules {
		b.rules = noRules
	}
	keyed := func(s site) bool { return b.hasTag(s, "listMapKey", "k8s:listMapKey") }
	if underlying(dereference(t)).Kind == types.Slice && !keyed(field) && !keyed(site{dereference(t), -1}) {
		b.unkeyed++
	}
	s := b.schema(t)
	b.rules, b.upstreamRules, b.unkeyed = rules, upstreamRules, unkeyed
	if hasJSONOption(field.owner.Members[field.field], "string") {
		return crd.Schema{Type: "string"}
	}
	b.addRules(field, &s)
	return s
}

// reportRecursion warns if rules are lost because a structural schema cannot refer to itself.
func (b *schemaBuilder) reportRecursion(t *types.Type) {
	if b.rules != uncheckedRules || b.upstream(t.Name.Package) || b.recursive[t] {
		return
	}
	b.recursive[t] = true
	if _, found := b.uncheckedSchema(t, schemaBuilder{validated: b.validated}); found {
		b.warnings.Add(b.position(t, -1), t.Name.Name, "the type contains itself, so only the +k8s: validation tags of this module apply to nested values; check the other rules in a strategy")
	}
}

// uncheckedSchema returns a schema with the rules of t that generated Go code does not check, or false if there are none. b holds
// the options.
func (g *Generator) uncheckedSchema(t *types.Type, b schemaBuilder) (crd.Schema, bool) {
	b.Generator, b.rules = g, uncheckedRules
	s := b.schema(t)
	return s, !reflect.DeepEqual(s, g.structureOf(t))
}

func (g *Generator) structureOf(t *types.Type) crd.Schema {
	return (&schemaBuilder{Generator: g}).schema(t)
}

func anyValue() crd.Schema { return crd.Schema{XPreserveUnknownFields: new(true)} }

// customSchema returns the schema of a type that does not have the usual JSON encoding.
func customSchema(t *types.Type) (crd.Schema, bool) {
	switch strings.TrimPrefix(t.Name.String(), "k8s.io/apimachinery/pkg/") {
	case "apis/meta/v1.Time", "apis/meta/v1.MicroTime":
		return crd.Schema{Type: "string", Format: "date-time"}, true
	case "apis/meta/v1.Duration":
		return crd.Schema{Type: "string"}, true
	case "api/resource.Quantity", "util/intstr.IntOrString":
		return crd.Schema{XIntOrString: true}, true
	}
	switch {
	case definesSchema(t) || hasMethod(t, "MarshalJSON"):
		return anyValue(), true
	case hasMethod(t, "MarshalText"):
		return crd.Schema{Type: "string"}, true
	}
	return crd.Schema{}, false
}

// hasMethod reports whether t declares a method or gets it from an embedded struct.
func hasMethod(t *types.Type, name string) bool {
	return t.Methods[name] != nil || slices.ContainsFunc(t.Members, func(m types.Member) bool {
		return m.Embedded && (dereference(m.Type).Methods[name] != nil || (m.Type.Kind == types.Struct && hasMethod(m.Type, name)))
	})
}

func hasJSONOption(member types.Member, option string) bool {
	return slices.Contains(strings.Split(reflect.StructTag(member.Tags).Get("json"), ",")[1:], option)
}

// children calls visit for each schema directly inside s, with its counterpart in other or nil. The step is in the notation of
// field paths. Changes to the first schema are kept.
func children(s, other *crd.Schema, visit func(step string, child, counterpart *crd.Schema)) {
	for name, child := range s.Properties {
		if counterpart, ok := other.Properties[name]; ok {
			visit("."+name, &child, &counterpart)
		} else {
			visit("."+name, &child, nil)
		}
		s.Properties[name] = child
	}
	if items := itemsOf(s); items != nil {
		visit("[*]", items, itemsOf(other))
	}
	if values := valuesOf(s); values != nil {
		visit("[*]", values, valuesOf(other))
	}
}

func itemsOf(s *crd.Schema) *crd.Schema {
	if s.Items == nil {
		return nil
	}
	return s.Items.Schema
}

func valuesOf(s *crd.Schema) *crd.Schema {
	if s.AdditionalProperties == nil {
		return nil
	}
	return s.AdditionalProperties.Schema
}
