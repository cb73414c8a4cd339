// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import (
	"fmt"
	"math"
	"slices"
	"strings"

	smdschema "sigs.k8s.io/structured-merge-diff/v6/schema"
)

// fieldType is a position in a structured-merge-diff schema. In the zero value the type is unknown.
type fieldType struct {
	schema *smdschema.Schema
	smdschema.Atom
	// inAtomic is true inside an atomic list or map. The field manager does not track the owners of map entries there.
	inAtomic bool
}

func (t fieldType) child(ref smdschema.TypeRef, parent smdschema.ElementRelationship) fieldType {
	atom, _ := t.schema.Resolve(ref) // a type that cannot be resolved is treated as unknown
	return fieldType{t.schema, atom, t.inAtomic || parent == smdschema.Atomic}
}

func (t fieldType) field(name string) fieldType {
	if t.Map == nil {
		return fieldType{inAtomic: t.inAtomic}
	}
	ref := t.Map.ElementType
	if field, ok := t.Map.FindField(name); ok {
		ref = field.Type
	}
	return t.child(ref, t.Map.ElementRelationship)
}

func (t fieldType) item() fieldType {
	if t.List == nil {
		return fieldType{inAtomic: t.inAtomic}
	}
	return t.child(t.List.ElementType, t.List.ElementRelationship)
}

// itemKey returns a string that identifies an item in an associative list. keyFields names the list's key fields. In a set, the
// item itself is the key.
func (t fieldType) itemKey(item any, keyFields []string) string {
	fields, ok := item.(map[string]any)
	if !ok || t.Map == nil {
		return fmt.Sprint(item)
	}
	var key strings.Builder
	for _, name := range keyFields {
		value, ok := fields[name]
		if !ok {
			field, _ := t.Map.FindField(name)
			value = field.Default
		}
		fmt.Fprintf(&key, "%q", fmt.Sprint(value))
	}
	return key.String()
}

// sumOfSquares estimates the cost of merging the live and applied values of a field. It adds up the squared length of every
// granular map and associative list in the merged value. Either value may be nil.
func (e *CostEstimator) sumOfSquares(t fieldType, name string, live, applied any) float64 {
	var sum float64
	liveMap, _ := live.(map[string]any)
	appliedMap, _ := applied.(map[string]any)
	if len(liveMap)+len(appliedMap) > 0 {
		sum += e.mapSquares(t, liveMap, appliedMap)
	}
	liveList, _ := live.([]any)
	appliedList, _ := applied.([]any)
	if len(liveList)+len(appliedList) > 0 {
		sum += e.listSquares(t, name, liveList, appliedList)
	}
	return sum
}

func (e *CostEstimator) mapSquares(t fieldType, live, applied map[string]any) float64 {
	sum, length := 0.0, float64(len(live))
	for name, value := range live {
		sum += e.sumOfSquares(t.field(name), name, value, applied[name])
	}
	for name, value := range applied {
		if _, counted := live[name]; !counted {
			length++
			sum += e.sumOfSquares(t.field(name), name, nil, value)
		}
	}
	if t.inAtomic || (t.Map != nil && t.Map.ElementRelationship == smdschema.Atomic) {
		return sum
	}
	return sum + length*length
}

func (e *CostEstimator) listSquares(t fieldType, name string, live, applied []any) float64 {
	// Count an associative list even inside an atomic value, because schema validation still indexes its items.
	if t.List != nil && t.List.ElementRelationship == smdschema.Associative {
		return e.associativeSquares(t, live, applied)
	}
	if t.List == nil && name == "managedFields" {
		return 0 // this field is atomic in every kind
	}
	itemType := t.item()
	sumOf := func(items []any) (sum float64) {
		for _, item := range items {
			sum += e.sumOfSquares(itemType, "", item, nil)
		}
		return sum
	}
	before, after := sumOf(live), sumOf(applied)
	if t.List != nil {
		return max(before, after) // the list is atomic, so the applied list replaces the live one
	}
	// Without a schema, assume the worst: the list is associative, and all nested items end up in one list.
	sum := before + after + 2*math.Sqrt(before*after)
	if e.sets[name] || slices.ContainsFunc(live, isMap) || slices.ContainsFunc(applied, isMap) {
		length := float64(len(live) + len(applied))
		sum += length * length
	}
	return sum
}

// associativeSquares is like sumOfSquares, but for an associative list. An item that is in both lists counts only once, so that
// reapplying an accepted configuration does not exceed the limit.
func (e *CostEstimator) associativeSquares(t fieldType, live, applied []any) float64 {
	itemType := t.item()
	unmatched := map[string][]any{}
	for _, item := range applied {
		key := itemType.itemKey(item, t.List.Keys)
		unmatched[key] = append(unmatched[key], item)
	}
	sum, length := 0.0, float64(len(live))
	for _, item := range live {
		var match any
		if len(applied) > 0 {
			if key := itemType.itemKey(item, t.List.Keys); len(unmatched[key]) > 0 {
				match, unmatched[key] = unmatched[key][0], unmatched[key][1:]
			}
		}
		sum += e.sumOfSquares(itemType, "", item, match)
	}
	for _, items := range unmatched {
		for _, item := range items {
			length++
			sum += e.sumOfSquares(itemType, "", nil, item)
		}
	}
	return sum + length*length
}

func isMap(value any) bool {
	_, ok := value.(map[string]any)
	return ok
}
