// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testkinds

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/version"
	"k8s.io/component-base/compatibility"
)

// asEmulated makes /version report the emulated release as the server's own. Helm and charts ignore the emulation fields,
// and would install what that release refuses.
func asEmulated(effective compatibility.EffectiveVersion) compatibility.EffectiveVersion {
	return emulatedVersion{effective}
}

type emulatedVersion struct{ compatibility.EffectiveVersion }

// Info returns the response of /version.
func (v emulatedVersion) Info() *version.Info {
	info := *v.EffectiveVersion.Info()
	if info.EmulationMinor == info.Minor {
		return &info
	}
	_, build, _ := strings.Cut(info.GitVersion, "+")
	info.Minor = info.EmulationMinor
	info.GitVersion = fmt.Sprintf("v%s.%s.0+%s", info.Major, info.Minor, build)
	return &info
}
