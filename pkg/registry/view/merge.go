// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// The functions in this file work on JSON trees, in which nil is an absent value. A value is hidden where an object and its view
// differ.

var errListChange = errors.New("the update would remove or move list items that have fields that are hidden from you")

func equal(a, b any) bool { return reflect.DeepEqual(a, b) }

// branches are the children of several versions of one map or list, by key. An item of a list has its key fields,
// name or position as the key.
type branches struct {
	children []map[string]any
	// order holds the keys of each list. It is nil for maps.
	order      [][]string
	positional bool
}

// split matches the children of a value, its view, and other versions of it. It fails for scalars, and for lists in which
// it cannot tell which item the view omits.
func (s shape) split(value, view any, others ...any) (branches, bool) {
	var b branches
	var lists [][]any
	var hasMap, hasList bool
	for _, version := range append([]any{value, view}, others...) {
		fields, isMap := version.(map[string]any)
		items, isList := version.([]any)
		hasMap, hasList = hasMap || isMap, hasList || isList
		if version != nil && !isMap && !isList {
			return b, false
		}
		b.children, lists = append(b.children, fields), append(lists, items)
	}
	if !hasList || hasMap {
		return b, hasMap != hasList
	}
	if keys := s.listKeys(); len(keys) > 0 {
		keyOf := func(_ int, item any) string { return itemKeys(item, keys) }
		// Use other keys only if the view hides these. The request must not be able to choose how items are matched.
		if _, ok := splitLists(lists[:2], keyOf); ok {
			return splitLists(lists, keyOf)
		}
	}
	for _, field := range []string{"name", "type"} {
		if b, ok := splitLists(lists, func(_ int, item any) string { return itemKey(item, field) }); ok {
			return b, true
		}
	}
	b, _ = splitLists(lists, func(i int, _ any) string { return strconv.Itoa(i) })
	b.positional = true
	return b, len(lists[0]) == len(lists[1])
}

// itemKey identifies a scalar by its value, and an object by one field. It returns "" if there is no key.
func itemKey(item any, field string) string {
	if fields, ok := item.(map[string]any); ok {
		item = fields[field]
	}
	switch item.(type) {
	case nil, []any, map[string]any:
		return ""
	}
	return fmt.Sprintf("%#v", item)
}

// itemKeys identifies an object by several fields, of which some may be absent.
func itemKeys(item any, fields []string) string {
	var keys []string
	for _, field := range fields {
		keys = append(keys, itemKey(item, field))
	}
	return strings.Join(keys, ",")
}

// splitLists reports whether the keys are unique, and whether the first list has all keys of the second one, its view.
func splitLists(lists [][]any, keyOf func(int, any) string) (branches, bool) {
	var b branches
	for _, list := range lists {
		items, order := map[string]any{}, []string{}
		for i, item := range list {
			key := keyOf(i, item)
			if _, duplicate := items[key]; duplicate || key == "" {
				return b, false
			}
			items[key], order = item, append(order, key)
		}
		b.children, b.order = append(b.children, items), append(b.order, order)
	}
	return b, !slices.ContainsFunc(b.order[1], func(key string) bool { return b.children[0][key] == nil })
}

func (b branches) keys() map[string]any {
	all := map[string]any{}
	for _, children := range b.children {
		maps.Copy(all, children)
	}
	return all
}

// merger undoes changes to hidden values.
type merger struct {
	// viewIsOfWanted says which object the view belongs to. If it is false, the wanted object is an edited view of the stored one.
	viewIsOfWanted bool
	// ignored is set if a change was undone.
	ignored bool
	err     error
}

