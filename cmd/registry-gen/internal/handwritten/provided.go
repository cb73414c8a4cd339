// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handwritten

import (
	"go/types"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// isProvided reports whether a constructor's parameter can come from the server's dependency.Set. Its type must have a name,
// because the name identifies the value. A type that only resembles one that the server passes is a mistake.
func isProvided(param source.Param) bool {
	name := strings.TrimPrefix(param.Source, "*")
	hasPrefix := func(text string, prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(text, prefix) })
	}
	switch {
	case types.Universe.Lookup(name) != nil, slices.Contains([]string{"func", "interface", "another type", strategyType}, name):
		return false
	case hasPrefix(name, "[]", "...", "map["):
		return false
	}
	return !hasPrefix(strings.TrimPrefix(param.Type, "*"), "context.", "k8s.io/utils/clock.",
		"k8s.io/apiserver/pkg/authorization/authorizer.", "k8s.io/apiserver/pkg/authentication/authenticator.")
}
