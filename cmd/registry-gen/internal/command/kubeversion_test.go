// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"os"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestKubernetesMinorIsThatOfPinnace(t *testing.T) {
	require.NoError(t, checkModule())
}

func TestOtherKubernetesVersionsAreNamed(t *testing.T) {
	const current = " v0." + kubernetesMinor + ".9\n"
	t.Setenv("GOPROXY", "off")
	t.Chdir(t.TempDir())
	for lines, want := range map[string]string{
		"require k8s.io/api v0.99.0-alpha.1\nrequire k8s.io/kubernetes v1.99.1":     "k8s.io/api v0.99.0-alpha.1, k8s.io/kubernetes v1.99.1",
		"require k8s.io/api" + current + "replace k8s.io/api => k8s.io/api v0.30.0": "k8s.io/api v0.30.0",
		"require k8s.io/api v0.99.0\nreplace k8s.io/api => k8s.io/api" + current:    "",
		"require k8s.io/api v0.99.0\nreplace k8s.io/api => ./api":                   "",
		"require k8s.io/metrics v0.30.0\nrequire k8s.io/api" + current:              "",
	} {
		require.NoError(t, os.WriteFile("go.mod", []byte("module example.com/m\n"+lines), 0o600))
		_, stderr, _ := run(t, "./...")
		if named := strings.HasPrefix(stderr, "go.mod has "+want); named != (want != "") {
			t.Errorf("%s: got %s, want the mismatches %q", lines, stderr, want)
		}
	}
}
