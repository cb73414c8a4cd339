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

// newInternalTypes returns the internal types for hub. options must be those that codecs was created with.
func newInternalTypes(hub *runtime.Scheme, codecs serializer.CodecFactory, options []serializer.CodecFactoryOptionsMutator) internalTypes {
	types := internalTypes{Scheme: runtime.NewScheme(), decoders: map[runtime.Decoder]runtime.Decoder{}, kinds: map[reflect.Type]schema.GroupVersionKind{}}
	for gvk, goType := range hub.AllKnownTypes() {
		obj, ok := reflect.New(goType).Interface().(runtime.Object)
		if !ok || gvk.Version != runtime.APIVersionInternal {
			continue
		}
		if internal := podtemplate.NewInternal(obj); internal != nil {
			types.AddKnownTypeWithName(gvk, internal)
			// If a type is in two groups, kube-apiserver uses the one that sorts first.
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

// kindOf returns the default kind for a body that has none and is decoded into a hub object, or nil. kube-apiserver
// takes it from the target type, which is the internal one. This applies only to patched objects; other bodies default
// to the request's kind.
func (t internalTypes) kindOf(into runtime.Object) *schema.GroupVersionKind {
	if into == nil {
		return nil
	}
	if kind, ok := t.kinds[reflect.TypeOf(into).Elem()]; ok {
		return &kind
	}
	return nil
}

// matches reports whether gvk is the internal version of the kind of the hub object into.
func (t internalTypes) matches(gvk *schema.GroupVersionKind, into runtime.Object) bool {
	if gvk == nil || gvk.Version != runtime.APIVersionInternal || into == nil {
		return false
	}
	internal := podtemplate.NewInternal(into)
	return internal != nil && t.AllKnownTypes()[*gvk] == reflect.TypeOf(internal).Elem()
}

// decodeInternal decodes data in the internal version and converts it into a hub object. After a strict decoding
// error, into is still usable.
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