// restore returns wanted, with the stored value wherever view hides one.
func (m *merger) restore(at shape, stored, wanted, view any) any {
	// viewed is the value that view belongs to, and unchanged is what wanted equals if the user has not changed it.
	viewed, other, unchanged := stored, wanted, view
	if m.viewIsOfWanted {
		viewed, other, unchanged = wanted, stored, stored
	}
	if equal(viewed, view) {
		return wanted
	}
	if equal(wanted, unchanged) {
		return stored
	}
	b, ok := at.split(viewed, view, other)
	if _, isList := stored.([]any); isList && !m.viewIsOfWanted {
		cannotMatchItems := !ok && view != nil
		movesItems := ok && b.positional && !keepsPositions(view, wanted)
		if cannotMatchItems || movesItems {
			m.err = errListChange
		}
	}
	if !ok {
		m.ignored = true
		return stored
	}
	s, w := 0, 2
	if m.viewIsOfWanted {
		s, w = 2, 0
	}
	result := map[string]any{}
	for key := range b.keys() {
		storedChild, wantedChild, viewChild := b.children[s][key], b.children[w][key], b.children[1][key]
		if b.order != nil && !m.viewIsOfWanted && wantedChild == nil && viewChild != nil && !equal(storedChild, viewChild) {
			m.err = errListChange
		}
		_, present := b.children[w][key]
		child := m.restore(at.child(key), storedChild, wantedChild, viewChild)
		if child != nil || (present && wantedChild == nil) {
			result[key] = child
		}
	}
	if len(result) == 0 && (wanted == nil || (stored == nil && view == nil)) {
		return nil
	}
	if b.order == nil {
		return result
	}
	return joinList(result, b.order[w], b.order[s], b.children[w])
}

// keepsPositions reports whether the items of an edited list must be those of the original, because the edit changes one item
// or appends items.
func keepsPositions(original, edited any) bool {
	before, _ := original.([]any)
	after, _ := edited.([]any)
	if len(after) < len(before) {
		return false
	}
	changed := 0
	for i := range before {
		if !equal(before[i], after[i]) {
			changed++
		}
	}
	return changed == 0 || (changed == 1 && len(after) == len(before))
}

// joinList returns the items in the wanted order. Those that the wanted list lacks keep their stored position.
func joinList(items map[string]any, wantedOrder, storedOrder []string, wanted map[string]any) []any {
	list := []any{}
	for _, key := range wantedOrder {
		if item, ok := items[key]; ok {
			list = append(list, item)
		}
	}
	for i, key := range storedOrder {
		if _, isWanted := wanted[key]; !isWanted && items[key] != nil {
			list = slices.Insert(list, min(i, len(list)), items[key])
		}
	}
	return list
}

// reveals reports whether the view after an update shows a stored value that the view before it hid.
func (s shape) reveals(stored, before, after any) bool {
	if stored == nil || after == nil || equal(stored, before) || equal(before, after) {
		return false
	}
	b, ok := s.split(stored, before, after)
	if !ok {
		_, isList := stored.([]any)
		return isList || equal(stored, after)
	}
	for key, child := range b.children[0] {
		if s.child(key).reveals(child, b.children[1][key], b.children[2][key]) {
			return true
		}
	}
	return false
}

// erases reports whether result lacks a stored value that view hides.
func (s shape) erases(stored, view, result any) bool {
	if stored == nil || equal(stored, view) {
		return false
	}
	b, ok := s.split(stored, view, result)
	if !ok {
		return result == nil
	}
	for key, child := range b.children[0] {
		if s.child(key).erases(child, b.children[1][key], b.children[2][key]) {
			return true
		}
	}
	return false
}

// changesHidden reports whether the request changed a value that is hidden in the view of the result. The strategy, which turns
// the requested object into the result, may change hidden values.
func (s shape) changesHidden(stored, requested, result, view any) bool {
	if equal(result, view) || equal(requested, stored) || equal(result, stored) {
		return false
	}
	b, ok := s.split(result, view, stored, requested)
	if !ok {
		return true
	}
	for key := range b.keys() {
		if s.child(key).changesHidden(b.children[2][key], b.children[3][key], b.children[0][key], b.children[1][key]) {
			return true
		}
	}
	return false
}

// withAdditions returns stored with the values that it lacks and that result has, and their number. A list that differs counts
// as one value.
func withAdditions(stored, result any) (any, int) {
	if result == nil || equal(stored, result) {
		return stored, 0
	}
	resultFields, isMap := result.(map[string]any)
	if !isMap {
		if _, isList := result.([]any); isList || stored == nil || reflect.ValueOf(stored).IsZero() {
			return result, 1
		}
		return stored, 0
	}
	storedFields, _ := stored.(map[string]any)
	fields, total := map[string]any{}, 0
	maps.Copy(fields, storedFields)
	for key, child := range resultFields {
		var count int
		fields[key], count = withAdditions(storedFields[key], child)
		total += count
	}
	return fields, total
}
