// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme

import (
	"fmt"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
)

// kube-apiserver converts every request object from v1 to an internal type and back. Pinnace uses one Go type for
// both, so each type has a normalizer that reproduces the visible effects of that round trip. Normalizers run wherever
// an object becomes a hub object: when a request is decoded (requestCodecs), when a patched or applied object is
// converted (convertor), and when stored bytes are decoded (storageCodecs).

type normalizers map[reflect.Type]func(runtime.Object) error

func (n normalizers) normalize(obj runtime.Object) error {
	if normalize, ok := n[reflect.TypeOf(obj)]; ok {
		return normalize(obj)
	}
	return nil
}

// requestCodecs is a codec factory whose decoders normalize the objects in request bodies.
type requestCodecs struct {
	serializer.CodecFactory
	normalizers normalizers
	internal    internalTypes
}

func (c requestCodecs) DecoderToVersion(decoder runtime.Decoder, gv runtime.GroupVersioner) runtime.Decoder {
	return normalizingDecoder{Decoder: c.CodecFactory.DecoderToVersion(decoder, gv), codecs: c, internal: c.internal.decoders[decoder]}
}

type normalizingDecoder struct {
	runtime.Decoder
	codecs requestCodecs
	// internal decodes into kube-apiserver's internal types. It is nil for decoders that are not used for requests.
	internal runtime.Decoder
}

// Decode decodes and normalizes an object. It normalizes the object even after a strict decoding error, because the caller may
// ignore that error.
func (d normalizingDecoder) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	if defaults == nil && d.internal != nil {
		defaults = d.codecs.internal.kindOf(into)
	}
	obj, gvk, err := d.Decoder.Decode(data, defaults, into)
	if d.internal != nil && d.codecs.internal.matches(gvk, into) {
		obj, err = into, decodeInternal(d.internal, data, gvk, into)
	}
	if err != nil && !runtime.IsStrictDecodingError(err) {
		return nil, gvk, err
	}
	if normalizeErr := d.codecs.normalizers.normalize(obj); normalizeErr != nil {
		return nil, gvk, normalizeErr
	}
	// Clear apiVersion and kind. An update compares this object with the stored object, in which both fields are empty.
	obj.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return obj, gvk, err
}

// convertor is an ObjectConvertor that normalizes objects after converting them to the internal version.
type convertor struct {
	runtime.ObjectConvertor
	normalizers normalizers
}

func (c convertor) ConvertToVersion(in runtime.Object, gv runtime.GroupVersioner) (runtime.Object, error) {
	out, err := c.ObjectConvertor.ConvertToVersion(shallowCopy(in), gv)
	if err != nil {
		return nil, err
	}
	if target, ok := gv.(schema.GroupVersion); ok && target.Version == runtime.APIVersionInternal {
		if err := c.normalizers.normalize(out); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// shallowCopy returns a shallow copy of obj to pass to a conversion. All versions share one Go type, so an unsafe conversion
// would set apiVersion and kind on the original object. A no-op update would then look like a change.
func shallowCopy(obj runtime.Object) runtime.Object {
	from := reflect.ValueOf(obj)
	if from.Kind() != reflect.Pointer || from.IsNil() {
		return obj
	}
	to := reflect.New(from.Type().Elem())
	to.Elem().Set(from.Elem())
	return to.Interface().(runtime.Object)
}

// storageCodecs is a codec factory for objects in etcd. Its decoders normalize each object, because an older kube-apiserver may
// have written it. They also clear apiVersion and kind, which would otherwise appear in list items. Conversion normally clears
// both fields, but it is skipped when the stored version and the hub share a Go type.
type storageCodecs struct {
	serializer.CodecFactory
	normalizers normalizers
}

func (c storageCodecs) DecoderToVersion(decoder runtime.Decoder, gv runtime.GroupVersioner) runtime.Decoder {
	return storageDecoder{Decoder: c.CodecFactory.DecoderToVersion(decoder, gv), normalizers: c.normalizers}
}

type storageDecoder struct {
	runtime.Decoder
	normalizers normalizers
}

func (d storageDecoder) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	obj, gvk, err := d.Decoder.Decode(data, defaults, into)
	if runtime.IsNotRegisteredError(err) && gvk != nil && !kubegroups.Contains(gvk.Group) {
		err = fmt.Errorf("an object is stored as %q, which this server cannot read; add the version back and migrate the stored objects: %w", gvk.GroupVersion(), err)
	}
	if err != nil {
		return obj, gvk, err
	}
	if err := d.normalizers.normalize(obj); err != nil {
		return nil, gvk, err
	}
	obj.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	// The list cache identifies a state by the address of its UID. An UnmarshalJSON method or a conversion can return an earlier string.
	if object, ok := obj.(metav1.Object); ok {
		object.SetUID(types.UID(strings.Clone(string(object.GetUID()))))
	}
	return obj, gvk, nil
}
