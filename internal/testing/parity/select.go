// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// Select returns the scenarios whose names match a pattern as path.Match has it; an empty one is that of all. It's an error when
// there are none, and says what comes near.
func (c *Corpus) Select(pattern string) ([]*Scenario, error) {
	if pattern == "" {
		return c.Scenarios, nil
	}
	if _, err := path.Match(pattern, ""); err != nil {
		return nil, fmt.Errorf("%q: %w", pattern, err)
	}
	var out []*Scenario
	for _, s := range c.Scenarios {
		if ok, _ := path.Match(pattern, s.Name); ok {
			out = append(out, s)
		}
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("no scenario matches %q; available: %s", pattern, strings.Join(c.near(pattern), ", "))
	}
	return out, nil
}

// near returns patterns that match something, and have as much of the beginning of another as there is.
func (c *Corpus) near(pattern string) []string {
	const most = 8
	for begin := strings.TrimRight(pattern, "*/"); ; begin = begin[:len(begin)-1] {
		var out []string
		for _, s := range c.Scenarios {
			if dir := path.Dir(s.Name) + "/*"; strings.HasPrefix(s.Name, begin) && !slices.Contains(out, dir) {
				out = append(out, dir)
			}
		}
		if len(out) > most {
			out = append(out[:most], "…")
		}
		if len(out) > 0 || begin == "" {
			return out
		}
	}
}
