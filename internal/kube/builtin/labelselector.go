// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package builtin

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

const (
	// maxInvalidValues is the maximum number of invalid values in one set-based requirement, such as "key in (a,b)".
	maxInvalidValues = 100
	// maxTokenBytes is the maximum length of a key or value in a selector. Every valid label key or value is shorter.
	maxTokenBytes = 400
	// separators are the characters that end a key or value.
	separators = " \t\r\n=!(),<>"
)

// CheckLabelSelector rejects a selector that has more than 100 invalid values in one set, or a key or value longer than 400 bytes.
// labels.Parse also rejects such selectors, but it is very slow to build the error message.
func CheckLabelSelector(selector string) error {
	selector, _, _ = strings.Cut(selector, "\x00") // labels.Parse stops at a NUL byte
	for word := range strings.FieldsFuncSeq(selector, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		if len(word) > maxTokenBytes {
			return fmt.Errorf("unable to parse requirement: a token of %d bytes is too long for a label key or value", len(word))
		}
	}
	for {
		_, after, found := strings.Cut(selector, "(")
		if !found {
			return nil
		}
		list, rest, _ := strings.Cut(after, ")")
		invalid := 0
		for value := range strings.SplitSeq(list, ",") {
			if len(validation.IsValidLabelValue(strings.TrimSpace(value))) == 0 {
				continue
			}
			invalid++
			if invalid > maxInvalidValues {
				return fmt.Errorf("unable to parse requirement: more than %d invalid label values in a set", maxInvalidValues)
			}
		}
		selector = rest
	}
}
