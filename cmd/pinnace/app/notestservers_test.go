// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
)

func TestTestCommandsNeedTheFullProgram(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	for command, args := range map[string]string{
		"envtest":           "--simulated-nodes=2 -- true",
		"setup-envtest":     "--aggregated",
		"setup-envtest use": "1.37 -p path",
		"use":               "1.37",
		standin.Command:     "kube-apiserver 1 --version",
		"test-cluster":      "--no-such-flag",
	} {
		var output strings.Builder
		code := ExecuteWithoutTestServers(t.Context(), strings.Fields(command+" "+args), &output, &output)
		want := `error: "pinnace ` + command + `" needs the full program, and this is the smaller one of the container image
error: use the pinnace of a release archive, or run "go install ./cmd/pinnace" in a checkout of https://github.com/pinnace-io/pinnace
`
		if diff := cmp.Diff(want, output.String()); diff != "" || code != exitFailure {
			t.Errorf("%s: exit code %d, output (-want +got):\n%s", command, code, diff)
		}
	}
	// This command is in the same group of the help, but needs no server.
	var output strings.Builder
	if code := ExecuteWithoutTestServers(t.Context(), []string{"schemas", t.TempDir()}, &output, &output); code != 0 {
		t.Errorf("schemas: exit code %d:\n%s", code, &output)
	}
}
