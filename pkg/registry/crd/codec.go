// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"io"
	goruntime "runtime"
	"weak"

	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// storageCodec stores documents. The embedded codec reads everything else, such as protobuf from before the kind had a schema.
type storageCodec struct {
	runtime.Codec
	kind    *Kind
	version string
}

func (s storageCodec) Identifier() runtime.Identifier { return "document," + s.Codec.Identifier() }

func (s storageCodec) Encode(object runtime.Object, w io.Writer) error {
	encoded, err := s.kind.AppendJSON(nil, object, s.version)
	if err == nil {
		_, err = w.Write(append(encoded, '\n'))
	}
	return err
}

func (s storageCodec) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	c, v, err := s.kind.lookup(s.version)
	if err != nil || !bytes.HasPrefix(data, []byte("{")) {
		return s.Codec.Decode(data, defaults, into)
	}
	var object runtime.Object
	if metadata, body, ok := c.split(data, v.Name); ok {
		object, err = c.decodeStoredBody(body, metadata, v)
	} else {
		var document map[string]any
		if document, err = parseBody(data); err != nil {
			return nil, nil, err
		}
		if v = c.versions[(&unstructured.Unstructured{Object: document}).GroupVersionKind().Version]; v == nil {
			return s.Codec.Decode(data, defaults, into)
		}
		object, err = c.decodeStored(document, nil, v)
	}
	kind := c.hub.GroupKind().WithVersion(v.Name)
	if err != nil {
		return nil, &kind, err
	}
	objectMeta(object).Generation = max(objectMeta(object).Generation, 1)
	if err := c.applyGoDefaults(object, v.Name); err != nil {
		return nil, &kind, err
	}
	if into == nil {
		return object, &kind, nil
	}
	assign(into, object)
	return into, &kind, nil
}

// split returns the metadata and the body of a document that AppendJSON has encoded in a version.
func (c *compiled) split(data []byte, version string) (*metav1.ObjectMeta, []byte, bool) {
	data, ok := bytes.CutPrefix(data, c.appendHeader(nil, version))
	metadata, decoder := &metav1.ObjectMeta{}, json.NewDecoder(bytes.NewReader(data))
	if !ok || decoder.Decode(metadata) != nil {
		return nil, nil, false
	}
	fields := bytes.TrimPrefix(bytes.TrimSpace(data[decoder.InputOffset():]), []byte(","))
	return metadata, append([]byte("{"), fields...), true
}

// decodeStoredBody is like decodeStored, but does not prune and default a body again while another object has it, as the one in
// the watch cache and the one in the request that wrote it do.
func (c *compiled) decodeStoredBody(body []byte, metadata *metav1.ObjectMeta, v *version) (runtime.Object, error) {
	if o := c.knownOrigin(body, v); o != nil {
		object := c.newObject(c.hub.Version)
		if err := utiljson.Unmarshal(body, object); err != nil {
			return nil, err
		}
		*objectMeta(object) = *metadata
		return object, c.adopt(object, o)
	}
	document, err := parseBody(body)
	if err != nil {
		return nil, err
	}
	object, err := c.decodeStored(document, metadata, v)
	if err == nil && bytes.Equal(originOf(object).body, body) {
		c.shareOrigin(originOf(object), v)
	}
	return object, err
}

// knownOrigin returns the shared origin that has a body, or nil.
func (c *compiled) knownOrigin(body []byte, v *version) *origin {
	if known, ok := v.origins.Load(maphash.Bytes(c.seed, body)); ok {
		if o := known.(weak.Pointer[origin]).Value(); o != nil && bytes.Equal(o.body, body) {
			return o
		}
	}
	return nil
}

// shareOrigin lets stored objects with the same body use an origin. The body must need no more pruning or defaults.
func (c *compiled) shareOrigin(o *origin, v *version) {
	// The result of a conversion can depend on the metadata.
	if o.problem() != nil || c.types[v.Name] != c.types[c.hub.Version] || c.knownOrigin(o.body, v) != nil {
		return
	}
	key, pointer := maphash.Bytes(c.seed, o.body), weak.Make(o)
	v.origins.Store(key, pointer)
	goruntime.AddCleanup(o, func(key uint64) { v.origins.CompareAndDelete(key, pointer) }, key)
}

// decodeStored prunes, defaults and decodes a stored document. If metadata is nil, it is taken from the document.
func (c *compiled) decodeStored(document map[string]any, metadata *metav1.ObjectMeta, v *version) (runtime.Object, error) {
	embedded, _, err := v.coerce(document, objectmeta.ObjectMetaOptions{DropMalformedFields: true})
	if err != nil {
		return nil, err
	}
	if metadata == nil {
		metadata = embedded
	}
	object, err := c.newHub(document, metadata, v.Name, nil)
	if err != nil {
		return nil, err
	}
	// Do not serve a document that Go code sees only in part: a view could not hide the rest.
	if problem := originOf(object).problem(); problem != nil {
		return nil, fmt.Errorf("stored %s %q: %w", c.hub.Kind, metadata.Name, problem)
	}
	return object, nil
}
