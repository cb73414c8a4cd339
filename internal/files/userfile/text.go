// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"bytes"
	"fmt"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const byteOrderMark = "\ufeff"

// Text decodes UTF-8, or UTF-16 with a byte order mark, and converts line endings to "\n". Bytes of other 8-bit encodings
// are passed through, because they are harmless in a comment.
func Text(content []byte) (string, error) {
	decoded, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), content)
	if err != nil {
		return "", err
	}
	// Concatenated files have a byte order mark in each part.
	text := strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n", byteOrderMark, "").Replace(string(decoded))
	// The Windows copy command appends Ctrl-Z, and some C programs append one NUL. More of them stand for data that a crash has lost.
	if strings.HasSuffix(text, "\x00\x00") || text == "\x00" {
		return "", fmt.Errorf("line %d: found NUL bytes, as after a crash; restore the file, or save it as UTF-8", lineAt(text, strings.IndexByte(text, 0)))
	}
	text = strings.TrimRight(text, "\x1a\x00")
	if i := strings.IndexByte(text, 0); i >= 0 {
		return "", fmt.Errorf("line %d: found binary data, UTF-32, or UTF-16 without a byte order mark; save the file as UTF-8", lineAt(text, i))
	}
	// ASCII lines that were appended to UTF-16 decode as CJK characters without a newline, and half a character as U+FFFD.
	lostNewline := bytes.HasSuffix(content, []byte("\n")) && !strings.HasSuffix(text, "\n")
	if lostNewline || strings.HasSuffix(text, "\ufffd") {
		return "", fmt.Errorf("line %d: UTF-16 text is truncated or mixed with another encoding; save the file as UTF-8", lineAt(text, len(text)))
	}
	return text, nil
}

func lineAt(text string, offset int) int { return 1 + strings.Count(text[:offset], "\n") }
