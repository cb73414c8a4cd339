// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package quantities

import (
	"bytes"
	"cmp"

	"google.golang.org/protobuf/encoding/protowire"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	protobufPrefix = "k8s\x00"
	// maxDepth is the nesting limit of the other media types.
	maxDepth = 10_000
)

func (c *Checker) checkProtobuf(body []byte, target schema.GroupVersionKind) error {
	var envelope runtime.Unknown
	if content, found := bytes.CutPrefix(body, []byte(protobufPrefix)); !found || !mayHave(content, false) || envelope.Unmarshal(content) != nil {
		return nil
	}
	// The decoder takes what the envelope omits from the URL.
	kind := envelope.GroupVersionKind()
	kind.Kind = cmp.Or(kind.Kind, target.Kind)
	if kind.Version == "" && (kind.Group == "" || kind.Group == target.Group) {
		kind.Group, kind.Version = target.Group, target.Version
	}
	s := c.kinds().byName[kind]
	if s == nil {
		return nil
	}
	found, wellFormed := findInMessage(envelope.Raw, s, 0)
	if found {
		return refusal(kind.Kind)
	}
	if !wellFormed { // the decoder tolerates some encodings that protowire refuses
		return apierrors.NewBadRequest("the protobuf body has a malformed field")
	}
	return nil
}

// findInMessage looks for a quantity that is TooLong. For a map, data is one entry.
func findInMessage(data []byte, s *shape, depth int) (found, wellFormed bool) {
	if s.entries != nil && !s.isMap { // a list repeats its field
		s = s.entries
	}
	for len(data) > 0 {
		field, wireType, length := protowire.ConsumeField(data)
		// The decoder reads the key and the value of a map's entry by their types, whatever their tags say.
		if length < 0 || depth > maxDepth || (s.isMap && wireType != protowire.BytesType) {
			return false, false
		}
		_, _, tagLength := protowire.ConsumeTag(data)
		content, _ := protowire.ConsumeBytes(data[tagLength:length])
		data = data[length:]
		child := s.numbered[field]
		if s.isMap && field == 2 {
			child = s.entries
		}
		switch {
		case wireType != protowire.BytesType:
		case s.isQuantity && field == 1 && TooLong(string(content)):
			return true, true
		case child != nil:
			if found, wellFormed := findInMessage(content, child, depth+1); found || !wellFormed {
				return found, wellFormed
			}
		}
	}
	return false, true
}
