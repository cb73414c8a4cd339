// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"encoding/json"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/pinnace-io/pinnace/internal/kube/document"
)

// managedFields contain map keys, list keys and the values of sets, and they cause apply conflicts. The user therefore gets only
// the paths that lead to visible values.

// inVersion returns obj as a JSON tree of an API version, or nil if it cannot be converted.
func (v View[T]) inVersion(obj T, apiVersion string) map[string]any {
	gv, err := schema.ParseGroupVersion(apiVersion)
	if err != nil {
		return nil
	}
	obj = clone(obj)
	obj.SetManagedFields(nil)
	converted, err := v.scheme.ConvertToVersion(obj, gv)
	if err != nil {
		return nil
	}
	kind := converted.GetObjectKind().GroupVersionKind().Kind
	if _, isHub := converted.(T); isHub {
		converted = obj // only the original has its document
	}
	tree, err := document.ToTree(converted)
	if err != nil {
		return nil
	}
	tree["apiVersion"], tree["kind"] = apiVersion, kind
	return tree
}

// commonPaths returns a function that gives the paths of an entry that exist in view and have the same value in the other objects.
func (v View[T]) commonPaths(view T, others ...T) func(metav1.ManagedFieldsEntry) *fieldpath.Set {
	trees := map[string][]any{}
	return func(entry metav1.ManagedFieldsEntry) *fieldpath.Set {
		if trees[entry.APIVersion] == nil {
			for _, obj := range append([]T{view}, others...) {
				trees[entry.APIVersion] = append(trees[entry.APIVersion], v.inVersion(obj, entry.APIVersion))
			}
		}
		common := fieldpath.NewSet()
		addCommonPaths(common, nil, pathsOf(entry), trees[entry.APIVersion])
		return common
	}
}

// addCommonPaths adds nothing that the first tree, the view, lacks. Users can write managedFields, so keeping such a path
// depending on the other trees would let them test guesses.
func addCommonPaths(common *fieldpath.Set, prefix fieldpath.Path, paths *fieldpath.Set, trees []any) {
	nodes := make([]node, len(trees))
	for i, tree := range trees {
		nodes[i].value = tree
	}
	children := func(element fieldpath.PathElement) (values []any) {
		for i := range nodes {
			values = append(values, nodes[i].child(element))
		}
		return values
	}
	paths.Members.Iterate(func(element fieldpath.PathElement) {
		values := children(element)
		_, isMap := values[0].(map[string]any)
		_, hasChildren := paths.Children.Get(element)
		differs := func(value any) bool { return !equal(value, values[0]) }
		if values[0] != nil && (isMap || hasChildren || !slices.ContainsFunc(values[1:], differs)) {
			common.Insert(append(prefix.Copy(), element))
		}
	})
	paths.Children.Iterate(func(element fieldpath.PathElement) {
		if values := children(element); values[0] != nil {
			below, _ := paths.Children.Get(element)
			addCommonPaths(common, append(prefix.Copy(), element), below, values)
		}
	})
}

// node finds the children of a map or a list.
type node struct {
	value any
	// indexes maps the names of key fields, and then their values, to list items.
	indexes map[string]map[string]any
}

func (n *node) child(element fieldpath.PathElement) any {
	items, _ := n.value.([]any)
	switch {
	case element.FieldName != nil:
		fields, _ := n.value.(map[string]any)
		return fields[*element.FieldName]
	case element.Value != nil:
		return n.find(items, nil, (*element.Value).Unstructured())
	case element.Key != nil:
		var names []string
		key := map[string]any{}
		for _, field := range *element.Key {
			names, key[field.Name] = append(names, field.Name), field.Value.Unstructured()
		}
		return n.find(items, names, key)
	case element.Index != nil && *element.Index >= 0 && *element.Index < len(items):
		return items[*element.Index]
	}
	return nil
}

