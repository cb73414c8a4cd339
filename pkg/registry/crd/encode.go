// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"encoding/json"
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// ToDocument implements resource.CRD.
func (k *Kind) ToDocument(object runtime.Object, version string) (*unstructured.Unstructured, error) {
	c, v, err := k.lookup(version)
	if err != nil {
		return nil, err
	}
	return c.document(object, v)
}

func (c *compiled) document(object runtime.Object, v *version) (*unstructured.Unstructured, error) {
	body, err := c.body(object, v)
	if err != nil {
		return nil, err
	}
	return c.complete(body, object, v.Name)
}

// verbatim returns the encoded body of an object if it needs neither changes nor pruning, and nil otherwise.
func (c *compiled) verbatim(object runtime.Object, v *version) []byte {
	if o := originOf(object); c.describes(o, v.Name) && c.versions[o.version].structural == v.structural && c.unchanged(object, o) {
		return o.body
	}
	return nil
}

func (c *compiled) body(object runtime.Object, v *version) (body map[string]any, err error) {
	if encoded := c.verbatim(object, v); encoded != nil {
		return parseBody(encoded)
	}
	switch o := originOf(object); {
	case c.describes(o, v.Name):
		body, err = c.respell(object, v.Name, o.body, change{hides: true})
	case o == nil && reflect.ValueOf(withoutMetadata(object)).Elem().IsZero():
		// This is a bookmark, or the placeholder for an object that does not exist yet.
		return map[string]any{}, nil
	default:
		body, err = c.render(object, v.Name)
	}
	if err == nil {
		v.prune(body, false)
	}
	return body, err
}

// AppendJSON implements resource.CRD.
func (k *Kind) AppendJSON(buffer []byte, object runtime.Object, version string) ([]byte, error) {
	c, v, err := k.lookup(version)
	if err != nil {
		return nil, err
	}
	encoded := c.verbatim(object, v)
	if encoded == nil {
		body, err := c.body(object, v)
		if err != nil {
			return nil, err
		}
		if encoded, err = encodeBody(body); err != nil {
			return nil, err
		}
	}
	metadata, err := c.metadata(object, version)
	if err != nil {
		return nil, err
	}
	encodedMetadata, err := json.Marshal(metadata)
	if err != nil {
		return nil, err
	}
	buffer = append(c.appendHeader(buffer, version), encodedMetadata...)
	if len(encoded) > len("{}") {
		buffer = append(buffer, ',')
	}
	return append(buffer, encoded[1:]...), nil
}

// appendHeader appends a document up to the value of its metadata. The names of groups, versions and kinds need no escaping.
func (c *compiled) appendHeader(buffer []byte, version string) []byte {
	return fmt.Appendf(buffer, `{"apiVersion":"%s/%s","kind":"%s","metadata":`, c.hub.Group, version, c.hub.Kind)
}
