// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package version

import (
	"regexp"
	"strings"

	apimachineryversion "k8s.io/apimachinery/pkg/version"
	basecompatibility "k8s.io/component-base/compatibility"
)

// WithServer adds a custom server's name and version to the semver build metadata. The first argument must come from Effective.
func WithServer(effective basecompatibility.EffectiveVersion, name, version string) basecompatibility.EffectiveVersion {
	// Keep only the characters that semver allows, because kubectl fails on an invalid version.
	identifiers := regexp.MustCompile(`[0-9A-Za-z-]+`).FindAllString(strings.TrimSuffix(name+"-"+version, "-"), -1)
	return serverVersion{effective, identifiers}
}

type serverVersion struct {
	basecompatibility.EffectiveVersion
	identifiers []string
}

// Info returns the response of /version.
func (s serverVersion) Info() *apimachineryversion.Info {
	info := *s.EffectiveVersion.Info()
	for _, identifier := range s.identifiers {
		info.GitVersion += "." + identifier
	}
	return &info
}
