// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func tree(t *testing.T, text string) (value map[string]any) {
	t.Helper()
	require.NoError(t, yaml.Unmarshal([]byte(text), &value))
	return value
}

func TestChange(t *testing.T) {
	for name, c := range map[string]struct{ document, before, after, want string }{
		"spelling is kept":       {"{a: 1m, b: false, c: 1}", "{a: 1m0s, c: 1, d: {}}", "{a: 1m0s, c: 2, d: {}}", "{a: 1m, b: false, c: 2}"},
		"field is removed":       {"{a: 1m, b: x}", "{a: 1m0s, b: x}", "{a: 1m0s}", "{a: 1m}"},
		"omitted struct changes": {"{}", "{s: {a: '', b: 0}}", "{s: {a: x, b: 0}}", "{s: {a: x}}"},
		"unknown field is kept":  {"{s: {a: x, u: 1}}", "{s: {a: x}}", "{s: {a: z}}", "{s: {a: z, u: 1}}"},
		"struct is zeroed":       {"{k: 1, s: {a: x, u: 1}}", "{k: 1, s: {a: x}}", "{k: 1, s: {}}", "{k: 1, s: {}}"},
		"item changes":           {"{l: [{a: 1, u: 1}, {a: 2, u: 2}]}", "{l: [{a: 1}, {a: 2}]}", "{l: [{a: 1}, {a: 3}]}", "{l: [{a: 1, u: 1}, {a: 3, u: 2}]}"},
		"item is removed":        {"{l: [{a: 1, u: 1}, {a: 2, u: 2}]}", "{l: [{a: 1}, {a: 2}]}", "{l: [{a: 2}]}", "{l: [{a: 2, u: 2}]}"},
		"items move and are new": {"{l: [{a: 1, u: 1}, {a: 2, u: 2}]}", "{l: [{a: 1}, {a: 2}]}", "{l: [{a: 3}, {a: 1}]}", "{l: [{a: 3}, {a: 1, u: 1}]}"},
		"named item changes and moves": {
			"{l: [{name: a, u: 1}, {name: b, f: false, u: 2}]}", "{l: [{name: a}, {name: b}]}", "{l: [{name: b, x: 1}]}", "{l: [{name: b, f: false, u: 2, x: 1}]}",
		},
		"named items change places": {
			"{l: [{name: a, u: 1}, {name: b, u: 2}]}", "{l: [{name: a}, {name: b}]}", "{l: [{name: b, x: 1}, {name: c}]}", "{l: [{name: b, u: 2, x: 1}, {name: c}]}",
		},
		"list replaces a nothing": {"{}", "{l: null}", "{l: [1]}", "{l: [1]}"},
	} {
		t.Run(name, func(t *testing.T) {
			got := change{document: tree(t, c.document), before: tree(t, c.before), after: tree(t, c.after), hides: true}.apply()
			if diff := cmp.Diff(tree(t, c.want), got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestChangeMatchesItemsByMapKeys(t *testing.T) {
	list := func(text string) any { return tree(t, "l: "+text)["l"] }
	got := change{
		document: list("[{port: 1, f: false}]"), before: list("[{port: 1}]"), after: list("[{port: 2}, {port: 1, x: 1}]"),
		schema: &structuralschema.Structural{XListMapKeys: []string{"port"}},
	}.apply()
	if diff := cmp.Diff(list("[{port: 2}, {port: 1, f: false, x: 1}]"), got); diff != "" {
		t.Error(diff)
	}
}
