// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func parse(t *testing.T, text string) any {
	t.Helper()
	var tree map[string]any
	require.NoError(t, yaml.Unmarshal([]byte("{"+text+"}"), &tree))
	return tree
}

func TestRestore(t *testing.T) {
	const (
		named       = "l: [{name: a, s: 1}, {name: b, s: 2}]"
		namedView   = "l: [{name: a}, {name: b}]"
		unnamed     = "l: [{v: a, s: 1}, {v: b, s: 2}]"
		unnamedView = "l: [{v: a}, {v: b}]"
		refused     = ""
	)
	for name, test := range map[string]struct {
		stored, view, sent, want string
		ignored                  bool
	}{
		"visible change":       {"a: 1, s: 2", "a: 1", "a: 3", "a: 3, s: 2", false},
		"visible removal":      {"a: 1, s: 2", "a: 1", "", "s: 2", false},
		"parent removed":       {"m: {a: 1, s: 2}", "m: {a: 1}", "", "m: {s: 2}", false},
		"parent replaced":      {"m: {a: 1, s: 2}", "m: {a: 1}", "m: 3", "m: {a: 1, s: 2}", true},
		"wrong guess":          {"s: 2", "", "s: 3", "s: 2", true},
		"right guess":          {"s: 2", "", "s: 2", "s: 2", true},
		"mask sent back":       {"a: 1, s: key", "a: 1, s: masked", "a: 2, s: masked", "a: 2, s: key", false},
		"mask removed":         {"s: key", "s: masked", "", "s: key", true},
		"hidden scalar item":   {"l: [a, s, b]", "l: [a, b]", "l: [b, c]", "l: [b, s, c]", false},
		"hidden named item":    {"l: [{name: s}, {name: a}]", "l: [{name: a}]", "", "l: [{name: s}]", false},
		"named items move":     {named, namedView, "l: [{name: b}, {name: c}, {name: a}]", "l: [{name: b, s: 2}, {name: c}, {name: a, s: 1}]", false},
		"named item removed":   {named, namedView, "l: [{name: b}]", refused, false},
		"unnamed item changed": {unnamed, unnamedView, "l: [{v: a}, {v: c}]", "l: [{v: a, s: 1}, {v: c, s: 2}]", false},
		"unnamed item added":   {unnamed, unnamedView, "l: [{v: a}, {v: b}, {v: c}]", "l: [{v: a, s: 1}, {v: b, s: 2}, {v: c}]", false},
		"unnamed items move":   {unnamed, unnamedView, "l: [{v: b}, {v: a}]", refused, false},
		"unnamed item removed": {unnamed, unnamedView, "l: [{v: b}]", refused, false},
		"unnamed item hidden":  {unnamed, "l: [{v: a, s: 1}]", "l: [{v: c}]", refused, false},
		"such a list is kept":  {unnamed, "l: [{v: a, s: 1}]", "a: 1, l: [{v: a, s: 1}]", "a: 1, " + unnamed, false},
	} {
		t.Run(name, func(t *testing.T) {
			var m merger
			got := m.restore(shape{}, parse(t, test.stored), parse(t, test.sent), parse(t, test.view))
			if test.want == refused {
				if !errors.Is(m.err, errListChange) {
					t.Errorf("got %v, %v, want a refusal", got, m.err)
				}
				return
			}
			require.NoError(t, m.err)
			if diff := cmp.Diff(parse(t, test.want), got); diff != "" || m.ignored != test.ignored {
				t.Errorf("ignored is %t, want %t; -want +got:\n%s", m.ignored, test.ignored, diff)
			}
		})
	}
}

func TestRevealsAndErases(t *testing.T) {
	const (
		stored = "a: 1, m: {s: key}, l: [a, s]"
		view   = "a: 1, m: {s: masked}, l: [a]"
	)
	for _, test := range []struct {
		other           string
		reveals, erases bool
	}{
		{stored, true, false},
		{"m: {s: key}, l: [s]", true, false},
		{"m: {s: new}, l: [s]", true, false},
		{"m: {s: key}", true, true},
		{"l: [a, s]", true, true},
		{"a: 2, m: {s: masked}, l: [b]", false, true},
	} {
		s, v, other := parse(t, stored), parse(t, view), parse(t, test.other)
		if r, e := (shape{}).reveals(s, v, other), (shape{}).erases(s, v, other); r != test.reveals || e != test.erases {
			t.Errorf("%s: reveals is %t and erases is %t, want %t and %t", test.other, r, e, test.reveals, test.erases)
		}
	}
}

func TestRestoreMatchesItemsByTheSchemasKeys(t *testing.T) {
	parser, err := typed.NewParser(`types:
- name: root
  map: {elementType: {list: {elementRelationship: associative, keys: [id, port], elementType: {map: {}}}}}`)
	require.NoError(t, err)
	root := shape{schema: &parser.Schema}.resolve(parser.Type("root").TypeRef)
	const (
		stored = "l: [{id: n1, name: a, s: 1}, {id: n2, name: b}]"
		view   = "l: [{id: n1, name: a}, {id: n2, name: b}]"
	)
	for sent, want := range map[string]string{
		"l: [{id: n9, name: a}, {id: n2, name: b}]":          "",
		"l: [{id: n1, port: 1, name: a}, {id: n2, name: b}]": "",
		"l: [{id: n2, name: a}, {id: n2, name: b}]":          "",
		"l: [{id: n0}, {id: n1, name: c}]":                   "l: [{id: n0}, {id: n1, name: c, s: 1}]",
	} {
		var m merger
		got := m.restore(root, parse(t, stored), parse(t, sent), parse(t, view))
		if refused := m.err != nil; refused != (want == "") || (!refused && !cmp.Equal(parse(t, want), got)) {
			t.Errorf("%s: got %v, %v, want %q", sent, got, m.err, want)
		}
	}
}
