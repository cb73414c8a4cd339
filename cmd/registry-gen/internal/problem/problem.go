// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package problem collects declaration errors so that one run reports all of them.
package problem

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"
	"strings"
)

// Problem is a validation error with a source position.
type Problem struct {
	// Pos is where to fix the error. Its Filename is relative to the module root.
	Pos token.Position
	// Marker is the marker comment that caused the error, as it is written in the source. It is empty if no marker did.
	Marker string
	// Text describes the error and how to fix it.
	Text string
}

// Error implements error: "file:line: marker: text".
func (p Problem) Error() string {
	if p.Marker == "" {
		return fmt.Sprintf("%s:%d: %s", p.Pos.Filename, p.Pos.Line, p.Text)
	}
	return fmt.Sprintf("%s:%d: %s: %s", p.Pos.Filename, p.Pos.Line, p.Marker, p.Text)
}

// List collects problems. Use Err to convert it to an error.
type List []Problem

// Add appends a problem with a formatted text.
func (l *List) Add(pos token.Position, marker, format string, args ...any) {
	*l = append(*l, Problem{Pos: pos, Marker: marker, Text: fmt.Sprintf(format, args...)})
}

// Err returns the problems sorted by position and without duplicates, or nil if there are none.
func (l List) Err() error {
	if len(l) == 0 {
		return nil
	}
	return l.Sorted()
}

// Sorted returns the problems sorted by position and without duplicates.
func (l List) Sorted() List {
	sorted := slices.Clone(l)
	slices.SortStableFunc(sorted, func(a, b Problem) int {
		return cmp.Or(
			strings.Compare(a.Pos.Filename, b.Pos.Filename),
			cmp.Compare(a.Pos.Line, b.Pos.Line),
			strings.Compare(a.Marker, b.Marker),
			strings.Compare(a.Text, b.Text),
		)
	})
	return slices.Compact(sorted)
}

// Error returns one line per problem.
func (l List) Error() string {
	lines := make([]string, 0, len(l))
	for _, p := range l {
		lines = append(lines, p.Error())
	}
	return strings.Join(lines, "\n")
}
