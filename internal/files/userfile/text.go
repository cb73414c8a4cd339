// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"unicode/utf16"
)

const byteOrderMark = "\ufeff"

// Text decodes UTF-8 or UTF-16 content, removes byte order marks and converts line endings to "\n".
// Bytes of other 8-bit encodings are passed through, because they are harmless in a comment.
func Text(content []byte) (string, error) {
	text := string(content)
	if order := utf16Order(content); order != nil {
		if len(content)%2 != 0 {
			return "", errors.New("UTF-16 text is truncated or mixed with another encoding; save the file as UTF-8")
		}
		units := make([]uint16, len(content)/2)
		for i := range units {
			units[i] = order.Uint16(content[2*i:])
		}
		text = string(utf16.Decode(units))
		// Detect ASCII text that was appended to a UTF-16 file. Such text decodes without error as CJK characters, so look for
		// its one-byte newline at the end of the file.
		if last := units[len(units)-1]; last > 0xff && content[len(content)-1] == '\n' {
			return "", fmt.Errorf("line %d: UTF-16 text is mixed with another encoding; save the file as UTF-8", lineAt(text, len(text)))
		}
	}
	text = strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n").Replace(text)
	// Concatenated files can have a byte order mark at the start of each part.
	text = strings.ReplaceAll(strings.TrimLeft(text, byteOrderMark), "\n"+byteOrderMark, "\n")
	// Remove a trailing Ctrl-Z, which the Windows copy command appends, and a trailing NUL, which some C programs append.
	text = strings.TrimRight(text, "\x1a\x00")
	if i := strings.IndexByte(text, 0); i >= 0 {
		return "", fmt.Errorf("line %d: found binary data or an unsupported encoding; save the file as UTF-8 text", lineAt(text, i))
	}
	return text, nil
}

func utf16Order(content []byte) binary.ByteOrder {
	switch {
	case bytes.HasPrefix(content, []byte{0xff, 0xfe}):
		return binary.LittleEndian
	case bytes.HasPrefix(content, []byte{0xfe, 0xff}):
		return binary.BigEndian
	case len(content) < 4:
		return nil
	case content[1] == 0 && content[3] == 0:
		return binary.LittleEndian
	case content[0] == 0 && content[2] == 0:
		return binary.BigEndian
	}
	return nil
}

func lineAt(text string, offset int) int { return 1 + strings.Count(text[:offset], "\n") }
