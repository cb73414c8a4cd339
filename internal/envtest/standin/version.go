// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"regexp"
	"strings"

	utilversion "k8s.io/apimachinery/pkg/util/version"

	"github.com/pinnace-io/pinnace/internal/version"
)

const (
	// VersionVariable selects the Kubernetes version in a kubebuilder Makefile.
	VersionVariable = "ENVTEST_K8S_VERSION"
	// VersionFlag is the stand-in's flag that replaces VersionVariable. Unlike --emulated-version, it can be combined with a
	// suite's own value of that.
	VersionFlag = "requested-version"

	// emulatedMinors is how many earlier minor versions k8s.io/apiserver can emulate.
	emulatedMinors = 3
)

var versionSelector = regexp.MustCompile(`^(~|[<>]=?)?v?(\d+\.\d+(\.\d+)?)(\.[x*])?!?$`)

// SelectRelease returns the newest release that the server can stand in for, and that satisfies a selector of controller-runtime's
// setup-envtest. The patch releases of a minor version have the same API, so it can stand in for any of them.
func SelectRelease(selector string) (*utilversion.Version, error) {
	newest := newestRelease()
	if selector == "" || selector == "latest" || selector == "latest-on-disk" {
		return newest, nil
	}
	override := fmt.Sprintf("to run on one of %s to %s instead, pass it in --emulated-version",
		minorOf(newest.SubtractMinor(emulatedMinors)), minorOf(newest))
	parts := versionSelector.FindStringSubmatch(selector)
	if parts == nil {
		return nil, fmt.Errorf("%q is not a Kubernetes version, such as 1.37, 1.37.x or 1.37.0; %s", selector, override)
	}
	wanted, err := utilversion.ParseGeneric(parts[2])
	if err != nil {
		return nil, err
	}
	operator, hasPatch := parts[1], parts[3] != ""
	for age := range uint(emulatedMinors + 1) {
		candidate := minorOf(newest.SubtractMinor(age))
		switch {
		case !hasMatch(candidate, operator, wanted, hasPatch):
		case operator == "" && hasPatch:
			return wanted, nil
		case age == 0:
			return newest, nil
		default:
			return candidate.WithPatch(0), nil
		}
	}
	return nil, fmt.Errorf("cannot emulate the requested Kubernetes %s; %s", selector, override)
}

// hasMatch reports whether any patch release of a minor version satisfies a selector.
func hasMatch(minor *utilversion.Version, operator string, wanted *utilversion.Version, hasPatch bool) bool {
	switch {
	case minor.LessThan(minorOf(wanted)):
		return strings.HasPrefix(operator, "<")
	case minor.GreaterThan(minorOf(wanted)):
		return strings.HasPrefix(operator, ">")
	case operator == "<":
		return wanted.Patch() > 0
	case operator == ">":
		return hasPatch
	}
	return true
}

func newestRelease() *utilversion.Version {
	return utilversion.MustParseGeneric(version.Get().Kubernetes)
}

func minorOf(release *utilversion.Version) *utilversion.Version {
	return utilversion.MajorMinor(release.Major(), release.Minor())
}

// selectVersion makes the server stand in for the requested release, unless --emulated-version is set.
func (s *APIServer) selectVersion() error {
	emulated := s.flags.all.Lookup("emulated-version")
	if emulated.Changed {
		return nil
	}
	release, err := SelectRelease(s.flags.requestedVersion)
	if err != nil || release.Minor() == newestRelease().Minor() {
		return err
	}
	s.options.Test.ReportsEmulatedVersion = true
	return emulated.Value.Set(minorOf(release).String())
}
