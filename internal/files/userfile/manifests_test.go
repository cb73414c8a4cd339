// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestManifests(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		content      string
		want         []string
		warning, err string
	}{
		"empty":                 {content: "# nothing\n---\n---\n"},
		"comments":              {content: "# head\na: 1\n--- # next\n# only a comment\n---\nb: 2\n...\n", want: []string{`2 {"a":1}`, `5 {"b":2}`}},
		"content after marker":  {content: "--- {a: 1}\n--- {b: 2}", want: []string{`1 {"a":1}`, `2 {"b":2}`}},
		"marker in text":        {content: "a: |\n  ---\n  x\n", want: []string{`1 {"a":"---\nx\n"}`}},
		"directive":             {content: "%YAML 1.1\n---\na: 1\n", want: []string{`1 {"a":1}`}},
		"Windows":               {content: "\ufeff---\r\na: |\r\n  x\r\n\ufeff---\r\nb: 2\r\n", want: []string{`1 {"a":"x\n"}`, `4 {"b":2}`}},
		"UTF-16":                {content: "\xff\xfea\x00:\x00 \x001\x00\n\x00", want: []string{`1 {"a":1}`}},
		"Unicode line break":    {content: "a: 1 # x\u2028\n---\nb: 2\n", want: []string{`1 {"a":1}`, `3 {"b":2}`}},
		"booleans as kubectl":   {content: "a: yes\n", want: []string{`1 {"a":true}`}},
		"merge with override":   {content: "a: &x {k: 1}\nb: {<<: *x, k: 2}\n", want: []string{`1 {"a":{"k":1},"b":{"k":2}}`}},
		"JSON stream":           {content: "{\"a\":\n\t1}\nnull\n{\"b\":\"\\/\"}", want: []string{"1 {\"a\":\n\t1}", `4 {"b":"\/"}`}},
		"JSON documents":        {content: "{\"a\":1}\n---\n{\"b\":2}\n", want: []string{`1 {"a":1}`, `2 {"b":2}`}},
		"octal":                 {content: "a: 1\n---\nmode: 0644\n", want: []string{`1 {"a":1}`, `2 {"mode":420}`}, warning: "line 3: YAML reads a number with a leading zero"},
		"missing marker":        {content: "kind: A\nkind: B\n", err: `line 2: key "kind" already set`},
		"truncated JSON stream": {content: "{\"a\":1}\n{\"b\":", err: "invalid YAML"},
		"tab in later document": {content: "a: 1\n---\nb:\n\tc: 2\n", err: "invalid YAML: line 4: "},
		"template":              {content: "a: 1\n---\nname: {{ .Values.name }}\n", err: "line 2: cannot convert"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			manifests, warnings, err := Manifests([]byte(test.content))
			if (err != nil) != (test.err != "") || (err != nil && !strings.Contains(err.Error(), test.err)) {
				t.Fatalf("got error %v, want %q", err, test.err)
			}
			if got := strings.Join(warnings, "\n"); (got != "") != (test.warning != "") || !strings.Contains(got, test.warning) {
				t.Errorf("got warnings %q, want %q", got, test.warning)
			}
			var got []string
			for _, manifest := range manifests {
				got = append(got, fmt.Sprintf("%d %s", manifest.Line, manifest.JSON))
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("manifests (-want +got):\n%s", diff)
			}
		})
	}
}
