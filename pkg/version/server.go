// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package version

import (
	"regexp"
	"strings"

	apimachineryversion "k8s.io/apimachinery/pkg/version"
	basecompatibility "k8s.io/component-base/compatibility"
)

// WithServer adds the name and version of a custom server to the build metadata of a version from Effective.
func WithServer(effective basecompatibility.EffectiveVersion, name, version string) basecompatibility.EffectiveVersion {
	// kubectl fails on a version that is not valid semver.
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
