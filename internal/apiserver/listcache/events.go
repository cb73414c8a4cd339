// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"bytes"
	"fmt"
	"io"
	"reflect"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
)

// WatchCodecs encodes watch events from the cache. Its output is identical to that of the wrapped serializer.
type WatchCodecs struct {
	Codecs
	runEncoding func(func())
	// versioned maps encoderKey to runtime.Encoder. The encoders are stateless, so all watches share them.
	versioned *sync.Map
}

type encoderKey struct {
	encoder runtime.Encoder
	version schema.GroupVersion
}

// Watches returns codecs for watch events. On a cache miss, the codecs call runEncoding with a function that encodes the object.
// runEncoding must wait for that function to finish. It may use another goroutine.
func (c Codecs) Watches(runEncoding func(func())) WatchCodecs {
	return WatchCodecs{Codecs: c, runEncoding: runEncoding, versioned: &sync.Map{}}
}

// Begin activates the cache for the given object's type. Call it for a watch that sends initial events, because such a watch
// encodes all objects, as a list does.
func (c WatchCodecs) Begin(object runtime.Object) {
	for _, cache := range c.caches {
		if !cache.kinds[reflect.TypeOf(object)] {
			continue
		}
		cache.mu.Lock()
		cache.activate()
		cache.mu.Unlock()
	}
}

// EncoderForVersion implements runtime.NegotiatedSerializer.
func (c WatchCodecs) EncoderForVersion(encoder runtime.Encoder, gv runtime.GroupVersioner) runtime.Encoder {
	version, ok := gv.(schema.GroupVersion)
	if !ok {
		return c.NegotiatedSerializer.EncoderForVersion(encoder, gv)
	}
	key := encoderKey{encoder, version}
	versioned, ok := c.versioned.Load(key)
	if !ok {
		versioned, _ = c.versioned.LoadOrStore(key, c.encoderFor(encoder, version))
	}
	return versioned.(runtime.Encoder)
}

func (c WatchCodecs) encoderFor(encoder runtime.Encoder, version schema.GroupVersion) runtime.Encoder {
	upstream := c.NegotiatedSerializer.EncoderForVersion(encoder, version)
	// These encoders do not implement EncoderWithAllocator, because each watch would retain its buffer while idle. As a result,
	// initial events allocate more memory than in kube-apiserver.
	base := eventEncoder{Encoder: upstream, version: version, runEncoding: c.runEncoding}
	switch ours := c.encoders[encoder].(type) {
	case jsonEncoder:
		base.cache = ours.cache
		return jsonEvents{base}
	case protobufEncoder:
		base.cache = ours.cache
		return protobufEvents{base}
	}
	return upstream
}

type eventEncoder struct {
	runtime.Encoder
	cache       *cache
	version     schema.GroupVersion
	runEncoding func(func())
}

func (e eventEncoder) encode(obj runtime.Object) (_ []byte, err error) {
	var out bytes.Buffer
	e.runEncoding(func() { err = e.Encoder.Encode(obj, &out) })
	return out.Bytes(), err
}

// write writes data to w. The caller must not reuse data, because w may keep it.
func write(w io.Writer, data []byte) error {
	if splicer, ok := w.(runtime.Splice); ok {
		splicer.Splice(data)
		return nil
	}
	_, err := w.Write(data)
	return err
}

// jsonEvents encodes JSON watch events. It is called first for the object and then for the WatchEvent that wraps it.
type jsonEvents struct{ eventEncoder }

// Encode implements runtime.Encoder.
func (e jsonEvents) Encode(obj runtime.Object, w io.Writer) error {
	if event, ok := obj.(*metav1.WatchEvent); ok {
		return e.encodeEvent(event, w)
	}
	key, cacheable := e.cache.key(obj)
	// Cached list items have no kind and apiVersion, but the object in an event must start with these fields.
	start := fmt.Appendf(nil, `{"kind":%q,"apiVersion":%q,`, reflect.TypeOf(obj).Elem().Name(), e.version)
	if cacheable {
		if encoded := e.cache.load(key); encoded != nil {
			return write(w, append(append(start, encoded[1:]...), '\n'))
		}
	}
	all, err := e.encode(obj)
	if err != nil {
		return err
	}
	if rest, ok := bytes.CutPrefix(all, start); ok && cacheable {
		e.cache.store(key, []byte("{"), bytes.TrimSuffix(rest, []byte("\n")))
	}
	return write(w, all)
}

// encodeEvent writes a WatchEvent whose object is already JSON. It avoids the upstream encoder, which would rescan that JSON.
func (e jsonEvents) encodeEvent(event *metav1.WatchEvent, w io.Writer) error {
	switch watch.EventType(event.Type) {
	case watch.Added, watch.Modified, watch.Deleted, watch.Bookmark, watch.Error:
	default:
		return e.Encoder.Encode(event, w)
	}
	if len(event.Object.Raw) == 0 {
		return e.Encoder.Encode(event, w)
	}
	object := bytes.TrimSuffix(event.Object.Raw, []byte("\n"))
	all := make([]byte, 0, len(object)+40)
	all = fmt.Appendf(all, `{"type":%q,"object":`, event.Type)
	return write(w, append(append(all, object...), "}\n"...))
}

// protobufEvents caches the protobuf encoding of an event's object. The WatchEvent wrapper is cheap to encode.
type protobufEvents struct{ eventEncoder }

// Encode implements runtime.Encoder.
func (e protobufEvents) Encode(obj runtime.Object, w io.Writer) error {
	key, cacheable := e.cache.key(obj)
	if cacheable {
		if encoded := e.cache.load(key); encoded != nil {
			envelope := runtime.Unknown{
				APIVersion: e.version.String(), Kind: reflect.TypeOf(obj).Elem().Name(),
				Raw: encoded,
			}
			all := make([]byte, len(prefix)+envelope.Size())
			if _, err := envelope.MarshalTo(all[copy(all, prefix):]); err != nil {
				return err
			}
			return write(w, all)
		}
	}
	all, err := e.encode(obj)
	if err != nil {
		return err
	}
	if rest, ok := bytes.CutPrefix(all, []byte(prefix)); ok && cacheable {
		var envelope runtime.Unknown
		if err := envelope.Unmarshal(rest); err != nil {
			return err
		}
		e.cache.store(key, envelope.Raw)
	}
	return write(w, all)
}
