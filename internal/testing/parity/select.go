// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// Select returns the scenarios whose names match a path.Match pattern, or all scenarios if the pattern is empty. If
// none match, the error suggests similar patterns.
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
		return nil, fmt.Errorf("no scenario matches %q; available: %s", pattern, strings.Join(c.similarPatterns(pattern), ", "))
	}
	return out, nil
}

// similarPatterns returns valid patterns that share the longest possible prefix with the given pattern.
func (c *Corpus) similarPatterns(pattern string) []string {
	const maxSuggestions = 8
	for prefix := strings.TrimRight(pattern, "*/"); ; prefix = prefix[:len(prefix)-1] {
		var out []string
		for _, s := range c.Scenarios {
			if dir := path.Dir(s.Name) + "/*"; strings.HasPrefix(s.Name, prefix) && !slices.Contains(out, dir) {
				out = append(out, dir)
			}
		}
		if len(out) > maxSuggestions {
			out = append(out[:maxSuggestions], "…")
		}
		if len(out) > 0 || prefix == "" {
			return out
		}
	}
}
