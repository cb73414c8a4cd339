// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package unvalidated

import (
	"fmt"
	"reflect"
	"testing"

	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestMayLackKeys(t *testing.T) {
	t.Parallel()
	type written struct {
		Key   string `json:"key"`
		Other string `json:"other,omitempty"`
	}
	type omitted struct {
		Key   string `json:"key,omitempty"`
		Other string `json:"other"`
	}
	type inside struct {
		Items []omitted `json:"items"`
	}
	for name, test := range map[string]struct {
		object       any
		keys, preset string
		want         bool
	}{
		"a key that is always written":        {object: struct{ Items []written }{}, keys: "key"},
		"a key with omitempty":                {object: struct{ Items []omitted }{}, keys: "key", want: true},
		"a key with a default":                {object: struct{ Items []omitted }{}, keys: "key", preset: "default: x"},
		"a second key that is always written": {object: struct{ Items []omitted }{}, keys: "key, other"},
		"items that may be null":              {object: struct{ Items []*written }{}, keys: "key", want: true},
		"a list in a pointer":                 {object: struct{ In *inside }{}, keys: "key", want: true},
		"a list in a map":                     {object: struct{ By map[string]inside }{}, keys: "key", want: true},
		"a list in an atomic list":            {object: struct{ All []inside }{}, keys: "key", want: true},
		"a set":                               {object: struct{ Set []string }{}, keys: "key"},
		"a set whose items may be null":       {object: struct{ Set []*string }{}, keys: "key", want: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			parser, err := typed.NewParser(typed.YAMLObject(fmt.Sprintf(`types:
- name: object
  map:
    fields:
    - {name: Items, type: {namedType: items}}
    - {name: In, type: {namedType: inside}}
    - {name: By, type: {map: {elementType: {namedType: inside}}}}
    - {name: Set, type: {list: {elementType: {scalar: string}, elementRelationship: associative}}}
    - {name: All, type: {list: {elementType: {namedType: inside}, elementRelationship: atomic}}}
- name: inside
  map: {fields: [{name: items, type: {namedType: items}}]}
- name: items
  list: {elementType: {namedType: item}, elementRelationship: associative, keys: [%s]}
- name: item
  map:
    fields:
    - {name: key, type: {scalar: string}, %s}
    - {name: other, type: {scalar: string}}
`, test.keys, test.preset)))
			require.NoError(t, err)
			object := parser.Type("object")
			if got := mayLackKeys(reflect.TypeOf(test.object), object.Schema, object.TypeRef, map[reflect.Type]bool{}); got != test.want {
				t.Errorf("got %t, want %t", got, test.want)
			}
		})
	}
}
