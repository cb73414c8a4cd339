// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package printable

import "testing"

func TestShellWord(t *testing.T) {
	for text, want := range map[string]string{
		"--server=https://a.test:443": "--server=https://a.test:443",
		"":                            "''",
		"~/$a *":                      "'~/$a *'",
		"a\n":                         "'a\n'",
		"it's":                        `'it'\''s'`,
	} {
		if got := ShellWord(text); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
