// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package marker parses comment lines of the form "+pinnace:key" or "+pinnace:key=value".
package marker

import (
	"go/ast"
	"go/token"
	"strings"
)

// Prefix starts every marker.
const Prefix = "+pinnace:"

// Marker is a parsed marker comment.
type Marker struct {
	// Pos has the file and line, but no column.
	Pos token.Position
	// Key is the text between the prefix and the first "=". Value is the text after it.
	Key, Value string
	// HasValue distinguishes "key=" from "key".
	HasValue bool
	// Misspelled holds the whole line if the line starts with a likely typo of "+pinnace:". Key is then empty.
	Misspelled string
}

// String returns the marker as it is written.
func (m Marker) String() string {
	if m.Misspelled != "" {
		return m.Misspelled
	}
	if !m.HasValue {
		return Prefix + m.Key
	}
	return Prefix + m.Key + "=" + m.Value
}

// Scan returns the markers of a comment group in the order of their lines. A nil group has none.
func Scan(fset *token.FileSet, group *ast.CommentGroup) []Marker {
	if group == nil {
		return nil
	}
	var markers []Marker
	for _, comment := range group.List {
		start := fset.Position(comment.Slash)
		for i, line := range strings.Split(comment.Text, "\n") {
			line = strings.TrimSuffix(strings.TrimSpace(line), "*/")
			line = strings.TrimSpace(strings.TrimLeft(line, "/*"))
			pos := token.Position{Filename: start.Filename, Line: start.Line + i}
			if text, ok := strings.CutPrefix(line, Prefix); ok {
				key, value, hasValue := strings.Cut(text, "=")
				markers = append(markers, Marker{Pos: pos, Key: key, Value: value, HasValue: hasValue})
			} else if hasMisspelledPrefix(line) {
				markers = append(markers, Marker{Pos: pos, Misspelled: line})
			}
		}
	}
	return markers
}

// hasMisspelledPrefix reports whether a line starts with a likely typo of "+pinnace:".
func hasMisspelledPrefix(line string) bool {
	word, plus := strings.CutPrefix(line, "+")
	word = strings.TrimSpace(word)
	if end := strings.IndexAny(word, ":.= "); end >= 0 {
		// A line without a leading "+" counts as a marker only if a colon follows. Otherwise it may be a sentence about Pinnace.
		if !plus && word[end] != ':' {
			return false
		}
		word = word[:end]
	} else if !plus {
		return false
	}
	return Nearest(word, []string{strings.Trim(Prefix, "+:")}) != ""
}
