// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
)

// chunkSize is the number of bytes that are buffered before each write to the response. Upstream writes each list item
// separately, which costs one HTTP/2 frame and one blocking write per item.
const chunkSize = 64 << 10

// prefix is the magic number of the Kubernetes protobuf encoding.
const prefix = "k8s\x00"

// withoutItems returns a shallow copy of list with empty, non-nil Items.
func withoutItems(list runtime.Object) runtime.Object {
	empty := reflect.New(reflect.TypeOf(list).Elem())
	empty.Elem().Set(reflect.ValueOf(list).Elem())
	items := empty.Elem().FieldByName("Items")
	items.Set(reflect.MakeSlice(items.Type(), 0, 0))
	return empty.Interface().(runtime.Object)
}

// jsonEncoder produces the same bytes as k8s.io/apimachinery/pkg/runtime/serializer/json/collections.go.
type jsonEncoder struct {
	runtime.Encoder
	cache *cache
}

// Encode implements runtime.Encoder.
func (e jsonEncoder) Encode(obj runtime.Object, w io.Writer) error {
	items := e.cache.items(obj)
	if items == nil {
		return e.cache.encodeObject(obj, w, func(w io.Writer) error { return e.Encoder.Encode(obj, w) })
	}
	var frame bytes.Buffer
	if err := e.Encoder.Encode(withoutItems(obj), &frame); err != nil {
		return err
	}
	const end = "]}\n"
	start, ok := bytes.CutSuffix(frame.Bytes(), []byte(end))
	if !ok {
		return fmt.Errorf("encoding list: expected items to be the last field, but the JSON ends with %q", frame.Bytes()[max(0, frame.Len()-len(end)):])
	}
	// Keep the first write short: k8s.io/apiserver uses it to recognize a streamed list, which it may compress.
	if _, err := w.Write(start[:1]); err != nil {
		return err
	}
	out := bufio.NewWriterSize(w, chunkSize)
	separator, comma := start[1:], []byte(",")
	var fresh bytes.Buffer
	encoder := json.NewEncoder(&fresh)
	for _, item := range items {
		if _, err := out.Write(separator); err != nil {
			return err
		}
		separator = comma
		encoded := e.cache.load(item.key)
		if encoded == nil {
			fresh.Reset()
			if err := encoder.Encode(item.object); err != nil {
				return err
			}
			encoded = bytes.TrimSuffix(fresh.Bytes(), []byte("\n"))
			e.cache.store(item.key, encoded)
		}
		if _, err := out.Write(encoded); err != nil {
			return err
		}
	}
	if _, err := out.WriteString(end); err != nil {
		return err
	}
	return out.Flush()
}

// protobufEncoder produces the same bytes as k8s.io/apimachinery/pkg/runtime/serializer/protobuf/collections.go.
type protobufEncoder struct {
	runtime.Encoder
	cache *cache
}

// Encode implements runtime.Encoder.
func (e protobufEncoder) Encode(obj runtime.Object, w io.Writer) error {
	return e.EncodeWithAllocator(obj, w, &runtime.SimpleAllocator{})
}

// EncodeWithAllocator implements runtime.EncoderWithAllocator.
func (e protobufEncoder) EncodeWithAllocator(obj runtime.Object, w io.Writer, memory runtime.MemoryAllocator) error {
	items := e.cache.items(obj)
	if items == nil {
		return e.cache.encodeObject(obj, w, func(w io.Writer) error {
			if encoder, ok := e.Encoder.(runtime.EncoderWithAllocator); ok {
				return encoder.EncodeWithAllocator(obj, w, memory)
			}
			return e.Encoder.Encode(obj, w)
		})
	}
	empty, ok := withoutItems(obj).(runtime.ProtobufMarshaller)
	if !ok {
		return fmt.Errorf("%T does not support protobuf", obj)
	}
	start := make([]byte, empty.Size())
	if _, err := empty.MarshalTo(start); err != nil {
		return err
	}
	sizes, err := e.sizes(items)
	if err != nil {
		return err
	}
	size := len(start)
	var head []byte
	for _, of := range sizes {
		head = appendHeader(head[:0], of)
		size += len(head) + of
	}
	// Keep the first write short: k8s.io/apiserver uses it to recognize a streamed list, which it may compress.
	if _, err := w.Write([]byte(prefix)); err != nil {
		return err
	}
	out := bufio.NewWriterSize(w, chunkSize)
	kind := obj.GetObjectKind().GroupVersionKind()
	envelope := runtime.Unknown{APIVersion: kind.GroupVersion().String(), Kind: kind.Kind}
	_, err = envelope.MarshalToWriter(out, size, func(out io.Writer) (int, error) {
		if _, err := out.Write(start); err != nil {
			return 0, err
		}
		return size, e.writeItems(out, items, sizes)
	})
	if err != nil {
		return err
	}
	return out.Flush()
}

// writeItems writes the encoded items to out. sizes[i] is the encoded size of items[i].
func (e protobufEncoder) writeItems(out io.Writer, items []item, sizes []int) error {
	var head, fresh []byte
	for i, size := range sizes {
		head = appendHeader(head[:0], size)
		if _, err := out.Write(head); err != nil {
			return err
		}
		encoded := e.cache.load(items[i].key)
		if encoded == nil {
			fresh = slices.Grow(fresh[:0], size)
			encoded = fresh[:size]
			if _, err := items[i].object.(runtime.ProtobufReverseMarshaller).MarshalToSizedBuffer(encoded); err != nil {
				return err
			}
			e.cache.store(items[i].key, encoded)
		}
		if _, err := out.Write(encoded); err != nil {
			return err
		}
	}
	return nil
}

func (e protobufEncoder) sizes(items []item) ([]int, error) {
	sizes := e.cache.lengths(items)
	for i, item := range items {
		object, ok := item.object.(interface {
			runtime.ProtobufMarshaller
			runtime.ProtobufReverseMarshaller
		})
		if !ok {
			return nil, fmt.Errorf("%T does not support protobuf", item.object)
		}
		if sizes[i] == 0 {
			sizes[i] = object.Size()
		}
	}
	return sizes, nil
}

// appendHeader appends the tag (field 2, length-delimited) and the length of a list item.
func appendHeader(buf []byte, size int) []byte {
	return binary.AppendUvarint(append(buf, 2<<3|2), uint64(size))
}
