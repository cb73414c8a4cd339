// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package documents

import (
	"encoding/json"
	"fmt"
	"io"
	"reflect"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// flushSize is the amount of an encoded list, in bytes, that is collected before it is written.
const flushSize = 32 << 10

// Serializer makes the codecs of a group version read and write documents.
func (v Version) Serializer(next runtime.NegotiatedSerializer) runtime.NegotiatedSerializer {
	if len(v.objects)+len(v.rules) == 0 {
		return next
	}
	return serializer{next, v}
}

type serializer struct {
	runtime.NegotiatedSerializer
	Version
}

func (s serializer) DecoderToVersion(format runtime.Decoder, gv runtime.GroupVersioner) runtime.Decoder {
	return decoder{s.NegotiatedSerializer.DecoderToVersion(format, gv), format, s.Version}
}

func (s serializer) EncoderForVersion(format runtime.Encoder, gv runtime.GroupVersioner) runtime.Encoder {
	next := s.NegotiatedSerializer.EncoderForVersion(format, gv)
	if len(s.objects) == 0 {
		return next
	}
	info, _ := runtime.SerializerInfoForMediaType(s.SupportedMediaTypes(), runtime.ContentTypeJSON)
	return encoder{next: next, format: format, plainJSON: format.Identifier() == info.Serializer.Identifier(), Version: s.Version}
}

type decoder struct {
	next, format runtime.Decoder
	Version
}

func (d decoder) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	if r, ok := d.objects[reflect.TypeOf(into)]; ok {
		object, kind, err := r.CRD.Decode(d.format, data, d.gv.Version)
		if object == nil {
			return nil, kind, err
		}
		reflect.ValueOf(into).Elem().Set(reflect.ValueOf(object).Elem())
		return into, kind, err
	}
	object, kind, err := d.next.Decode(data, defaults, into)
	if rules, ok := d.rules[reflect.TypeOf(object)]; ok && kind != nil {
		// The body may lack its kind, and protobuf yields no document at all.
		document := &unstructured.Unstructured{}
		_, _, _ = d.format.Decode(data, nil, document)
		if document.Object != nil {
			document.SetGroupVersionKind(*kind)
			rules.Remember(object, document)
		}
	}
	return object, kind, err
}

type encoder struct {
	next, format runtime.Encoder
	// plainJSON is true if the format needs no more than the stored JSON.
	plainJSON bool
	Version
}

func (e encoder) Identifier() runtime.Identifier { return "documents," + e.next.Identifier() }

func (e encoder) Encode(object runtime.Object, w io.Writer) error {
	if shared, ok := object.(runtime.CacheableObject); ok {
		return shared.CacheEncode(e.Identifier(), e.encode, w)
	}
	return e.encode(object, w)
}

func (e encoder) encode(object runtime.Object, w io.Writer) error {
	if r, ok := e.lists[reflect.TypeOf(object)]; ok {
		if e.plainJSON {
			return e.writeList(object, r, w)
		}
		return e.encodeList(object, r, w)
	}
	r, ok := e.objects[reflect.TypeOf(object)]
	if !ok {
		return e.next.Encode(object, w)
	}
	if e.plainJSON {
		encoded, err := r.CRD.AppendJSON(nil, object, e.gv.Version)
		if err == nil {
			_, err = w.Write(append(encoded, '\n'))
		}
		return err
	}
	document, err := r.CRD.ToDocument(object, e.gv.Version)
	if err != nil {
		return err
	}
	return e.format.Encode(document, w)
}

// listMetadata returns the metadata of a list. As in a list of custom resources, it has "continue" even if that is empty.
func listMetadata(list runtime.Object) map[string]any {
	accessor, metadata := list.(metav1.ListInterface), map[string]any{}
	if embedded, ok := list.(metav1.ListMetaAccessor); ok {
		metadata, _ = runtime.DefaultUnstructuredConverter.ToUnstructured(embedded.GetListMeta()) // a ListMeta always converts
	}
	metadata["continue"], metadata["resourceVersion"] = accessor.GetContinue(), accessor.GetResourceVersion()
	return metadata
}

func (e encoder) encodeList(list runtime.Object, r resource.Resource, w io.Writer) error {
	documents := &unstructured.UnstructuredList{Object: map[string]any{"metadata": listMetadata(list)}}
	documents.SetGroupVersionKind(e.gv.WithKind(r.Kind + "List"))
	err := meta.EachListItem(list, func(item runtime.Object) error {
		document, err := r.CRD.ToDocument(item, e.gv.Version)
		if err == nil {
			documents.Items = append(documents.Items, *document)
		}
		return err
	})
	if err != nil {
		return err
	}
	return e.format.Encode(documents, w)
}

// writeList streams a list as JSON.
func (e encoder) writeList(list runtime.Object, r resource.Resource, w io.Writer) error {
	metadata, err := json.Marshal(listMetadata(list))
	if err != nil {
		return err
	}
	buffer, separator := fmt.Appendf(nil, `{"apiVersion":"%s","items":[`, e.gv), ""
	err = meta.EachListItem(list, func(item runtime.Object) (err error) {
		buffer, err = r.CRD.AppendJSON(append(buffer, separator...), item, e.gv.Version)
		separator = ","
		if err == nil && len(buffer) >= flushSize {
			_, err = w.Write(buffer)
			buffer = buffer[:0]
		}
		return err
	})
	if err == nil {
		_, err = w.Write(fmt.Appendf(buffer, "],\"kind\":\"%sList\",\"metadata\":%s}\n", r.Kind, metadata))
	}
	return err
}
