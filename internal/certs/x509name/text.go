// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name

import (
	"encoding/asn1"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/rangetable"
)

const (
	tagUniversalString = 28

	alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
)

// decodeText returns the content of an ASN.1 string, and true. For any other ASN.1 value, it returns "#" followed by the
// hex-encoded DER (RFC 4514, 2.4), and false.
func decodeText(value asn1.RawValue) (string, bool) {
	if value.Class == asn1.ClassUniversal && !value.IsCompound {
		switch value.Tag {
		case asn1.TagUTF8String, asn1.TagPrintableString, asn1.TagIA5String, asn1.TagNumericString, asn1.TagT61String, asn1.TagBMPString:
			var text string
			if _, err := asn1.Unmarshal(value.FullBytes, &text); err == nil && utf8.ValidString(text) {
				return text, true
			}
		case tagUniversalString:
			if text, ok := decodeUTF32(value.Bytes); ok {
				return text, true
			}
		}
	}
	return fmt.Sprintf("#%x", value.FullBytes), false
}

func decodeUTF32(content []byte) (string, bool) {
	var text strings.Builder
	for unit := range slices.Chunk(content, 4) {
		if len(unit) < 4 || !utf8.ValidRune(rune(binary.BigEndian.Uint32(unit))) {
			return "", false
		}
		text.WriteRune(rune(binary.BigEndian.Uint32(unit)))
	}
	return text.String(), true
}

// fitsStringType reports whether the given ASN.1 string type can hold the text. It is false for types that RFC 5280 deprecates.
func fitsStringType(text string, tag int) bool {
	switch tag {
	case asn1.TagPrintableString:
		return consistsOf(text, alphanumeric+" '()+,-./:=?")
	case asn1.TagIA5String:
		return !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII })
	}
	return tag == asn1.TagUTF8String
}

func consistsOf(text, characters string) bool { return strings.Trim(text, characters) == "" }

// escape escapes the given special characters as in RFC 4514, 2.4. It also escapes unprintable characters, so that a certificate
// cannot send control sequences to a terminal.
func escape(text, special string) string {
	// Records store the result and are found by it, so it must not change with Go's version of Unicode.
	assigned := rangetable.Assigned("15.0.0")
	var out strings.Builder
	out.Grow(len(text))
	for i, r := range text {
		switch {
		case !unicode.IsPrint(r) || !unicode.Is(assigned, r):
			for _, b := range []byte(string(r)) {
				fmt.Fprintf(&out, `\%02X`, b)
			}
			continue
		case strings.ContainsRune(special, r), r == '#' && i == 0, r == ' ' && (i == 0 || i == len(text)-1):
			out.WriteByte('\\')
		}
		out.WriteRune(r)
	}
	return out.String()
}
