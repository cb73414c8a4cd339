// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"os/exec"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRequiredVersionIsTested(t *testing.T) {
	t.Parallel()
	const format = "{{(or .Replace .).Version}}"
	output, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", format, apiserverModule).Output()
	require.NoError(t, err)
	required := &debug.Module{Path: apiserverModule, Version: strings.TrimSpace(string(output))}
	if untested := untestedVersion([]*debug.Module{required}); untested != "" {
		t.Errorf("check that history.go fits the watch cache of %s, and update testedMinor", untested)
	}
}

func TestUntestedVersion(t *testing.T) {
	t.Parallel()
	const tested = "v0.37.2"
	replaced := func(version, path, by string) debug.Module {
		return debug.Module{Path: apiserverModule, Version: version, Replace: &debug.Module{Path: path, Version: by}}
	}
	for name, tc := range map[string]struct {
		module debug.Module
		want   string
	}{
		"tested":             {debug.Module{Path: apiserverModule, Version: tested}, ""},
		"first release":      {debug.Module{Path: apiserverModule, Version: "v0.37.0"}, ""},
		"patch release":      {debug.Module{Path: apiserverModule, Version: "v0.37.4"}, ""},
		"future patch":       {debug.Module{Path: apiserverModule, Version: "v0.37.12"}, ""},
		"after a patch":      {debug.Module{Path: apiserverModule, Version: "v0.37.5-0.20270101000000-0123456789ab"}, ""},
		"replaced by patch":  {replaced(tested, apiserverModule, "v0.37.9"), ""},
		"prerelease":         {debug.Module{Path: apiserverModule, Version: "v0.37.0-alpha.1"}, "k8s.io/apiserver v0.37.0-alpha.1"},
		"next minor":         {debug.Module{Path: apiserverModule, Version: "v0.38.0"}, "k8s.io/apiserver v0.38.0"},
		"same prefix":        {debug.Module{Path: apiserverModule, Version: "v0.370.0"}, "k8s.io/apiserver v0.370.0"},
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
