// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package document ties an API object to the JSON document from which it was decoded.
//
// The Go types have no field for that, and an annotation would show up wherever an author encodes or logs an object. The object's
// kind, which is empty inside the server, is therefore set to an empty string whose data pointer leads to the document. Copies of
// the object share the string, and keep the document alive. Overwriting the object's TypeMeta removes the tie.
package document

import (
	"runtime"
	"sync"
	"unsafe"
	"weak"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apiruntime "k8s.io/apimachinery/pkg/runtime"
)

// Origin is a document. It must not change once it is attached.
type Origin interface {
	// ToTree and FromTree implement the functions of the same names.
	ToTree(object apiruntime.Object) (map[string]any, error)
	FromTree(tree map[string]any, out apiruntime.Object) error
}

type link struct {
	anchor byte
	origin Origin
}

// links maps the address of an anchor to a weak pointer to its link, so that no other string can be taken for an anchor.
var links sync.Map //nolint:gochecknoglobals // addresses are unique in the process

// Attach ties an object, which must embed TypeMeta, to its origin. It clears apiVersion and kind.
func Attach(object apiruntime.Object, origin Origin) {
	l := &link{origin: origin}
	address, pointer := uintptr(unsafe.Pointer(&l.anchor)), weak.Make(l)
	links.Store(address, pointer)
	runtime.AddCleanup(l, func(address uintptr) { links.CompareAndDelete(address, pointer) }, address)
	*object.GetObjectKind().(*metav1.TypeMeta) = metav1.TypeMeta{Kind: unsafe.String(&l.anchor, 0)}
}

// OriginOf returns the origin of an object, or nil.
func OriginOf(object apiruntime.Object) Origin {
	typeMeta, ok := object.GetObjectKind().(*metav1.TypeMeta)
	if !ok {
		return nil
	}
	defer runtime.KeepAlive(typeMeta)
	pointer, ok := links.Load(uintptr(unsafe.Pointer(unsafe.StringData(typeMeta.Kind))))
	if !ok {
		return nil
	}
	if l := pointer.(weak.Pointer[link]).Value(); l != nil {
		return l.origin
	}
	return nil
}

// ToTree returns a hub object as JSON. That is its document with the changes that Go code has made since, if it has a document.
func ToTree(object apiruntime.Object) (map[string]any, error) {
	if origin := OriginOf(object); origin != nil {
		return origin.ToTree(object)
	}
	return apiruntime.DefaultUnstructuredConverter.ToUnstructured(object)
}

// FromTree decodes a result of ToTree into out, without defaults. If like has a document, the tree becomes the document of out.
func FromTree(tree map[string]any, like, out apiruntime.Object) error {
	if origin := OriginOf(like); origin != nil {
		return origin.FromTree(tree, out)
	}
	return apiruntime.DefaultUnstructuredConverter.FromUnstructured(tree, out)
}
