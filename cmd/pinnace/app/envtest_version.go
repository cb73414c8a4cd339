// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"fmt"
	"runtime"
	"strings"

	"github.com/spf13/cobra"
	utilversion "k8s.io/apimachinery/pkg/util/version"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
)

// requestedPlatform returns the platform for which controller-runtime's setup-envtest would install binaries.
func requestedPlatform(cmd *cobra.Command) (system, arch string) {
	system, _ = cmd.Flags().GetString("os") // only "use" has these flags
	arch, _ = cmd.Flags().GetString("arch")
	return cmp.Or(system, runtime.GOOS), cmp.Or(arch, runtime.GOARCH)
}

// commandVersion returns the version selector of a command line. As in make, an argument replaces the environment's value.
func commandVersion(args []string) string {
	selector := standin.RequestedVersion()
	for _, arg := range args {
		// If make expands the value, the stand-in gets the result from its environment.
		if value, found := strings.CutPrefix(arg, standin.VersionVariable+"="); found && !strings.Contains(value, "$") {
			selector = value
		}
	}
	return selector
}

// versionFlags returns the stand-in's flags for a version selector.
func versionFlags(selector string) []string {
	if selector == "" {
		return nil
	}
	return []string{"--" + standin.VersionFlag + "=" + selector}
}

// emulatedVersion returns the major and minor version that the flags select, or "".
func emulatedVersion(serverFlags []string) (emulated string) {
	for _, flag := range serverFlags {
		value, found := strings.CutPrefix(flag, "--emulated-version=")
		if parsed, err := utilversion.ParseGeneric(strings.TrimPrefix(value, "kube=")); found && err == nil {
			emulated = fmt.Sprintf("%d.%d", parsed.Major(), parsed.Minor())
		}
	}
	return emulated
}

// servedRelease returns the release that a server stands in for. The emulated version is "" unless the user has set it.
func servedRelease(selector, emulated string) (*utilversion.Version, error) {
	requested, err := standin.SelectRelease(selector)
	if emulated == "" || (err == nil && strings.HasPrefix(requested.String(), emulated+".")) {
		return requested, err
	}
	return standin.SelectRelease(emulated)
}
