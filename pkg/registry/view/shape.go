// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	smdschema "sigs.k8s.io/structured-merge-diff/v6/schema"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// shape is the schema of a value in a JSON tree. The zero value is an unknown schema.
type shape struct {
	schema *smdschema.Schema
	atom   smdschema.Atom
}

// shape returns the schema of the hub type, as server-side apply uses it.
func (v View[T]) shape(ctx context.Context) shape {
	schemas, ok := requestctx.From[requestctx.Schemas](ctx)
	if !ok {
		return shape{}
	}
	kinds, _, _ := v.scheme.ObjectKinds(empty[T]())
	for _, kind := range kinds { // the internal version has no schema
		obj := &unstructured.Unstructured{}
		obj.SetGroupVersionKind(kind)
		if typed, err := schemas.ObjectToTyped(obj); err == nil {
			return shape{schema: typed.Schema()}.resolve(typed.TypeRef())
		}
	}
	return shape{}
}

func (s shape) resolve(ref smdschema.TypeRef) shape {
	atom, _ := s.schema.Resolve(ref)
	return shape{s.schema, atom}
}

// child returns the shape of a field or of a list item.
func (s shape) child(key string) shape {
	switch {
	case s.atom.Map != nil:
		if field, ok := s.atom.Map.FindField(key); ok {
			return s.resolve(field.Type)
		}
		return s.resolve(s.atom.Map.ElementType)
	case s.atom.List != nil:
		return s.resolve(s.atom.List.ElementType)
	}
	return shape{}
}

// listKeys returns the fields that identify the items of a list, if the schema names any.
func (s shape) listKeys() []string {
	if s.atom.List == nil {
		return nil
	}
	return s.atom.List.Keys
}
