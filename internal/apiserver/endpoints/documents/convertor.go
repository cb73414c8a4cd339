// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package documents

import (
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// kindOf returns the kind and CRD of a document or a hub object. The CRD is nil for every other object.
func (v Version) kindOf(object any) (schema.GroupVersionKind, resource.CRD) {
	if document, ok := object.(*unstructured.Unstructured); ok {
		kind := document.GroupVersionKind()
		return kind, v.byKind[kind.GroupKind()]
	}
	r := v.objects[reflect.TypeOf(object)]
	return schema.GroupVersionKind{Group: v.gv.Group, Version: runtime.APIVersionInternal, Kind: r.Kind}, r.CRD
}

type defaulter struct {
	runtime.ObjectDefaulter
	Version
}

func (d defaulter) Default(object runtime.Object) {
	document, isDocument := object.(*unstructured.Unstructured)
	if _, crd := d.kindOf(object); crd != nil && isDocument {
		crd.Default(document)
		return
	}
	d.ObjectDefaulter.Default(object)
}

type convertor struct {
	runtime.ObjectConvertor
	Version
}

// ConvertToVersion returns its argument if that has the target version. Any other result shares no memory with a Go object.
func (c convertor) ConvertToVersion(object runtime.Object, target runtime.GroupVersioner) (runtime.Object, error) {
	from, crd := c.kindOf(object)
	if crd == nil {
		return c.ObjectConvertor.ConvertToVersion(object, target)
	}
	to, ok := target.KindForGroupVersionKinds([]schema.GroupVersionKind{from})
	if !ok {
		return nil, runtime.NewNotRegisteredGVKErrForTarget("documents", from, target)
	}
	if to == from {
		return object, nil
	}
	if document, ok := object.(*unstructured.Unstructured); ok {
		var err error
		if object, err = crd.FromDocument(document); err != nil || to.Version == runtime.APIVersionInternal {
			return object, err
		}
	}
	document, err := crd.ToDocument(object, to.Version)
	if err != nil {
		return nil, err
	}
	return document, nil
}

// Convert is what admission webhooks and policies use.
func (c convertor) Convert(in, out, context any) error {
	_, crd := c.kindOf(in)
	to, outCRD := c.kindOf(out)
	if crd == nil || crd != outCRD {
		return c.ObjectConvertor.Convert(in, out, context)
	}
	converted, err := c.ConvertToVersion(in.(runtime.Object), to.GroupVersion())
	if err != nil {
		return err
	}
	if converted == in {
		converted = converted.DeepCopyObject()
	}
	reflect.ValueOf(out).Elem().Set(reflect.ValueOf(converted).Elem())
	return nil
}

func (c convertor) ConvertFieldLabel(kind schema.GroupVersionKind, label, value string) (string, string, error) {
	crd := c.byKind[kind.GroupKind()]
	if crd != nil && crd.Selects(kind.Version, label) {
		return label, value, nil
	}
	converted, value, err := c.ObjectConvertor.ConvertFieldLabel(kind, label, value)
	if crd != nil && err != nil {
		err = fmt.Errorf("field label not supported: %s", label)
	}
	return converted, value, err
}
