// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package labelselector checks limits on a label selector before labels.Parse parses it.
package labelselector

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

const (
	// mostInvalid is how many wrong values a list may have.
	mostInvalid = 100
	// longest is more than any key or value has, in bytes.
	longest = 400
	// separators are what can't be in a key or a value.
	separators = " \t\r\n=!(),<>"
)

// Check returns an error for a selector that has a list of more than 100 values which are none, or a word of more than 400 bytes. labels.Parse refuses both as
// well, but would tell of all of it, at great cost.
func Check(selector string) error {
	selector, _, _ = strings.Cut(selector, "\x00") // labels.Parse takes it for the end
	for word := range strings.FieldsFuncSeq(selector, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		if len(word) > longest {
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
			if invalid++; invalid > mostInvalid {
				return fmt.Errorf("unable to parse requirement: more than %d invalid label values in a set", mostInvalid)
			}
		}
		selector = rest
	}
}
