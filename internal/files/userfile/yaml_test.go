// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

func TestYAMLAccepts(t *testing.T) {
	for input, want := range map[string]string{
		"":                                `null`,
		"a: b\n---":                       `{"a":"b"}`,
		"---\na: b\n...\n---\n# end\n":    `{"a":"b"}`,
		"---\n# license\n---\na: b\n":     `{"a":"b"}`,
		"\ufeff{\r\n\t\"a\": \"b\"\r\n}":  `{"a":"b"}`,
		"\xff\xfea\x00:\x00 \x00b\x00":    `{"a":"b"}`,
		`{"a": "\/\\/\ud83d\ude00"}`:      `{"a":"/\\/😀"}`,
		"a: '!b'":                         `{"a":"!b"}`,
		"a: |\n  !b\n  ---\n":             `{"a":"!b\n---\n"}`,
		"a: |\n  ```\n  ~~~\n":            `{"a":"` + "```" + `\n~~~\n"}`,
		"a: x != 'y' # it's fine":         `{"a":"x != 'y'"}`,
		"a: don't #isn't":                 `{"a":"don't"}`,
		"!!str a: !!str 010":              `{"a":"010"}`,
		"a: &unused b":                    `{"a":"b"}`,
		"a: b\na: b":                      `{"a":"b"}`,
		"a: #none\nb: null":               `{"a":null,"b":null}`,
		"- a - b\n- #first\n  c: d":       `["a - b",{"c":"d"}]`,
		"a: &x {c: 1}\nb: {<<: *x, c: 2}": `{"a":{"c":1},"b":{"c":2}}`,
	} {
		text, err := YAML([]byte(input))
		if err != nil {
			t.Errorf("%q: %v", input, err)
		} else if got, err := yaml.YAMLToJSON(text); err != nil || string(got) != want {
			t.Errorf("%q = %s, %v, want %s", input, got, err, want)
		}
	}
}

func TestYAMLRejects(t *testing.T) {
	// The problem is on the last line of each input.
	for input, want := range map[string]string{
		"a: !csr.name.startsWith('x')":    "quote it",
		"a: ! csr.ok":                     "quote it",
		"ä: &x ! csr.ok":                  "quote it",
		"a: !!csr.ok":                     "quote it",
		"a:\n  !csr.ok":                   "quote it",
		"a: [b, !c d]":                    "quote it",
		"a: &admins":                      "quote it",
		"a: b == 'room #1'":               "quote it",
		"```":                             "code fence",
		"// a: b":                         "start a comment with",
		"a: 0100":                         "quote it",
		"a: [“ann”]":                      "quote it",
		"a: ann\u00a0":                    "quote it",
		"a: [null]":                       "quote it",
		"a:\n- #admins":                   "quote it",
		"a:\n- b\n  - c":                  "align the dashes",
		"a: caf\xe9 noir":                 "UTF-8",
		"a: b\na: c":                      `key "a" already set`,
		"a: &x {c: 1}\nb: {c: 2, <<: *x}": `overrides key "c"`,
		"---\n--- {a: b}":                 "more than one YAML document",
	} {
		input = "kind: Test\n" + input
		line := "line " + strconv.Itoa(lineAt(input, len(input))) + ":"
		_, err := YAML([]byte(input + "\n"))
		if err == nil || !strings.HasPrefix(err.Error(), line) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q and %q", input, err, line, want)
		}
	}
}

func TestYAMLNamesOtherEncodings(t *testing.T) {
	for _, input := range []string{"a: b\n# Zo\xeb\nc: d\n", "{\n\"a\": \"Zo\xeb\"\n}\n"} {
		if _, err := YAML([]byte(input)); err == nil || !strings.HasPrefix(err.Error(), "line 2: found a character in another encoding") {
			t.Errorf("%q: got %v, want an error about the encoding of line 2", input, err)
		}
	}
}

func TestYAMLReportsTheParsersError(t *testing.T) {
	const advice = "; if a value has punctuation, quote it, and indent with spaces, not tabs"
	for input, want := range map[string]string{
		"a:\n\tb: c":         "line 3: found character that cannot start any token",
		"a: b ? c : d":       "line 2: mapping values are not allowed in this context",
		"a: !has(b) && c":    "line 2: did not find expected alphabetic or numeric character",
		"a: [*.example.com]": "line 2: did not find expected alphabetic or numeric character",
		"a: *all":            "unknown anchor 'all' referenced",
	} {
		_, err := YAML([]byte("kind: Test\n" + input + "\n"))
		if diff := cmp.Diff("invalid YAML: "+want+advice, fmt.Sprint(err)); diff != "" {
			t.Errorf("%q (-want +got):\n%s", input, diff)
		}
	}
}

func TestCodeFenceIsNamed(t *testing.T) {
	for input, want := range map[string]string{
		"```yaml\na: b\n```\n":                   "line 1: ",
		"\n  ```yaml\n  a: b\n  ```\n":           "line 2: ",
		"~~~yaml\na: b\n~~~\n":                   "line 1: ",
		"~~~\n{\"a\":1}\n~~~\n":                  "line 1: ", // valid YAML: one long string
		"Save this file\n```yaml\na: b\n```\n":   "line 2: ",
		"Note: save as: x\n```yaml\na: b\n```\n": "line 2: ",
		"a: |\n  ```\n  b\n  ```\nc: [\n":        "", // these fences are part of a value
	} {
		_, err := YAML([]byte(input))
		_, _, manifestsErr := Manifests([]byte(input))
		for _, err := range []error{err, manifestsErr} {
			if err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "code fence") != (want != "") {
				t.Errorf("%q: got %v, want the fence at %q", input, err, want)
			}
		}
	}
}
