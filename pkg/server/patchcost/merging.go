// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patchcost

import (
	"reflect"
	"slices"
	"sort"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
)

// The directives of strategic merge patches that matter here:
// https://github.com/kubernetes/community/blob/master/contributors/devel/sig-api-machinery/strategic-merge-patch.md
const (
	directive  = "$patch"
	orderOf    = "$setElementOrder/"
	deleteFrom = "$deleteFromPrimitiveList/"
)

func ofStrategicMergePatch(patch []byte, object runtime.Object) (int64, error) {
	var changes map[string]any
	if err := json.Unmarshal(patch, &changes); err != nil {
		return 0, nil //nolint:nilerr // as Check says
	}
	stored, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return 0, err
	}
	schema, err := strategicpatch.NewPatchMetaFromStruct(object)
	if err != nil {
		return 0, err
	}
	cost := pair * pairs(stored, []map[string]any{changes}, schema, false)
	// It takes a while to look at the order of items, and matters to few.
	if cost > limit/disorder && cost <= limit {
		cost = pair * pairs(stored, []map[string]any{changes}, schema, true)
	}
	return cost, nil
}

// change is what patches do to a field.
type change struct {
	// patches is how many have a value for the field.
	patches int64
	// maps are for a map, items for those in a list of maps.
	maps, items []map[string]any
	// written is how many items of lists stay, deleted how many say what is to go, and ordered how many say in which order others are.
	written, deleted, ordered int
	// orders are the lists that others are sorted by.
	orders [][]any
	// directed tells that a directive is in the name of the field: its list is compared whatever the strategy is.
	directed bool
	// replaced is true if the list contains "$patch: replace".
	replaced bool
}

// pairs returns how many items are compared when patches are merged into a map, one after the other. There are several when a list
// has items with the same key. sorted tells to count what it takes to sort them as well.
func pairs(object map[string]any, patches []map[string]any, schema strategicpatch.LookupPatchMeta, sorted bool) int64 {
	var sum int64
	for field, c := range changes(patches) {
		old, there := object[field]
		if !there && c.patches < 2 && c.ordered == 0 {
			continue // it's taken as it is
		}
		if len(c.maps) > 0 {
			inner, meta, err := schema.LookupPatchMetadataForStruct(field)
			if err != nil {
				continue // and so it is for whoever applies the patch
			}
			known, _ := old.(map[string]any)
			if !slices.Contains(meta.GetPatchStrategies(), "replace") {
				sum += pairs(known, c.maps, inner, sorted)
			}
		}
		inner, merge, err := schema.LookupPatchMetadataForSlice(field)
		if err != nil || !c.directed && !slices.Contains(merge.GetPatchStrategies(), "merge") {
			continue
		}
		items, _ := old.([]any)
		if c.replaced && c.patches == 1 && c.deleted == 1 && !c.directed {
			// The stored items are discarded. The new ones are still sorted, which compares them with each other.
			sum += int64(len(items)) + int64(c.written)*int64(c.written)
			continue
		}
		all := int64(len(items) + c.written)
		sum += max(c.patches, 1) * all * (all + int64(c.deleted+c.ordered))
		key := merge.GetPatchMergeKey()
		if sorted {
			sum += c.sorting(items, key)
		}
		if key != "" {
			sum += pairsWithin(items, c.items, key, inner, sorted)
		}
	}
	return sum
}

// pairsWithin is the sum of pairs for the items of a list, which are told apart by key.
func pairsWithin(items []any, changes []map[string]any, key string, schema strategicpatch.LookupPatchMeta, sorted bool) int64 {
	patches := map[any][]map[string]any{}
	for _, c := range changes {
		if name := nameOf(c, key); name != nil {
			patches[name] = append(patches[name], c)
		}
	}
	var sum int64
	for _, item := range items {
		object, _ := item.(map[string]any)
		if name := nameOf(object, key); len(patches[name]) > 0 {
			sum += pairs(object, patches[name], schema, sorted)
			// Further items with that key are left alone.
			delete(patches, name)
		}
	}
	for _, added := range patches {
		if len(added) > 1 { // one alone is taken as it is
			sum += pairs(nil, added, schema, sorted)
		}
	}
	return sum
}

// sorting returns how many items are looked at to bring those of a list into the order of the patches, beyond what pairs counts for a list that has it.
func (c *change) sorting(items []any, key string) int64 {
	var sum int64
	for _, order := range c.orders {
		places := make(map[any]int, len(order))
		for i, item := range order {
			places[nameOf(item, key)] = i
		}
		var found []int
		for _, item := range items {
			if place, ok := places[nameOf(item, key)]; ok {
				found = append(found, place)
			}
		}
		sort.SliceStable(found, func(i, j int) bool {
			if found[i] >= found[j] {
				return false
			}
			// A comparison looks for two of them from the beginning of the order, and half of all end here.
			sum += 2 * int64(found[i]+found[j])
			return true
		})
		if c.patches > 1 {
			items = append(slices.Clip(items), order...)
		}
	}
	return sum
}

// nameOf returns what an item is told apart by: its key, if it's a map. It's nil for what can't be compared.
func nameOf(item any, key string) any {
	if m, ok := item.(map[string]any); ok {
		item = m[key]
	}
	if item == nil || !reflect.TypeOf(item).Comparable() {
		return nil
	}
	return item
}

// changes gathers what patches say of each field.
func changes(patches []map[string]any) map[string]*change {
	out := map[string]*change{}
	for _, patch := range patches {
		if _, whole := patch[directive]; whole {
			continue
		}
		for name, value := range patch {
			list, _ := value.([]any)
			field, order := strings.CutPrefix(name, orderOf)
			field, deletion := strings.CutPrefix(field, deleteFrom)
			// Maps are merged, not deleted. An empty list sorts the one that is there.
			if deletion && len(list) > 0 && !slices.ContainsFunc(list, isMap) {
				continue
			}
			c := out[field]
			if c == nil {
				c = &change{}
				out[field] = c
			}
			c.directed = c.directed || order || deletion
			if len(list) > 0 {
				c.orders = append(c.orders, list)
			}
			if order {
				c.ordered += len(list)
				continue
			}
			c.patches++
			if m, ok := value.(map[string]any); ok {
				c.maps = append(c.maps, m)
			}
			c.add(list)
		}
	}
	return out
}

func (c *change) add(list []any) {
	for _, item := range list {
		m, _ := item.(map[string]any)
		if _, marked := m[directive]; marked {
			c.deleted++
			c.replaced = c.replaced || m[directive] == "replace"
			continue
		}
		c.written++
		if m != nil {
			c.items = append(c.items, m)
		}
	}
}