// find returns the item whose named fields are those of key. Without names, it returns the item that equals key.
func (n *node) find(items []any, names []string, key any) any {
	encode := func(item any) string {
		if fields, ok := item.(map[string]any); ok && names != nil {
			values := make([]any, len(names))
			for i, name := range names {
				values[i] = fields[name]
			}
			item = values
		}
		data, _ := json.Marshal(item)
		return string(data)
	}
	id := strings.Join(names, ",")
	if n.indexes == nil {
		n.indexes = map[string]map[string]any{}
	}
	if n.indexes[id] == nil {
		n.indexes[id] = map[string]any{}
		for _, item := range items {
			n.indexes[id][encode(item)] = item
		}
	}
	return n.indexes[id][encode(key)]
}

// pathsOf returns no paths for an entry that cannot be decoded.
func pathsOf(entry metav1.ManagedFieldsEntry) *fieldpath.Set {
	paths := fieldpath.NewSet()
	if entry.FieldsV1 == nil || paths.FromJSON(entry.FieldsV1.GetRawReader()) != nil {
		return fieldpath.NewSet()
	}
	return paths
}

// appendEntry appends entry with the given paths, unless there are none.
func appendEntry(entries []metav1.ManagedFieldsEntry, entry metav1.ManagedFieldsEntry, paths *fieldpath.Set) []metav1.ManagedFieldsEntry {
	data, err := paths.ToJSON()
	if err != nil || paths.Empty() {
		return entries
	}
	entry.FieldsV1 = &metav1.FieldsV1{}
	entry.FieldsV1.SetRawBytes(data)
	return append(entries, entry)
}

func (v View[T]) visibleManagedFields(p projection[T]) (entries []metav1.ManagedFieldsEntry) {
	visible := v.commonPaths(p.seen, p.whole)
	for _, entry := range p.seen.GetManagedFields() {
		entries = appendEntry(entries, entry, visible(entry))
	}
	return entries
}

// managerID identifies an entry.
type managerID struct {
	manager, apiVersion, subresource string
	operation                        metav1.ManagedFieldsOperationType
}

func idOf(entry metav1.ManagedFieldsEntry) managerID {
	return managerID{entry.Manager, entry.APIVersion, entry.Subresource, entry.Operation}
}

func byManager(entries []metav1.ManagedFieldsEntry) map[managerID]metav1.ManagedFieldsEntry {
	result := map[managerID]metav1.ManagedFieldsEntry{}
	for _, entry := range entries {
		result[idOf(entry)] = entry
	}
	return result
}

// mergeManagedFields returns the entries for merged. The user was shown a view of stored, and turned it into sent. Hidden paths
// keep their managers, and a manager gains only paths whose values are visible in writable and were written as sent.
func (v View[T]) mergeManagedFields(stored, shown, sent, writable, merged T) (entries []metav1.ManagedFieldsEntry) {
	shownEntries := byManager(shown.GetManagedFields())
	written := v.commonPaths(writable, sent, merged)
	var order []managerID
	result, paths := map[managerID]metav1.ManagedFieldsEntry{}, map[managerID]*fieldpath.Set{}
	add := func(entry metav1.ManagedFieldsEntry, added *fieldpath.Set) {
		id := idOf(entry)
		if paths[id] == nil {
			order, paths[id] = append(order, id), fieldpath.NewSet()
		}
		result[id], paths[id] = entry, paths[id].Union(added)
	}
	appliedVersions := map[managerID]string{}
	for _, entry := range sent.GetManagedFields() {
		appliedVersions[managerID{entry.Manager, "", entry.Subresource, entry.Operation}] = entry.APIVersion
	}
	for _, entry := range stored.GetManagedFields() {
		hidden := pathsOf(entry).Difference(pathsOf(shownEntries[idOf(entry)]))
		// A manager has one Apply entry. If it has moved to another version, its hidden paths need an entry of their own.
		version, ok := appliedVersions[managerID{entry.Manager, "", entry.Subresource, metav1.ManagedFieldsOperationApply}]
		if ok && version != entry.APIVersion {
			entry.Operation = metav1.ManagedFieldsOperationUpdate
		}
		add(entry, hidden)
	}
	for _, entry := range sent.GetManagedFields() {
		add(entry, pathsOf(entry).Intersection(pathsOf(shownEntries[idOf(entry)])).Union(written(entry)))
	}
	for _, id := range order {
		entries = appendEntry(entries, result[id], paths[id])
	}
	return entries
}
