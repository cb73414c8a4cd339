// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"encoding/json"
	"testing"

	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// UniqueName returns a name that no other test uses.
func UniqueName(prefix string) string { return prefix + "-" + rand.String(8) }

// Mutation modifies an object in place.
type Mutation func(t *testing.T, object map[string]any)

// Mutate applies the mutations to object and returns it.
func Mutate(t *testing.T, object map[string]any, changes ...Mutation) map[string]any {
	t.Helper()
	for _, c := range changes {
		c(t, object)
	}
	return object
}

// Merge returns a mutation that applies a merge patch, written in YAML, to the whole object.
func Merge(text string) Mutation { return MergeAt(text) }

// Metadata is like Merge for the object's metadata.
func Metadata(text string) Mutation { return MergeAt(text, "metadata") }

// Spec is like Merge for the object's spec.
func Spec(text string) Mutation { return MergeAt(text, "spec") }

// MergeAt is like Merge for the map at path, which must exist.
func MergeAt(text string, path ...string) Mutation {
	return func(t *testing.T, object map[string]any) {
		t.Helper()
		MergeInto(NestedMap(t, object, path...), FromYAML(t, text))
	}
}

// NestedMap returns the map at path.
func NestedMap(t *testing.T, object map[string]any, path ...string) map[string]any {
	t.Helper()
	for _, key := range path {
		inner, ok := object[key].(map[string]any)
		if !ok {
			t.Fatalf("the object has no map at key %s of path %v", key, path)
		}
		object = inner
	}
	return object
}

// MergeInto applies a merge patch to target. Nested maps are merged, a nil value deletes the key, and any other value overwrites
// it.
func MergeInto(target, patch map[string]any) {
	for key, value := range patch {
		inner, isMap := value.(map[string]any)
		nested, hasMap := target[key].(map[string]any)
		switch {
		case value == nil:
			delete(target, key)
		case isMap && hasMap:
			MergeInto(nested, inner)
		default:
			target[key] = value
		}
	}
}

// FromYAML decodes a YAML object. Numbers become float64, as in encoding/json.
func FromYAML(t *testing.T, text string) map[string]any {
	t.Helper()
	var out map[string]any
	if err := yaml.Unmarshal([]byte(text), &out); err != nil {
		t.Fatalf("could not decode %s: %v", text, err)
	}
	return out
}

// ValueFromYAML is like FromYAML for any YAML value.
func ValueFromYAML(t *testing.T, text string) any {
	t.Helper()
	var out any
	if err := yaml.Unmarshal([]byte(text), &out); err != nil {
		t.Fatalf("could not decode %s: %v", text, err)
	}
	return out
}

// ToObject returns a copy of value as a decoded JSON object.
func ToObject(t *testing.T, value any) map[string]any {
	t.Helper()
	data, err := json.Marshal(value)
	require.NoError(t, err)
	var out map[string]any
	require.NoError(t, json.Unmarshal(data, &out))
	return out
}

// Clone returns a deep copy of decoded JSON.
func Clone[T any](value T) T {
	copied, _ := cloneValue(value).(T)
	return copied
}

func cloneValue(value any) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			out[key] = cloneValue(item)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = cloneValue(item)
		}
		return out
	default:
		return value
	}
}
