// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"encoding/json"
	"maps"
	"reflect"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
)

// absent stands for a missing key, which is not the same as null.
type absent struct{}

// change holds the JSON values at one position of an object that Go code may have changed.
type change struct {
	// document is the value as the client wrote it.
	document any
	// before and after are the value as the Go type encodes it, before and after the change.
	before, after any
	// replacement has the meaning and the list lengths of after. The parts that changed are taken from it.
	replacement any
	// schema is optional. If it gives a boolean or a number a default, a removed value becomes an explicit zero.
	schema *structuralschema.Structural
	// hides is true if a struct that was set to zero loses the fields that the Go type lacks too, as a view requires.
	hides bool
}

// apply returns the document with the change. Whatever did not change keeps its spelling: an explicit false, an omitted struct,
// "1m" for "1m0s", or a field that the Go type lacks.
func (c change) apply() any {
	if reflect.DeepEqual(c.before, c.after) {
		return c.document
	}
	switch after := c.after.(type) {
	case map[string]any:
		document, inDocument := c.document.(map[string]any)
		if before, ok := c.before.(map[string]any); ok || inDocument {
			return c.applyToMap(document, before, after)
		}
	case []any:
		document, _ := c.document.([]any)
		if before, ok := c.before.([]any); ok && len(before) == len(document) {
			return c.applyToList(document, before, after)
		}
	case absent:
		if c.schema != nil && c.schema.Default.Object != nil {
			switch c.before.(type) {
			case bool:
				return false
			case int64, float64:
				return int64(0)
			}
		}
		return absent{}
	}
	return c.replacement
}

func (c change) applyToMap(document, before, after map[string]any) map[string]any {
	if c.hides && isZero(after) && !isZero(before) {
		return after
	}
	result := map[string]any{}
	maps.Copy(result, document)
	keys := maps.Clone(after)
	maps.Copy(keys, before)
	replacement, _ := c.replacement.(map[string]any)
	for key := range keys {
		child := change{valueOf(document, key), valueOf(before, key), valueOf(after, key), valueOf(after, key), propertyOf(c.schema, key), c.hides}
		if value, ok := replacement[key]; ok {
			child.replacement = value
		}
		result[key] = child.apply()
		if _, removed := result[key].(absent); removed {
			delete(result, key)
		}
	}
	return result
}

// applyToList matches the items by value, so that they can move. It matches the others by their keys or, if no item has moved, by index.
func (c change) applyToList(document, before, after []any) []any {
	unused := map[string][]int{}
	for i, item := range before {
		key := listKey(item)
		unused[key] = append(unused[key], i)
	}
	replacement, _ := c.replacement.([]any)
	if len(replacement) != len(after) {
		replacement = after
	}
	result, moved := make([]any, len(after)), len(before) != len(after)
	var changed []int
	taken := make([]bool, len(before))
	for i, item := range after {
		key := listKey(item)
		if len(unused[key]) == 0 {
			changed = append(changed, i)
			continue
		}
		moved = moved || unused[key][0] != i
		taken[unused[key][0]] = true
		result[i], unused[key] = document[unused[key][0]], unused[key][1:]
	}
	byID, from := map[string][]int{}, map[int]int{}
	for j, item := range before {
		if id := c.itemID(item); id != "" && !taken[j] {
			byID[id] = append(byID[id], j)
		}
	}
	for _, i := range changed {
		if id := c.itemID(after[i]); len(byID[id]) == 1 {
			from[i], moved = byID[id][0], moved || byID[id][0] != i
			delete(byID, id)
		}
	}
	for _, i := range changed {
		j, found := from[i]
		if !found {
			j = i
		}
		result[i] = replacement[i]
		if found || !moved {
			result[i] = change{document[j], before[j], after[i], replacement[i], itemsOf(c.schema), c.hides}.apply()
		}
	}
	return result
}

// itemID returns the values of the list's map keys in an item, or else its name or type. It returns "" if there is none.
func (c change) itemID(item any) string {
	fields, _ := item.(map[string]any)
	if c.schema != nil && len(c.schema.XListMapKeys) > 0 {
		var values []any
		for _, key := range c.schema.XListMapKeys {
			values = append(values, fields[key])
		}
		return listKey(values)
	}
	for _, key := range []string{"name", "type"} {
		if !isZero(fields[key]) {
			return key + listKey(fields[key])
		}
	}
	return ""
}

// isZero reports whether a value is how Go encodes a zero value.
func isZero(value any) bool {
	switch value := value.(type) {
	case map[string]any:
		for _, child := range value {
			if !isZero(child) {
				return false
			}
		}
		return true
	case []any:
		return false
	}
	return value == nil || value == "" || value == false || value == int64(0)
}

func listKey(item any) string {
	key, _ := json.Marshal(item) // the item was decoded from JSON
	return string(key)
}

func valueOf(object map[string]any, key string) any {
	if value, ok := object[key]; ok {
		return value
	}
	return absent{}
}

func propertyOf(s *structuralschema.Structural, key string) *structuralschema.Structural {
	if s == nil {
		return nil
	}
	if property, ok := s.Properties[key]; ok {
		return &property
	}
	if s.AdditionalProperties != nil {
		return s.AdditionalProperties.Structural
	}
	return nil
}

func itemsOf(s *structuralschema.Structural) *structuralschema.Structural {
	if s == nil {
		return nil
	}
	return s.Items
}
