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

func strategicMergePatchCost(patch []byte, object runtime.Object) (int64, error) {
	var changes map[string]any
	if err := json.Unmarshal(patch, &changes); err != nil {
		return 0, nil // the patch handler reports the malformed patch
	}
	stored, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return 0, err
	}
	schema, err := strategicpatch.NewPatchMetaFromStruct(object)
	if err != nil {
		return 0, err
	}
	cost := comparisonCost * comparisons(stored, []map[string]any{changes}, schema, false)
	// Estimating the sort is itself expensive, so do it only when it can change the outcome.
	if cost > maxSteps/maxReorderFactor && cost <= maxSteps {
		cost = comparisonCost * comparisons(stored, []map[string]any{changes}, schema, true)
	}
	return cost, nil
}

// change summarizes the patches to one field.
type change struct {
	// patches is the number of patches that set the field.
	patches int64
	// maps holds the patches if the field is a map. items holds the patches to its elements if the field is a list of maps.
	maps, items []map[string]any
	// The numbers of ordinary items, $patch directives and $setElementOrder entries.
	written, deleted, ordered int
	// orders holds the lists that determine the order of the merged items.
	orders [][]any
	// directed is true if the field name has a directive prefix. The list is then compared regardless of its patch strategy.
	directed bool
	// replaced is true if the list contains "$patch: replace".
	replaced bool
}

// comparisons returns the number of list item comparisons needed to merge patches into object, one after another. There are
// several patches when a list repeats a merge key. If sorted is true, the result includes the cost of reordering lists.
func comparisons(object map[string]any, patches []map[string]any, schema strategicpatch.LookupPatchMeta, sorted bool) int64 {
	var sum int64
	for field, c := range changes(patches) {
		old, exists := object[field]
		if !exists && c.patches < 2 && c.ordered == 0 {
			continue // copied without merging
		}
		if len(c.maps) > 0 {
			inner, meta, err := schema.LookupPatchMetadataForStruct(field)
			if err != nil {
				continue // the patch handler fails in the same way
			}
			known, _ := old.(map[string]any)
			if !slices.Contains(meta.GetPatchStrategies(), "replace") {
				sum += comparisons(known, c.maps, inner, sorted)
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
			sum += nestedComparisons(items, c.items, key, inner, sorted)
		}
	}
	return sum
}

// nestedComparisons sums comparisons over the items of a list with the given merge key.
func nestedComparisons(items []any, changes []map[string]any, key string, schema strategicpatch.LookupPatchMeta, sorted bool) int64 {
	patches := map[any][]map[string]any{}
	for _, c := range changes {
		if name := mergeKeyOf(c, key); name != nil {
			patches[name] = append(patches[name], c)
		}
	}
	var sum int64
	for _, item := range items {
		object, _ := item.(map[string]any)
		if name := mergeKeyOf(object, key); len(patches[name]) > 0 {
			sum += comparisons(object, patches[name], schema, sorted)
			// The patches apply only to the first item with this merge key.
			delete(patches, name)
		}
	}
	for _, added := range patches {
		if len(added) > 1 { // a single new item is copied without merging
			sum += comparisons(nil, added, schema, sorted)
		}
	}
	return sum
}

// sorting returns the additional comparisons needed to put a list in the order of the patches.
func (c *change) sorting(items []any, key string) int64 {
	var sum int64
	for _, order := range c.orders {
		places := make(map[any]int, len(order))
		for i, item := range order {
			places[mergeKeyOf(item, key)] = i
		}
		var found []int
		for _, item := range items {
			if place, ok := places[mergeKeyOf(item, key)]; ok {
				found = append(found, place)
			}
		}
		sort.SliceStable(found, func(i, j int) bool {
			if found[i] >= found[j] {
				return false
			}
			// Each comparison scans the order list for both items. Only about half of the comparisons reach this line,
			// so count twice.
			sum += 2 * int64(found[i]+found[j])
			return true
		})
		if c.patches > 1 {
			items = append(slices.Clip(items), order...)
		}
	}
	return sum
}

// mergeKeyOf returns the merge key value if item is a map, and otherwise item itself. It returns nil for an incomparable value.
func mergeKeyOf(item any, key string) any {
	if m, ok := item.(map[string]any); ok {
		item = m[key]
	}
	if item == nil || !reflect.TypeOf(item).Comparable() {
		return nil
	}
	return item
}

// changes groups the content of patches by field.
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
			// Skip a $deleteFromPrimitiveList of primitive values, which is cheap. Count the other forms: with maps, the directive merges
			// those maps, and with an empty list, it sorts the stored list.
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
