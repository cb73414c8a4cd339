// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fuzz

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"reflect"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
)

const (
	maxItems = 3
	// malformedOneIn sets how often a value gets a wrong type or an unknown field: 1 time in 400. It applies only if the
	// generator's invalidRate is not zero.
	malformedOneIn = 400
)

// Generate returns the unstructured DaemonSet for a seed and sequence number. It may be valid or invalid.
func Generate(seed, n uint64) map[string]any {
	random := rand.New(rand.NewPCG(seed, n))
	g := &generator{Rand: random, values: newValues(), density: pick(random, 0.05, 0.1, 0.2, 0.35)}
	if g.IntN(3) > 0 {
		g.invalidRate = pick(random, 0.004, 0.015, 0.05)
	}
	object := g.daemonSet()
	if g.invalidRate == 0 || g.IntN(3) > 0 {
		repair(object)
	}
	return object
}

type generator struct {
	*rand.Rand

	values      *values
	density     float64 // the probability that an optional field is set
	invalidRate float64 // the probability that a value is invalid
}

func pick[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }

func (g *generator) maybe(probability float64) bool { return g.Float64() < probability }

func (g *generator) daemonSet() map[string]any {
	spec, _ := g.fill(place{typ: reflect.TypeFor[appsv1.DaemonSetSpec](), field: "DaemonSet.spec"}).(map[string]any)
	if spec == nil {
		spec = map[string]any{}
	}
	labels := map[string]any{"app": "x"}
	if !g.maybe(g.invalidRate) {
		spec["selector"] = map[string]any{"matchLabels": labels}
	}
	if template, ok := spec["template"].(map[string]any); ok && !g.maybe(g.invalidRate) {
		meta, _ := template["metadata"].(map[string]any)
		if meta == nil {
			meta = map[string]any{}
		}
		meta["labels"] = labels
		template["metadata"] = meta
	}
	return map[string]any{"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": map[string]any{"name": "x"}, "spec": spec}
}

// place describes the field for which a value is generated.
type place struct {
	typ   reflect.Type
	field string // the enclosing struct and field, such as Container.image
}

func (g *generator) fill(at place) any {
	if at.typ.Kind() == reflect.Pointer {
		at.typ = at.typ.Elem()
	}
	if g.invalidRate > 0 && g.IntN(malformedOneIn) == 0 {
		return pick[any](g.Rand, nil, "text", int64(7), true, []any{}, map[string]any{}, map[string]any{"nobodyKnows": "this"})
	}
	if value, ok := g.predefinedValue(at); ok {
		return value
	}
	switch at.typ.Kind() {
	case reflect.Struct:
		return g.object(at.typ)
	case reflect.Slice:
		return g.list(at)
	case reflect.Map:
		return g.table(at)
	case reflect.Bool:
		return g.IntN(2) == 0
	case reflect.String:
		return "a"
	case reflect.Int32, reflect.Int64:
		return int64(1 + g.IntN(20))
	default:
		return nil
	}
}

// predefinedValue picks one of the predefined values for a field. It looks up "Type.field" first, then the type name, and then
// the field name alone.
func (g *generator) predefinedValue(at place) (any, bool) {
	_, name, _ := strings.Cut(at.field, ".")
	for _, key := range []string{at.field, at.typ.Name(), name} {
		from, ok := g.values.choices[key]
		if !ok || (key == name && !fitsType(at.typ, from)) {
			continue
		}
		if len(from.invalid) > 0 && g.maybe(g.invalidRate) {
			return g.clone(pick(g.Rand, from.invalid...)), true
		}
		if len(from.valid) > 0 && !(at.typ.Kind() == reflect.Struct && g.maybe(g.invalidRate)) {
			return g.clone(pick(g.Rand, from.valid...)), true
		}
	}
	return nil, false
}

// fitsType reports whether the candidate values suit type t. The check is needed because fields with the same name can have
// different types. For example, "mode" is a number in some structs and a string in others.
func fitsType(t reflect.Type, candidates choice) bool {
	text := len(candidates.valid) > 0 && strings.HasPrefix(candidates.valid[0], `"`)
	switch t.Kind() {
	case reflect.String:
		return text
	case reflect.Int32, reflect.Int64:
		return !text
	default:
		return false
	}
}

func (g *generator) clone(text string) any {
	var out any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if decoder.Decode(&out) != nil {
		return text
	}
	return withIntegers(out)
}

// withIntegers converts each json.Number to int64 or float64, the types used in unstructured objects.
func withIntegers(value any) any {
	switch value := value.(type) {
	case json.Number:
		if n, err := value.Int64(); err == nil {
			return n
		}
		f, _ := value.Float64() // an overflow to infinity is acceptable
		return f
	case map[string]any:
		for key, item := range value {
			value[key] = withIntegers(item)
		}
	case []any:
		for i, item := range value {
			value[i] = withIntegers(item)
		}
	}
	return value
}

// object generates a struct that has all required fields and some optional ones. For a union type, it sets only one field.
func (g *generator) object(t reflect.Type) any {
	out := map[string]any{}
	fields := fieldsOf(t)
	only := ""
	if g.values.unions[t.Name()] && !g.maybe(g.invalidRate) {
		only = g.fieldToFill(t, fields)
	}
	for _, f := range fields {
		if f.inline {
			if inner, ok := g.fill(place{f.typ, t.Name()}).(map[string]any); ok {
				maps.Copy(out, inner)
			}
			continue
		}
		key := t.Name() + "." + f.name
		switch {
		case only != "" && f.name != only:
			continue
		case only == f.name:
		case g.values.forbidden[key]:
			if !g.maybe(g.invalidRate) {
				continue
			}
		case f.required || g.values.required[key]:
			if g.maybe(g.invalidRate / 2) {
				continue
			}
		case !g.maybe(g.optionalRate(t)):
			continue
		}
		out[f.name] = g.fill(place{f.typ, key})
	}
	return out
}

// optionalRate returns the probability of setting each optional field. It is lower for large structs.
func (g *generator) optionalRate(t reflect.Type) float64 {
	if t.NumField() < 10 {
		return min(1, 3*g.density)
	}
	return g.density
}

func (g *generator) fieldToFill(t reflect.Type, fields []field) string {
	var names []string
	for _, f := range fields {
		if !g.values.forbidden[t.Name()+"."+f.name] {
			names = append(names, f.name)
		}
	}
	if common := g.values.common[t.Name()]; len(common) > 0 && g.IntN(3) > 0 {
		names = common
	}
	return pick(g.Rand, names...)
}

func (g *generator) list(at place) any {
	n := 1 + g.IntN(maxItems)
	if g.maybe(g.invalidRate) {
		n = 0
	}
	out := make([]any, 0, n)
	for range n {
		out = append(out, g.fill(place{at.typ.Elem(), at.field}))
	}
	return out
}

func (g *generator) table(at place) any {
	out := map[string]any{}
	for range 1 + g.IntN(maxItems) {
		key, ok := g.fill(place{at.typ.Key(), at.field + "[key]"}).(string)
		if !ok {
			continue
		}
		out[key] = g.fill(place{at.typ.Elem(), at.field + "[value]"})
	}
	return out
}

type field struct {
	name             string
	typ              reflect.Type
	required, inline bool
}

func fieldsOf(t reflect.Type) []field {
	var out []field
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case name == "-" || !f.IsExported():
		case name == "":
			out = append(out, field{typ: f.Type, inline: true})
		default:
			out = append(out, field{name: name, typ: f.Type, required: !strings.Contains(options, "omitempty")})
		}
	}
	return out
}
