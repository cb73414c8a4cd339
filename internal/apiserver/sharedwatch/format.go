// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package sharedwatch

import (
	"bytes"
	"math"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
)

// Format encodes the watch events of a resource. Its output is identical to that of k8s.io/apiserver/pkg/endpoints/handlers.
type Format struct {
	object, event runtime.Encoder
	framer        runtime.Framer
}

// NewFormat returns the Format for a media type and version. info must have a StreamSerializer.
func NewFormat(codecs runtime.NegotiatedSerializer, info runtime.SerializerInfo, version schema.GroupVersion) *Format {
	return &Format{
		object: codecs.EncoderForVersion(info.Serializer, version),
		event:  codecs.EncoderForVersion(info.StreamSerializer.Serializer, version),
		framer: info.StreamSerializer.Framer,
	}
}

// event is a watch event with its encoded forms.
type event struct {
	Type    watch.EventType
	version uint64
	// created is the creation time of the object. It is zero for a bookmark or an error.
	created time.Time
	// bytes is the encoded size of this event. It is included in *groupBytes, the group's total, until release is called.
	bytes      atomic.Int64
	groupBytes *atomic.Int64

	lock   sync.Mutex
	object runtime.Object // guarded by lock
	// frames caches the event's encodings. It is copy-on-write, and writers must hold e.lock.
	frames atomic.Pointer[[]frame]
}

// frame is an encoded event, ready to be written.
type frame struct {
	format *Format
	data   []byte
	// size is the length of the encoded event in bytes, without the framing.
	size int
}

// frame returns the event in the given format, encoding it on first use.
func (e *event) frame(format *Format) (frame, error) {
	if cached, ok := e.cached(format); ok {
		return cached, nil
	}
	e.lock.Lock()
	defer e.lock.Unlock()
	if cached, ok := e.cached(format); ok {
		return cached, nil
	}
	// Unwrap a CacheableObject, because it would keep all of its serializations in memory.
	if shared, ok := e.object.(runtime.CacheableObject); ok {
		e.object = shared.GetObject()
	}
	cached, err := format.encode(e.Type, e.object)
	if err != nil {
		return frame{}, err
	}
	frames := []frame{cached}
	if others := e.frames.Load(); others != nil {
		frames = append(frames, *others...)
	}
	e.frames.Store(&frames)
	if size := int64(len(cached.data)); e.bytes.Add(size) > 0 {
		e.groupBytes.Add(size)
	}
	return cached, nil
}

// prepare encodes the event in advance. It ignores errors and panics, because they occur again when each subscriber's request
// encodes the event.
func (e *event) prepare(format *Format) {
	defer func() { _ = recover() }()
	_, _ = e.frame(format)
}

func (e *event) cached(format *Format) (frame, bool) {
	if frames := e.frames.Load(); frames != nil {
		for _, cached := range *frames {
			if cached.format == format {
				return cached, true
			}
		}
	}
	return frame{}, false
}

// release subtracts the event's size from the group's total, and prevents later encodings of the event from being counted.
func (e *event) release() { e.groupBytes.Add(-max(0, e.bytes.Swap(math.MinInt64/2))) }

func (f *Format) encode(kind watch.EventType, object runtime.Object) (frame, error) {
	var inner, event, data bytes.Buffer
	if err := f.object.Encode(object, &inner); err != nil {
		return frame{}, err
	}
	if err := f.event.Encode(&metav1.WatchEvent{Type: string(kind), Object: runtime.RawExtension{Raw: inner.Bytes()}}, &event); err != nil {
		return frame{}, err
	}
	if _, err := f.framer.NewFrameWriter(&data).Write(event.Bytes()); err != nil {
		return frame{}, err
	}
	return frame{format: f, data: data.Bytes(), size: event.Len()}, nil
}
