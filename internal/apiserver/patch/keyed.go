// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import (
	"bytes"
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/runtime"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

const (
	// MaxKeyed is the maximum length of a single associative list or granular map. Tracking the ownership of that many items takes
	// about half a second.
	MaxKeyed = 15_000
	// minItemSize is the minimum protobuf size, in bytes, of an item in an associative list or granular map.
	minItemSize = 5
)

// Sets holds the names of fields with list type "set".
type Sets map[string]bool

// SetsOf returns the names of the fields that have list type "set" in the OpenAPI definitions.
func SetsOf(definitions map[string]common.OpenAPIDefinition) Sets {
	sets := Sets{}
	for _, definition := range definitions {
		for name, field := range definition.Schema.Properties {
			if isSet(field.Extensions) {
				sets[name] = true
			}
		}
	}
	return sets
}

// isSet reports whether a list is a set, by the rules of k8s.io/kube-openapi/pkg/schemaconv.
func isSet(list spec.Extensions) bool {
	kind, declared := list.GetString("x-kubernetes-list-type")
	strategy, _ := list.GetString("x-kubernetes-patch-strategy")
	_, keyed := list.GetString("x-kubernetes-patch-merge-key")
	return kind == "set" || (!declared && !keyed && strings.HasPrefix(strategy, "merge"))
}

// Keyed estimates the field manager's cost for all associative lists and granular maps in object. The result is the length of a
// single list that would cost the same. A result of at most MaxKeyed may be an overestimate.
func (e *CostEstimator) Keyed(object runtime.Object) (int, error) {
	if sized, ok := object.(interface{ Size() int }); ok && sized.Size() <= MaxKeyed*minItemSize {
		return sized.Size() / minItemSize, nil
	}
	if document, ok := object.(runtime.Unstructured); ok {
		if items := countItems(document.UnstructuredContent()); items <= MaxKeyed {
			return items, nil
		}
	}
	return e.keyedAfterMerge(object, nil)
}

// countItems returns the total length of the lists and maps in a decoded JSON value.
func countItems(value any) (items int) {
	switch value := value.(type) {
	case map[string]any:
		for _, entry := range value {
			items += 1 + countItems(entry)
		}
	case []any:
		for _, item := range value {
			items += 1 + countItems(item)
		}
	}
	return items
}

// keyedAfterMerge returns what Keyed would return after a decoded apply configuration is merged into object. The configuration
// may be nil.
func (e *CostEstimator) keyedAfterMerge(object runtime.Object, configuration any) (int, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return 0, err
	}
	root, ok := e.byType[reflect.TypeOf(object)]
	if !ok {
		root = e.byKind[object.GetObjectKind().GroupVersionKind()]
	}
	return int(math.Sqrt(e.sumOfSquares(root, "", content, configuration))), nil
}

// keyedAfterApply returns an upper bound of Keyed for the result of a server-side apply.
func (e *CostEstimator) keyedAfterApply(kind types.PatchType, patch []byte, object runtime.Object) (int, error) {
	before, err := e.Keyed(object)
	if err != nil {
		return 0, err
	}
	if !hasAliases(kind, patch) {
		if most := before + maxItems(kind, patch); most <= MaxKeyed {
			return most, nil
		}
	}
	var configuration any
	if kind == types.ApplyCBORPatchType {
		err = cbor.Unmarshal(patch, &configuration)
	} else if err = json.Unmarshal(patch, &configuration); err != nil {
		// JSON is tried first because it is more common and parses much faster.
		err = yaml.Unmarshal(patch, &configuration)
	}
	if err != nil {
		return 0, nil // the patch handler reports the malformed patch
	}
	return e.keyedAfterMerge(object, configuration)
}

// maxItems returns an upper bound on the number of items in an apply patch that has no YAML aliases.
func maxItems(kind types.PatchType, patch []byte) int {
	if kind != types.ApplyYAMLPatchType {
		return len(patch)
	}
	// Every item except the first is preceded by a comma or a line break.
	most := 1
	for _, separator := range []string{",", "\n", "\r", "\u0085", "\u2028", "\u2029"} {
		most += bytes.Count(patch, []byte(separator))
	}
	return most
}

// hasAliases reports whether an apply patch may contain YAML aliases or is not UTF-8. In both cases, maxItems can undercount.
func hasAliases(kind types.PatchType, patch []byte) bool {
	return kind == types.ApplyYAMLPatchType && (bytes.IndexByte(patch, 0) >= 0 || (hasAnchorName(patch, '&') && hasAnchorName(patch, '*')))
}

// hasAnchorName reports whether patch contains the given character (& or *) followed by a YAML anchor name. Shell scripts in a
// patch also use these characters, but rarely match.
func hasAnchorName(patch []byte, mark byte) bool {
	for {
		at := bytes.IndexByte(patch, mark) + 1
		if at == 0 || at == len(patch) {
			return false
		}
		if next := rune(patch[at]); next == '_' || next == '-' || unicode.IsLetter(next) || unicode.IsDigit(next) {
			return true
		}
		patch = patch[at:]
	}
}
