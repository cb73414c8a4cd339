// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestServerUnitIsValidAndHardened(t *testing.T) {
	t.Parallel()
	require.Programs(t, "systemd-analyze")
	content, err := os.ReadFile("../../../artifacts/systemd/pinnace.service")
	require.NoError(t, err)
	unit := filepath.Join(t.TempDir(), "pinnace.service")
	ts.WriteFile(t, unit, strings.ReplaceAll(string(content), "/usr/local/bin/pinnace", ts.Binary(t)))

	// An unknown setting is only a warning, which names the unit.
	output, err := exec.CommandContext(t.Context(), "systemd-analyze", "verify", unit).CombinedOutput()
	if err != nil || strings.Contains(string(output), "pinnace.service") {
		t.Errorf("systemd-analyze verify: %v\n%s", err, output)
	}
	// The exposure ranges from 0 to 100, and a unit without hardening has about 90.
	output, err = exec.CommandContext(t.Context(), "systemd-analyze", "security", "--offline=true", "--threshold=20", unit).CombinedOutput()
	if err != nil {
		t.Errorf("systemd-analyze security: %v\n%s", err, output)
	}
}
