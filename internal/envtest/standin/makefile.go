// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// makeVersionVariable has the value of VersionVariable in the Makefile that runs this process.
const makeVersionVariable = "PINNACE_ENVTEST_MAKE_VERSION"

// makeVersionSetting adds that value to the cache key.
const makeVersionSetting = "pinnaceenvtestversion="

// makePrelude is read by make before each Makefile. Exporting VersionVariable itself would define it, and so disable the Makefile's
// "?=". A sub-make that sets no version keeps that of its parent. The empty rule keeps a catch-all rule from remaking this file.
const makePrelude = `$(lastword $(MAKEFILE_LIST)): ;
MAKEFILE_LIST := $(filter-out $(lastword $(MAKEFILE_LIST)),$(MAKEFILE_LIST))
ifndef pinnace.included
pinnace.included := true
pinnace.version := $(value ` + makeVersionVariable + `)
pinnace.godebug := $(value GODEBUG)
override export ` + makeVersionVariable + ` = $(strip $(if $(value ` + VersionVariable + `),$(` + VersionVariable + `),$(pinnace.version)))
export GODEBUG = $(pinnace.godebug),` + makeVersionSetting + `$(` + makeVersionVariable + `)
endif
`

// RequestedVersion returns the version selector in the environment or in the Makefile, or "".
func RequestedVersion() string {
	return cmp.Or(os.Getenv(VersionVariable), unquote(os.Getenv(makeVersionVariable)))
}

// unquote removes the quotes that a Makefile leaves to the shell.
func unquote(value string) string { return strings.Trim(value, `"'`) }

// assetsName matches the directories in which controller-runtime's setup-envtest installs binaries.
var assetsName = regexp.MustCompile(`^(\d+\.\d+\.\d+)-\w+-\w+$`)

// suiteVersion also considers the binaries that the suite would use outside a Run.
func suiteVersion() string {
	var ofAssets string
	if parts := assetsName.FindStringSubmatch(filepath.Base(os.Getenv("KUBEBUILDER_ASSETS"))); parts != nil && InRun() {
		ofAssets = parts[1]
	}
	return cmp.Or(RequestedVersion(), ofAssets)
}

// keyedByMake reports whether the cache key in this process's GODEBUG has a selector.
func keyedByMake(selector string) bool {
	var last string
	for setting := range strings.SplitSeq(os.Getenv("GODEBUG"), ",") {
		if value, found := strings.CutPrefix(setting, makeVersionSetting); found {
			last = value
		}
	}
	return unquote(last) == selector
}
