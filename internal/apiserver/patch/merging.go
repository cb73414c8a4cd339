// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import (
	"reflect"
	"slices"
	"sort"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
)

// These strategic merge patch directives affect the cost. See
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
	cost := comparisonCost * countComparisons(stored, []map[string]any{changes}, schema, false)
	// Estimating the cost of reordering lists is itself expensive, so do it only if that cost could make the total exceed
	// maxSteps.
	if cost > maxSteps/maxReorderFactor && cost <= maxSteps {
		cost = comparisonCost * countComparisons(stored, []map[string]any{changes}, schema, true)
	}
	return cost, nil
}

// change summarizes the patches to one field.
type change struct {
	// patches is the number of patches that set the field.
	patches int64
	// maps holds the patches if the field is a map. items holds the patches to its elements if the field is a list of maps.
	maps, items []map[string]any
	// written counts ordinary list items, deleted counts $patch directives, and ordered counts $setElementOrder entries.
	written, deleted, ordered int
	// orders holds the lists that determine the order of the merged items.
	orders [][]any
	// hasDirectivePrefix is true if the field has a $setElementOrder or $deleteFromPrimitiveList directive. These directives
	// compare list items regardless of the patch strategy.
	hasDirectivePrefix bool
	// replaced is true if the list contains "$patch: replace".
	replaced bool
}

// countComparisons returns how many list item comparisons it takes to merge each patch into object in turn. There is more than
// one patch if a list repeats a merge key. If includeSorting is true, the result includes the cost of reordering lists.
func countComparisons(object map[string]any, patches []map[string]any, schema strategicpatch.LookupPatchMeta, includeSorting bool) int64 {
	var sum int64
	for field, c := range changesByField(patches) {
		old, exists := object[field]
		if !exists && c.patches < 2 && c.ordered == 0 {
			continue // copied without merging
		}
		if len(c.maps) > 0 {
			inner, meta, err := schema.LookupPatchMetadataForStruct(field)
			if err != nil {
				continue // the patch handler rejects the patch with the same lookup error
			}
			known, _ := old.(map[string]any)
			if !slices.Contains(meta.GetPatchStrategies(), "replace") {
				sum += countComparisons(known, c.maps, inner, includeSorting)
			}
		}
		inner, merge, err := schema.LookupPatchMetadataForSlice(field)
		if err != nil || (!c.hasDirectivePrefix && !slices.Contains(merge.GetPatchStrategies(), "merge")) {
			continue
		}
		items, _ := old.([]any)
		if c.replaced && c.patches == 1 && c.deleted == 1 && !c.hasDirectivePrefix {
			// The stored items are discarded. The new ones are still sorted, which compares them with each other.
			sum += int64(len(items)) + int64(c.written)*int64(c.written)
			continue
		}
		all := int64(len(items) + c.written)
		sum += max(c.patches, 1) * all * (all + int64(c.deleted+c.ordered))
		key := merge.GetPatchMergeKey()
		if includeSorting {
			sum += c.sortComparisons(items, key)
		}
		if key != "" {
			sum += nestedComparisons(items, c.items, key, inner, includeSorting)
		}
	}
	return sum
}

// nestedComparisons returns the total number of comparisons needed to patch the list's items. key is the list's merge key.
func nestedComparisons(items []any, changes []map[string]any, key string, schema strategicpatch.LookupPatchMeta, includeSorting bool) int64 {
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
			sum += countComparisons(object, patches[name], schema, includeSorting)
			// The patches apply only to the first item with this merge key.
			delete(patches, name)
		}
	}
	for _, added := range patches {
		if len(added) > 1 { // a single new item is copied without merging
			sum += countComparisons(nil, added, schema, includeSorting)
		}
	}
	return sum
}

// sortComparisons returns the additional comparisons needed to sort a list into the order that the patches specify.
func (c *change) sortComparisons(items []any, key string) int64 {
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
			// In package strategicpatch, each comparison scans the order list to find both items. Double the count, because only
			// about half of the comparisons reach this line.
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

func changesByField(patches []map[string]any) map[string]*change {
	out := map[string]*change{}
	for _, patch := range patches {
		if _, whole := patch[directive]; whole {
			continue
		}
		for name, value := range patch {
			list, _ := value.([]any)
			field, order := strings.CutPrefix(name, orderOf)
			field, deletion := strings.CutPrefix(field, deleteFrom)
			// A $deleteFromPrimitiveList directive with primitive values is cheap, so skip it. Its other forms must be counted. If it
			// lists maps, those maps are merged. If it is empty, the stored list is sorted.
			if deletion && len(list) > 0 && !slices.ContainsFunc(list, isMap) {
				continue
			}
			c := out[field]
			if c == nil {
				c = &change{}
				out[field] = c
			}
			c.hasDirectivePrefix = c.hasDirectivePrefix || order || deletion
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
