// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name

import "testing"

func TestParseSubject(t *testing.T) {
	const name = `CN=Issuing CA,O=Example\, Inc.,C=DE`
	for text, want := range map[string]string{
		name:                                    name,
		`CN=Issuing CA, O=Example\, Inc., C=DE`: name,
		`/C=DE/O=Example, Inc./CN=Issuing CA`:   name,
		`subject=C = DE, O = "Example, Inc.", CN = Issuing CA`: name,
		`  Subject: C=DE, O="Example, Inc.", CN=Issuing CA`:    name,
		`/O=A\/B/CN=X/`:          "CN=X,O=A/B",
		"O=Example,CN=X":         "O=Example,CN=X",
		"C = DE, CN = X, OU = Y": "OU=Y,CN=X,C=DE",
		"CN=a = b":               "CN=a = b",
		"/":                      "",
		"CN=X, Inc.":             "",
	} {
		if got, err := ParseSubject(text); got.String() != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %s and %v, want %s", text, got, err, want)
		}
	}
}
