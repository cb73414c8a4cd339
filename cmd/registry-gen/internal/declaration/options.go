// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"maps"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
)

type valueChecker struct{ problems *problem.List }

// options parses a value of the form FIRST,KEY=VALUE,KEY=VALUE.
func (r valueChecker) options(m marker.Marker, allowed ...string) (first string, options map[string]string) {
	parts := strings.Split(m.Value, ",")
	options = map[string]string{}
	for _, option := range parts[1:] {
		key, value, _ := strings.Cut(strings.TrimSpace(option), "=")
		if r.oneOf(m, key, "option", allowed) && r.checkUnique(m, slices.Collect(maps.Keys(options)), key) {
			options[key] = unquote(value)
		}
	}
	return unquote(parts[0]), options
}

// unquote removes any quotes around a marker value. Users may add them because other generators require them.
func unquote(value string) string {
	value = strings.TrimSpace(value)
	for _, quote := range []string{`"`, "'", "`"} {
		if len(value) > 1 && strings.HasPrefix(value, quote) && strings.HasSuffix(value, quote) {
			return value[1 : len(value)-1]
		}
	}
	return value
}
