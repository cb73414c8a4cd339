// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"os/exec"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRequiredVersionIsTested(t *testing.T) {
	t.Parallel()
	const format = "{{(or .Replace .).Version}}"
	output, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", format, apiserverModule).Output()
	require.NoError(t, err)
	if version := strings.TrimSpace(string(output)); !slices.Contains(testedVersions(), version) {
		t.Errorf("check that history.go fits the watch cache of %s, and add that version to testedVersions", version)
	}
}

func TestUntestedVersion(t *testing.T) {
	t.Parallel()
	tested := testedVersions()[0]
	replaced := func(version, path, by string) debug.Module {
		return debug.Module{Path: apiserverModule, Version: version, Replace: &debug.Module{Path: path, Version: by}}
	}
	for name, tc := range map[string]struct {
		module debug.Module
		want   string
	}{
		"tested":             {debug.Module{Path: apiserverModule, Version: tested}, ""},
		"not listed":         {debug.Module{Path: "k8s.io/api", Version: "v0.99.0"}, ""},
		"newer":              {debug.Module{Path: apiserverModule, Version: "v0.99.0"}, "k8s.io/apiserver v0.99.0"},
		"replaced by tested": {replaced("v0.0.0", apiserverModule, tested), ""},
		"replaced by newer":  {replaced(tested, apiserverModule, "v0.99.0"), "k8s.io/apiserver v0.99.0"},
		"fork":               {replaced(tested, "example.com/fork", tested), "example.com/fork " + tested},
		"directory":          {replaced(tested, "../apiserver", "(devel)"), "../apiserver (devel)"},
	} {
		if got := untestedVersion([]*debug.Module{&tc.module}); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
