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

// internalTypes holds kube-apiserver's internal types for the kinds of a scheme.
type internalTypes struct {
	*runtime.Scheme
	// decoders maps each decoder of the hub scheme to the equivalent decoder for internal types.
	decoders map[runtime.Decoder]runtime.Decoder
	// kinds maps each hub type to its internal GroupVersionKind.
	kinds map[reflect.Type]schema.GroupVersionKind
}

// newInternalTypes returns the internal types for the kinds in hub. Pass the same options that were used to create codecs.
func newInternalTypes(hub *runtime.Scheme, codecs serializer.CodecFactory, options []serializer.CodecFactoryOptionsMutator) internalTypes {
	types := internalTypes{Scheme: runtime.NewScheme(), decoders: map[runtime.Decoder]runtime.Decoder{}, kinds: map[reflect.Type]schema.GroupVersionKind{}}
	for gvk, goType := range hub.AllKnownTypes() {
		obj, ok := reflect.New(goType).Interface().(runtime.Object)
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

// kindOf returns the internal GroupVersionKind of the hub object into, or nil if it has no internal type. The result is the
// default for a body without apiVersion and kind, because kube-apiserver derives that default from the internal type that it
// decodes into. Only patched objects need this default; other bodies default to the request's kind.
func (t internalTypes) kindOf(into runtime.Object) *schema.GroupVersionKind {
	if into == nil {
		return nil
	}
	if kind, ok := t.kinds[reflect.TypeOf(into).Elem()]; ok {
		return &kind
	}
	return nil
}

// matches reports whether gvk has the version __internal and names the same kind as the hub object into.
func (t internalTypes) matches(gvk *schema.GroupVersionKind, into runtime.Object) bool {
	if gvk == nil || gvk.Version != runtime.APIVersionInternal || into == nil {
		return false
	}
	internal := podtemplate.NewInternal(into)
	return internal != nil && t.AllKnownTypes()[*gvk] == reflect.TypeOf(internal).Elem()
}

// decodeInternal decodes data as an internal type, converts the result, and stores it in the hub object into. If it returns a
// strict decoding error, the object has still been filled in.
func decodeInternal(decoder runtime.Decoder, data []byte, gvk *schema.GroupVersionKind, into runtime.Object) error {
	internal, _, strict := decoder.Decode(data, gvk, nil)
	if strict != nil && !runtime.IsStrictDecodingError(strict) {
		return strict
	}
	reflect.ValueOf(into).Elem().SetZero()
	if err := podtemplate.FromInternal(internal, into); err != nil {
		return err
	}
	return strict
}
