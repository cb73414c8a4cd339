// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package document ties an API object to the JSON document from which it was decoded. ADR 0024 lists the alternatives.
//
// The Go types have no field for that. Each document therefore comes with a private copy of the kind's name, and the object's
// TypeMeta.Kind is set to that copy. Copies of the object share the string, so its address identifies the document, and the
// garbage collector frees the document with the last copy. Overwriting Kind removes the tie.
package document

import (
	"reflect"
	"runtime"
	"sync"
	"unsafe"
	"weak"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apiruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
)

// Origin is a document. It must not change once it is attached.
type Origin interface {
	// ToTree and FromTree implement the functions of the same names.
	ToTree(object apiruntime.Object) (map[string]any, error)
	FromTree(tree map[string]any, out apiruntime.Object) error
}

type link struct {
	// kind holds the bytes of the string, and never changes. In lower case, the name of a kind is a DNS label.
	kind   [validation.DNS1035LabelMaxLength]byte
	goType reflect.Type
	origin Origin
}

// links maps the address of a link's kind to a weak pointer to the link. No address is ever converted back to a pointer.
var links sync.Map //nolint:gochecknoglobals // addresses are unique in the process

// Attach ties an object, which must embed TypeMeta, to its origin. It sets the kind, and clears apiVersion, because admission
// does not convert an object that already claims to have the version it needs.
func Attach(object apiruntime.Object, kind string, origin Origin) {
	l := &link{goType: reflect.TypeOf(object), origin: origin}
	kind = unsafe.String(&l.kind[0], copy(l.kind[:], kind))
	address, pointer := addressOf(kind), weak.Make(l)
	links.Store(address, pointer)
	runtime.AddCleanup(l, func(address uintptr) { links.CompareAndDelete(address, pointer) }, address)
	*TypeMeta(object) = metav1.TypeMeta{Kind: kind}
}

// addressOf returns 0 for an empty string, whose address is unspecified.
func addressOf(s string) uintptr {
	if s == "" {
		return 0
	}
	return uintptr(unsafe.Pointer(unsafe.StringData(s)))
}

// OriginOf returns the origin of an object, or nil.
func OriginOf(object apiruntime.Object) Origin {
	typeMeta := TypeMeta(object)
	if typeMeta == nil || typeMeta.Kind == "" {
		return nil
	}
	defer runtime.KeepAlive(typeMeta.Kind)
	pointer, ok := links.Load(addressOf(typeMeta.Kind))
	if !ok {
		return nil
	}
	if l := pointer.(weak.Pointer[link]).Value(); l != nil && l.goType == reflect.TypeOf(object) {
		return l.origin
	}
	return nil
}

// Keep returns a function that restores the tie of an object, if it has been removed since. Defer it before calling code that may
// overwrite the whole object.
func Keep(object apiruntime.Object) (restore func()) {
	if object == nil || OriginOf(object) == nil {
		return func() {}
	}
	typeMeta := TypeMeta(object)
	saved := *typeMeta
	return func() {
		if OriginOf(object) == nil {
			*typeMeta = saved
		}
	}
}

// ToTree returns a hub object as JSON, without apiVersion and kind. If the object has a document, the result is that document with
// the changes that Go code has made since.
func ToTree(object apiruntime.Object) (tree map[string]any, err error) {
	if origin := OriginOf(object); origin != nil {
		tree, err = origin.ToTree(object)
	} else {
		tree, err = apiruntime.DefaultUnstructuredConverter.ToUnstructured(object)
	}
	delete(tree, "apiVersion")
	delete(tree, "kind")
	return tree, err
}

// FromTree decodes a result of ToTree into out, without defaults. If like has a document, the tree becomes the document of out.
func FromTree(tree map[string]any, like, out apiruntime.Object) error {
	if origin := OriginOf(like); origin != nil {
		return origin.FromTree(tree, out)
	}
	return apiruntime.DefaultUnstructuredConverter.FromUnstructured(tree, out)
}
