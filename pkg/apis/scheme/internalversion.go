// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme

import (
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"

	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
)

// A request body can specify the version __internal. kube-apiserver decodes it into its internal type, whose JSON form
// differs from v1: metadata fields such as "name" are at the top level, next to "Spec" and "Status". To match, Pinnace
// decodes such a body again into that type and converts the result to the hub.

type internalTypes struct {
	*runtime.Scheme
	// decoders maps each decoder of the hub scheme to the equivalent decoder for internal types.
	decoders map[runtime.Decoder]runtime.Decoder
	kinds    map[reflect.Type]schema.GroupVersionKind
}

// newInternalTypes returns the internal types for the kinds in hub. Pass the same options that were used to create codecs.
func newInternalTypes(hub *runtime.Scheme, codecs serializer.CodecFactory, options []serializer.CodecFactoryOptionsMutator) internalTypes {
	types := internalTypes{Scheme: runtime.NewScheme(), decoders: map[runtime.Decoder]runtime.Decoder{}, kinds: map[reflect.Type]schema.GroupVersionKind{}}
	for gvk, goType := range hub.AllKnownTypes() {
		obj, ok := reflect.TypeAssert[runtime.Object](reflect.New(goType))
		if !ok || gvk.Version != runtime.APIVersionInternal {
			continue
		}
		if internal := podtemplate.NewInternal(obj); internal != nil {
			types.AddKnownTypeWithName(gvk, internal)
			// If a Go type is registered in two API groups, use the group whose name sorts first, as kube-apiserver does.
			if known, ok := types.kinds[goType]; !ok || gvk.Group < known.Group {
				types.kinds[goType] = gvk
			}
		}
	}
	theirs := serializer.NewCodecFactory(types.Scheme, options...).SupportedMediaTypes()
	for i, ours := range codecs.SupportedMediaTypes() {
		types.decoders[ours.Serializer] = theirs[i].Serializer
		types.decoders[ours.StrictSerializer] = theirs[i].StrictSerializer
	}
	return types
}

// kindOf returns the internal GroupVersionKind for target (a hub-version object), or nil if there is none. As in kube-apiserver,
// this kind is the default for a patched object that lacks apiVersion and kind. Other request bodies default to the kind of the
// request.
func (t internalTypes) kindOf(target runtime.Object) *schema.GroupVersionKind {
	if target == nil {
		return nil
	}
	if kind, ok := t.kinds[reflect.TypeOf(target).Elem()]; ok {
		return &kind
	}
	return nil
}

// matches reports whether gvk has the version __internal and the same kind as target (a hub-version object).
func (t internalTypes) matches(gvk *schema.GroupVersionKind, target runtime.Object) bool {
	if gvk == nil || gvk.Version != runtime.APIVersionInternal || target == nil {
		return false
	}
	internal := podtemplate.NewInternal(target)
	return internal != nil && t.AllKnownTypes()[*gvk] == reflect.TypeOf(internal).Elem()
}

// decodeInternal decodes data as an internal type and converts the result to target (a hub-version object). It fills in target
// even if it returns a strict decoding error.
func decodeInternal(decoder runtime.Decoder, data []byte, gvk *schema.GroupVersionKind, target runtime.Object) error {
	internal, _, strict := decoder.Decode(data, gvk, nil)
	if strict != nil && !runtime.IsStrictDecodingError(strict) {
		return strict
	}
	reflect.ValueOf(target).Elem().SetZero()
	if err := podtemplate.FromInternal(internal, target); err != nil {
		return err
	}
	return strict
}
