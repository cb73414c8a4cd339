// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdparity

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
)

// mutator makes seeded changes to objects.
type mutator struct {
	*rand.Rand
	// seen holds the values of all examples by field name. They give valid changes, and reach the rules across fields.
	seen map[string][]any
}

// position is a place in an object. siblings is nil for a list item.
type position struct {
	name     string
	value    any
	siblings object
	set      func(any)
}

func positions(value any, name string) (all []position) {
	items, _ := value.([]any)
	for i, item := range items {
		all = append(append(all, position{name + "[]", item, nil, func(v any) { items[i] = v }}), positions(item, name+"[]")...)
	}
	fields, _ := value.(object)
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		all = append(append(all, position{key, fields[key], fields, func(v any) { fields[key] = v }}), positions(fields[key], key)...)
	}
	return all
}

func valuesByName(examples []object) map[string][]any {
	seen := map[string][]any{}
	for _, example := range examples {
		for _, p := range positions(example, "") {
			seen[p.name] = append(seen[p.name], p.value)
		}
	}
	return seen
}

func pick[T any](m mutator, from ...T) T { return from[m.IntN(len(from))] }

// mutate returns a copy of an object with one or two changes in the named top-level field.
func (m mutator) mutate(original object, field string) object {
	changed := runtime.DeepCopyJSON(original)
	for range 1 + m.IntN(2) {
		if _, ok := changed[field]; !ok {
			break
		}
		top := position{field, changed[field], changed, func(v any) { changed[field] = v }}
		m.change(pick(m, append(positions(changed[field], field), top)...))
	}
	return changed
}

func (m mutator) change(p position) {
	items, isList := p.value.([]any)
	fields, isMap := p.value.(object)
	switch choice := m.IntN(10); {
	case choice < 2 && p.siblings != nil:
		delete(p.siblings, p.name)
	case choice < 5 && len(m.seen[p.name]) > 0:
		p.set(runtime.DeepCopyJSONValue(pick(m, m.seen[p.name]...)))
	case choice == 5:
		p.set(pick[any](m, nil, nil, "text", int64(7), 1.5, true, []any{}, object{}))
	case isList && len(items) > 0:
		p.set(pick(m, []any{}, append(items, runtime.DeepCopyJSONValue(items[0])), items[1:]))
	case isMap:
		fields[pick(m, "unknown", "Name", "weight", "name")] = pick[any](m, int64(0), "a", nil)
	default:
		p.set(m.scalarLike(p.value))
	}
}

func (m mutator) scalarLike(value any) any {
	switch value := value.(type) {
	case bool:
		return !value
	case int64:
		return pick[int64](m, 0, 0, -1, value+1, 65536)
	}
	return pick(m, "", "", "other", "Not Valid!", "/a/../b", "*.example.com", "90s", strings.Repeat("x", 300))
}
