// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"strings"
	"testing"
)

func TestText(t *testing.T) {
	const want = "é\nb\n"
	for name, content := range map[string]string{
		"UTF-8":               want,
		"UTF-8 with BOM":      "\ufeffé\r\nb\r\n",
		"UTF-16LE":            "\xff\xfe\xe9\x00\r\x00\n\x00b\x00\r\x00\n\x00",
		"UTF-16BE":            "\xfe\xff\x00\xe9\x00\n\x00b\x00\n",
		"concatenated UTF-8":  "\ufeffé\r\n\ufeffb\r\n",
		"concatenated UTF-16": "\xff\xfe\xe9\x00\n\x00\xff\xfeb\x00\n\x00",
		"CR":                  "é\rb\r",
		"converted twice":     "é\r\r\nb\r\r\n",
		"Ctrl-Z":              want + "\x1a",
		"C string":            want + "\x00",
	} {
		if got, err := Text([]byte(content)); got != want || err != nil {
			t.Errorf("%s: got %q and error %v, want %q", name, got, err, want)
		}
	}
}

func TestTextRejectsOtherEncodings(t *testing.T) {
	const other = "found binary data, UTF-32, or UTF-16 without a byte order mark"
	const mixed = "UTF-16 text is truncated or mixed"
	for content, want := range map[string]string{
		"\x00":                          "line 1: found NUL bytes",
		"one\ntw\x00\x00\x00":           "line 2: found NUL bytes",
		"a\x00\n\x00":                   "line 1: " + other,
		"\x00a\x00\n":                   "line 1: " + other,
		"\xff\xfe\x00\x00a\x00\x00\x00": "line 1: " + other,
		"one\nt\x00w\x00o\x00":          "line 2: " + other,
		"\xff\xfea\x00\n\x00two\n":      "line 2: " + mixed,
		"\xff\xfea\x00\n\x00four\n":     "line 2: " + mixed,
		"\xff\xfea\x00\n\x00b":          "line 2: " + mixed,
	} {
		if _, err := Text([]byte(content)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", content, err, want)
		}
	}
}
