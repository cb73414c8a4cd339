// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/pinnace-io/pinnace/internal/printable"
)

// Print writes the findings in columns, wrapped at width. Commands are never split, so that they can be copied. If width is zero, each
// finding takes exactly one line, which suits scripts.
func (r Report) Print(out io.Writer, width int) {
	column := 0
	for _, f := range r.Findings {
		column = max(column, len(f.Check))
	}
	for _, f := range r.Findings {
		head := fmt.Sprintf("%-7s  %-*s  ", f.Status, column, f.Check)
		lines := []string{f.Message}
		if width > 0 {
			lines = wrap(strings.Fields(f.Message), width-len(head))
		}
		if remedy := f.remedy(); len(remedy) > 0 {
			if width > 0 {
				lines = append(lines, wrap(remedy, width-len(head))...)
			} else {
				lines[0] += " " + strings.Join(remedy, " ")
			}
		}
		for i, line := range lines {
			lines[i] = printable.Text(line)
		}
		_, _ = fmt.Fprintln(out, head+strings.Join(lines, "\n"+strings.Repeat(" ", len(head))))
	}
}

// remedy splits the remedy into words for wrapping. The command is a single element.
func (f Finding) remedy() []string {
	if f.Remedy == "" {
		return nil
	}
	out := append([]string{"→"}, strings.Fields(f.Remedy)...)
	if f.Command != "" {
		out[len(out)-1] += ":"
		out = append(out, f.Command)
	}
	return out
}

// wrap joins words into lines of at most width characters. A longer word gets a line of its own.
func wrap(words []string, width int) []string {
	var out []string
	for _, word := range words {
		last := len(out) - 1
		if last >= 0 && utf8.RuneCountInString(out[last])+1+utf8.RuneCountInString(word) <= width {
			out[last] += " " + word
			continue
		}
		out = append(out, word)
	}
	return out
}
