// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"

	"github.com/pinnace-io/pinnace/internal/kube/document"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// The document of a kind with a CRD schema can have fields that its Go object does not show, and that a View therefore cannot
// clear: explicit zeros, and fields that the Go type lacks.

// maxProbes limits the calls of the method for one object. Zeros in fields with further names are hidden.
const maxProbes = 64

// errEncoding does not include the cause, which can quote a hidden value.
var errEncoding = errors.New("the resource's View cannot be applied to the object's document")

// hideDocumentFields removes the explicit zeros that the method would clear if they had another value. If anything is hidden,
// it also removes the fields that the Go type lacks.
func (v View[T]) hideDocumentFields(ctx context.Context, p projection[T]) (projection[T], error) {
	c := converter[T]{like: p.seen}
	tree, typed := c.tree(p.seen), c.typedTree(p.seen)
	type probe struct {
		view     any
		hidesAny bool
	}
	probes, removed := map[string]probe{}, false
	editUntyped(tree, typed, nil, func(path []any, value any) any {
		if nonZero(value) == nil {
			return value
		}
		name := path[len(path)-1].(string)
		result, ok := probes[name]
		if !ok {
			result.hidesAny = true
			if len(probes) < maxProbes {
				result.view, result.hidesAny = v.viewWithNonZero(ctx, p.whole, name)
				probes[name] = result
			}
		}
		if result.hidesAny && (result.view == nil || clears(typed, result.view, path, nonZero(value))) {
			removed = true
			return nil
		}
		return value
	})
	p.partial = p.partial || removed
	if p.partial {
		editUntyped(tree, typed, nil, func(_ []any, value any) any {
			if nonZero(value) != nil {
				return value
			}
			removed = true
			return nil
		})
	}
	if removed {
		managedFields := p.seen.GetManagedFields()
		p.seen = c.object(tree)
		p.seen.SetManagedFields(managedFields)
	}
	if c.err != nil {
		return projection[T]{}, apierrors.NewInternalError(errEncoding)
	}
	return p, nil
}

// viewWithNonZero returns the view of obj after replacing the explicit zeros in the fields with a name, and reports whether it
// hides any field. Other zeros stay, because they can decide what is hidden.
func (v View[T]) viewWithNonZero(ctx context.Context, obj T, name string) (view any, hidesAny bool) {
	var c converter[T]
	tree := c.tree(obj)
	editUntyped(tree, c.typedTree(obj), nil, func(path []any, value any) any {
		if replacement := nonZero(value); replacement != nil && path[len(path)-1] == name {
			return replacement
		}
		return value
	})
	c.like = empty[T]() // the result needs no document
	changed := c.object(tree)
	p, err := v.call(ctx, changed)
	if err != nil || c.err != nil {
		return nil, true
	}
	// If another value hides the whole object, seeing the object already tells the user about this one.
	if !p.visible || !p.partial {
		return nil, false
	}
	return c.typedTree(p.seen), true
}

// fitsGoType is false if the document of a requested object has a value that its Go field cannot hold.
func fitsGoType[T strategy.Object](obj T) bool {
	if document.OriginOf(obj) == nil {
		return true
	}
	var c converter[T]
	data, err := json.Marshal(c.tree(obj))
	return err == nil && json.Unmarshal(data, empty[T]()) == nil
}

// typedTree returns obj as its Go type encodes it.
func (c *converter[T]) typedTree(obj T) any {
	obj = clone(obj)
	obj.SetManagedFields(nil)
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	c.fail(err)
	return tree
}

// nonZero returns another value of the same type for false, 0 and "", and nil for everything else.
func nonZero(value any) any {
	switch value {
	case false:
		return true
	case int64(0), float64(0):
		return int64(1)
	case "":
		return "AAAA" // also valid as base64
	}
	return nil
}

// editUntyped replaces each scalar and non-empty list of tree that is in a field that typed lacks. A nil result removes the field,
// and with it the objects that only held that field. A path consists of field names and list indexes.
func editUntyped(tree, typed any, path []any, edit func(path []any, value any) any) {
	if items, ok := tree.([]any); ok {
		typedItems, _ := typed.([]any)
		for i := range min(len(items), len(typedItems)) {
			editUntyped(items[i], typedItems[i], append(path, i), edit)
		}
		return
	}
	fields, _ := tree.(map[string]any)
	typedFields, isMap := typed.(map[string]any)
	if !isMap && typed != nil {
		return
	}
	for name, value := range fields {
		typedValue, isTyped := typedFields[name]
		children, hasChildren := value.(map[string]any)
		items, isList := value.([]any)
		switch {
		case value == nil || (isList && len(items) == 0) || (hasChildren && len(children) == 0):
		case isTyped || hasChildren:
			editUntyped(value, typedValue, append(path, name), edit)
			if !isTyped && len(children) == 0 {
				delete(fields, name)
			}
		default:
			fields[name] = edit(append(path, name), value)
			if fields[name] == nil {
				delete(fields, name)
			}
		}
	}
}

// clears reports whether the view of a changed object lacks the new value at a path. It is false if the change hides an enclosing
// item or object, because seeing that in the original view already tells the user about the value.
func clears(original, changed any, path []any, value any) bool {
	for _, step := range path {
		if original != nil && changed == nil {
			return false
		}
		if name, ok := step.(string); ok {
			originalFields, _ := original.(map[string]any)
			changedFields, _ := changed.(map[string]any)
			original, changed = originalFields[name], changedFields[name]
			continue
		}
		originalItems, _ := original.([]any)
		changedItems, _ := changed.([]any)
		if len(originalItems) != len(changedItems) {
			return len(originalItems) < len(changedItems)
		}
		original, changed = originalItems[step.(int)], changedItems[step.(int)]
	}
	return !equal(changed, value) && !equal(changed, float64(1))
}
