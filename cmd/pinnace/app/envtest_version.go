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
	"github.com/pinnace-io/pinnace/pkg/version"
)

// requestedRelease returns the version and platform that controller-runtime's setup-envtest would install.
func requestedRelease(cmd *cobra.Command, args []string) (release, system, arch string) {
	var selector string
	if len(args) > 0 && cmd.ArgsLenAtDash() != 0 {
		selector = args[0]
	}
	system, _ = cmd.Flags().GetString("os") // only "use" has these flags
	arch, _ = cmd.Flags().GetString("arch")
	return standin.ConcreteVersion(selector, version.Get().Kubernetes), cmp.Or(system, runtime.GOOS), cmp.Or(arch, runtime.GOARCH)
}

// servedRelease returns the requested release if the server has the API of its minor version, and otherwise the one that it has.
func servedRelease(requested string, serverFlags []string) string {
	served := strings.TrimPrefix(version.Get().Kubernetes, "v")
	if emulated := emulatedVersion(serverFlags); emulated != "" {
		served = emulated + ".0"
	}
	if minor := served[:strings.LastIndex(served, ".")+1]; strings.HasPrefix(requested, minor) {
		return requested
	}
	return served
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

// versionWarning returns a line that says that the server lacks the API of a version selector, or "" if it has that API.
func versionWarning(cmd *cobra.Command, selector string, serverFlags []string) (string, error) {
	actual := cmp.Or(emulatedVersion(serverFlags), version.Get().Kubernetes)
	matches, err := standin.MatchesVersion(selector, actual)
	if err != nil || matches || strings.HasPrefix(selector, actual+".") { // an emulated version has no patch number
		return "", err
	}
	warning := fmt.Sprintf("warning: Kubernetes %s was requested, but the tests will run on the API of %s", selector, actual)
	if !servesMinorVersion(selector, serverFlags) && cmd.Flags().Lookup("emulated-version") != nil {
		warning += "; --emulated-version selects one of the three previous versions"
	}
	return warning + "\n", nil
}

// servesMinorVersion ignores the patch number of a version selector.
func servesMinorVersion(selector string, serverFlags []string) bool {
	requested := standin.ConcreteVersion(selector, version.Get().Kubernetes)
	return servedRelease(requested, serverFlags) == requested
}
