// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package quantities finds quantities that are too long in a request body, before it is decoded. Parsing, rounding or comparing a
// quantity can write out all the digits that its exponent stands for.
//
// The same text is fine in any other field, so a body that has such text is followed along the Go types. Other bodies are only
// scanned.
package quantities

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

const (
	// maxDigits limits the digits of a quantity plus the absolute value of its exponent.
	maxDigits = 1024
	// A quantity beyond maxDigits has an exponent of at least longExponent digits, or longRun digits on one side of its point.
	longExponent = 3
	longRun      = 450
)

// number matches the digits before and after the point, and either the digits of an exponent or another suffix.
var number = regexp.MustCompile(`^[-+]?(\d*)\.?(\d*)(?:[eE][-+]?(\d+)|[a-zA-Z]{0,2})$`)

// TooLong reports whether text is a quantity with too many digits.
func TooLong(text string) bool {
	parts := number.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return false
	}
	exponent, _ := strconv.ParseInt(parts[3], 10, 32) // it saturates, and is 0 without digits
	return int64(len(parts[1])+len(parts[2]))+exponent > maxDigits
}

// ErrTooLong states the limit.
var ErrTooLong = fmt.Errorf("a quantity can have at most %d digits, and an exponent of n or -n counts as n digits", maxDigits)

func refusal(field string) error {
	return apierrors.NewBadRequest(fmt.Sprintf("%.300q: %v", field, ErrTooLong))
}

// mayHave reports whether the bytes of a quantity that is TooLong can be in data. If delimited is true, no letter touches a value,
// which rules out most hashes and base64.
func mayHave(data []byte, delimited bool) bool {
	for end := 0; end < len(data); end++ {
		start := end
		for end < len(data) && isDigit(data[end]) {
			end++
		}
		if end-start < longExponent {
			continue
		}
		if end-start >= longRun {
			return true
		}
		before := bytes.TrimRight(data[:start], "+-")
		if len(before) == 0 || (before[len(before)-1] != 'e' && before[len(before)-1] != 'E') {
			continue
		}
		before = bytes.TrimRight(before[:len(before)-1], "0123456789.")
		inWord := (len(before) > 0 && isLetter(before[len(before)-1])) || (end < len(data) && (isLetter(data[end]) || data[end] == '-'))
		if !delimited || !inWord {
			return true
		}
	}
	return false
}

// mayHaveInJSON is mayHave for a document whose escapes can spell a quantity.
func mayHaveInJSON(data []byte) bool {
	count := func(part string) int { return bytes.Count(data, []byte(part)) }
	escapes := count(`\u`)
	// Go clients escape the characters of HTML, which no quantity has.
	return (escapes > 0 && escapes > count(`\u003c`)+count(`\u003e`)+count(`\u0026`)) || mayHave(data, true)
}

func isDigit(char byte) bool { return char >= '0' && char <= '9' }

func isLetter(char byte) bool { return (char >= 'a' && char <= 'z') || (char >= 'A' && char <= 'Z') }
