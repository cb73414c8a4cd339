// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/printable"
)

// cacheKeySetting is a GODEBUG setting that nothing reads. "go test" records the variables that a test reads only from m.Run on, so
// it misses a server that starts in TestMain. GODEBUG is part of every cache key.
const cacheKeySetting = "pinnaceenvtest="

// cacheKey returns the setting for a directory of stand-ins, and for the programs that replace them, if any.
func cacheKey(dir string, programs ...string) string {
	parts := []string{dir, os.Getenv("USE_EXISTING_CLUSTER")}
	for _, program := range programs {
		parts = append(parts, program)
		if info, err := os.Stat(program); err == nil {
			parts = append(parts, fmt.Sprint(info.Size(), info.ModTime().UnixNano()))
		}
	}
	return cacheKeySetting + digest(fmt.Appendf(nil, "%q", parts))
}

// exportedKey is for a directory that is selected by KUBEBUILDER_ASSETS, to which envtest prefers these variables.
func exportedKey(dir string) string {
	return cacheKey(dir, os.Getenv("TEST_ASSET_KUBE_APISERVER"), os.Getenv("TEST_ASSET_ETCD"))
}

func otherSettings() []string {
	return slices.DeleteFunc(strings.Split(os.Getenv("GODEBUG"), ","), func(setting string) bool {
		return setting == "" || strings.HasPrefix(setting, cacheKeySetting)
	})
}

// withSetting returns this process's GODEBUG with the given cache key.
func withSetting(key string) string { return strings.Join(append(otherSettings(), key), ",") }

// currentKey returns the cache key in this process's GODEBUG, or "".
func currentKey() string {
	for setting := range strings.SplitSeq(os.Getenv("GODEBUG"), ",") {
		if strings.HasPrefix(setting, cacheKeySetting) {
			return setting
		}
	}
	return ""
}

// InRun reports whether this process descends from the command of a Run, whose servers then take precedence.
func InRun() bool { return os.Getenv(startedFileVariable) != "" }

// CachesSafely reports whether this process's environment keeps "go test" from reusing a result of a server other than dir's.
func CachesSafely(dir string) bool {
	return InRun() || currentKey() == exportedKey(dir) || strings.Contains(os.Getenv("GOFLAGS"), "-count")
}

// ExportCommand returns shell commands that make envtest use the given directory, and "go test" cache its results apart.
func ExportCommand(dir string) string {
	return "export KUBEBUILDER_ASSETS=" + printable.ShellQuote(dir) + "\nexport GODEBUG=" + printable.ShellQuote(withSetting(exportedKey(dir)))
}
