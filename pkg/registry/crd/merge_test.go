// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"testing"

	"github.com/google/go-cmp/cmp"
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
		"spelling is kept":        {"{a: 1m, b: false, c: 1}", "{a: 1m0s, c: 1, d: {}}", "{a: 1m0s, c: 2, d: {}}", "{a: 1m, b: false, c: 2}"},
		"field is removed":        {"{a: 1m, b: x}", "{a: 1m0s, b: x}", "{a: 1m0s}", "{a: 1m}"},
		"omitted struct changes":  {"{}", "{s: {a: '', b: 0}}", "{s: {a: x, b: 0}}", "{s: {a: x}}"},
		"unknown field is kept":   {"{s: {a: x, u: 1}}", "{s: {a: x}}", "{s: {a: z}}", "{s: {a: z, u: 1}}"},
		"struct is zeroed":        {"{k: 1, s: {a: x, u: 1}}", "{k: 1, s: {a: x}}", "{k: 1, s: {}}", "{k: 1, s: {}}"},
		"item changes":            {"{l: [{a: 1, u: 1}, {a: 2, u: 2}]}", "{l: [{a: 1}, {a: 2}]}", "{l: [{a: 1}, {a: 3}]}", "{l: [{a: 1, u: 1}, {a: 3, u: 2}]}"},
		"item is removed":         {"{l: [{a: 1, u: 1}, {a: 2, u: 2}]}", "{l: [{a: 1}, {a: 2}]}", "{l: [{a: 2}]}", "{l: [{a: 2, u: 2}]}"},
		"items move and are new":  {"{l: [{a: 1, u: 1}, {a: 2, u: 2}]}", "{l: [{a: 1}, {a: 2}]}", "{l: [{a: 3}, {a: 1}]}", "{l: [{a: 3}, {a: 1, u: 1}]}"},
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
