// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme

import (
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"

	"github.com/pinnace-io/pinnace/internal/kubegroups"
)

// kube-apiserver converts every object of a request from its v1 type to an internal type and back. Here one Go type
// is both, so nothing is converted; what the round trip would change in an object that clients can see is done by
// the normalizer of its type. There are three ways into the hub, and each has its guard below: the bytes of a request are
// decoded (requestCodecs), a patched or applied object of v1 is converted (convertor), and stored bytes are decoded
// (storageCodecs).

// normalizers are the normalizers by the pointer type of the hub.
type normalizers map[reflect.Type]func(runtime.Object) error

func (n normalizers) normalize(obj runtime.Object) error {
	if normalize, ok := n[reflect.TypeOf(obj)]; ok {
		return normalize(obj)
	}
	return nil
}

// requestCodecs are codecs whose decoders normalize.
type requestCodecs struct {
	serializer.CodecFactory
	normalizers normalizers
	internal    internalTypes
}

// DecoderToVersion returns a decoder into gv that normalizes what it has decoded.
func (c requestCodecs) DecoderToVersion(decoder runtime.Decoder, gv runtime.GroupVersioner) runtime.Decoder {
	return normalizingDecoder{Decoder: c.CodecFactory.DecoderToVersion(decoder, gv), codecs: c, internal: c.internal.decoders[decoder]}
}

type normalizingDecoder struct {
	runtime.Decoder
	codecs requestCodecs
	// internal decodes into kube-apiserver's internal types. It is nil for decoders that no request is read with.
	internal runtime.Decoder
}

// Decode decodes and normalizes. A strict decoding error comes with a usable object (the caller decides whether it
// is an error at all), so such an object is normalized as well.
func (d normalizingDecoder) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	if defaults == nil && d.internal != nil {
		defaults = d.codecs.internal.kindOf(into)
	}
	obj, gvk, err := d.Decoder.Decode(data, defaults, into)
	if d.internal != nil && d.codecs.internal.have(gvk, into) {
		obj, err = into, decodeInternal(d.internal, data, gvk, into)
	}
	if err != nil && !runtime.IsStrictDecodingError(err) {
		return nil, gvk, err
	}
	if normalizeErr := d.codecs.normalizers.normalize(obj); normalizeErr != nil {
		return nil, gvk, normalizeErr
	}
	// As objects of the hub, and those from storage: an update compares with one.
	obj.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return obj, gvk, err
}

// convertor normalizes what it converts to the internal version.
type convertor struct {
	runtime.ObjectConvertor
	normalizers normalizers
}

// ConvertToVersion converts in to gv and normalizes the result when gv is the internal version.
func (c convertor) ConvertToVersion(in runtime.Object, gv runtime.GroupVersioner) (runtime.Object, error) {
	out, err := c.ObjectConvertor.ConvertToVersion(shallow(in), gv)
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

// shallow copies an object but not what it points to. One Go type is several versions, so that a conversion without a copy
// writes the kind into the object that it was given: an unchanged one would no longer be equal to itself.
func shallow(obj runtime.Object) runtime.Object {
	from := reflect.ValueOf(obj)
	if from.Kind() != reflect.Pointer || from.IsNil() {
		return obj
	}
	to := reflect.New(from.Type().Elem())
	to.Elem().Set(from.Elem())
	return to.Interface().(runtime.Object)
}

// storageCodecs are codecs whose decoders normalize, since what is stored may come from a kube-apiserver that knew fewer fields,
// and leave no kind in an object. Conversion to the internal version would remove the kind, but an object that is decoded into
// one of its own type isn't converted: items of a list would show it.
type storageCodecs struct {
	serializer.CodecFactory
	normalizers normalizers
}

// DecoderToVersion returns a decoder into gv that normalizes and leaves no kind.
func (c storageCodecs) DecoderToVersion(decoder runtime.Decoder, gv runtime.GroupVersioner) runtime.Decoder {
	return storageDecoder{Decoder: c.CodecFactory.DecoderToVersion(decoder, gv), normalizers: c.normalizers}
}

type storageDecoder struct {
	runtime.Decoder
	normalizers normalizers
}

// Decode decodes, normalizes and removes the kind.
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
	return obj, gvk, nil
}
