// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

var versionSelector = regexp.MustCompile(`^(~|[<>]=?)?v?(\d+\.\d+(\.\d+)?)(\.[x*])?!?$`)

// MatchesVersion reports whether a Kubernetes version satisfies a selector of controller-runtime's setup-envtest.
func MatchesVersion(selector, kubernetes string) (bool, error) {
	if selector == "" || selector == "latest" || selector == "latest-on-disk" {
		return true, nil
	}
	parts := versionSelector.FindStringSubmatch(selector)
	if parts == nil {
		return false, fmt.Errorf("%q is not a Kubernetes version, such as 1.37, 1.37.x or 1.37.0", selector)
	}
	wanted, err := version.ParseGeneric(parts[2])
	if err != nil {
		return false, err
	}
	actual, err := version.ParseGeneric(kubernetes)
	if err != nil {
		return false, err
	}
	if anyPatch := parts[3] == ""; anyPatch {
		actual = version.MajorMinor(actual.Major(), actual.Minor())
	}
	switch operator := parts[1]; {
	case actual.EqualTo(wanted):
		return operator != "<" && operator != ">", nil
	case actual.LessThan(wanted):
		return strings.HasPrefix(operator, "<"), nil
	default:
		return strings.HasPrefix(operator, ">") || (operator == "~" && actual.Minor() == wanted.Minor()), nil
	}
}

// ConcreteVersion returns the version after which setup-envtest would name its directory for a valid selector.
func ConcreteVersion(selector, kubernetes string) string {
	parts := versionSelector.FindStringSubmatch(selector)
	matches, _ := MatchesVersion(selector, kubernetes)
	switch {
	case parts == nil, parts[1] != "", matches:
		return strings.TrimPrefix(kubernetes, "v")
	case parts[3] == "":
		return parts[2] + ".0"
	}
	return parts[2]
}
