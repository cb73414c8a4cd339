// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package printable formats values for people. It escapes text, so that another user's text cannot control a terminal, forge a
// line of a log or add to a command.
package printable

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"
)

// Text replaces the characters that are not graphic with Go's escape sequences.
func Text(text string) string {
	var out strings.Builder
	for _, r := range text {
		if strconv.IsGraphic(r) {
			out.WriteRune(r)
		} else {
			out.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		}
	}
	return out.String()
}

// JSON escapes the control characters that encoding/json leaves as they are. The decoded value stays the same.
func JSON(text string) string {
	var out strings.Builder
	for _, r := range text {
		if r == '\n' || strconv.IsGraphic(r) {
			out.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	return out.String()
}

// ShellQuote puts text in the single quotes of a POSIX shell.
func ShellQuote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

var safeInShell = regexp.MustCompile(`^[\w./-][\w@+=:,./-]*$`)

// ShellWord is like ShellQuote, but omits needless quotes, for commands that people read.
func ShellWord(text string) string {
	if safeInShell.MatchString(text) {
		return text
	}
	return ShellQuote(text)
}

// Time formats t as Kubernetes does, in UTC, so that a message can be compared with objects and logs.
func Time(t time.Time) string { return t.UTC().Format(time.RFC3339) }
