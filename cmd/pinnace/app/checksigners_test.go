// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestCheckSigners(t *testing.T) {
	t.Parallel()
	const signer = `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: a}]
signers:
- signerName: example.com/a
  authority: a
`
	for name, test := range map[string]struct {
		content, want string
		code          int
	}{
		"valid":         {signer + "  approval: [{name: one, expression: csr.dnsNames.size() == 1}]\n...\n", `is valid`, 0},
		"expression":    {signer + "  approval: [{name: one, expression: csr.dnsName == 'a'}]\n", `^error: signers\[0\]\.approval\[0\]\.expression: .*dnsName`, 1},
		"unknown field": {signer + "  maxDurations: 1h\n", `^error: .*maxDurations`, 1},
		"blank limit":   {signer + "  rules:\n", `^error: signers\[0\]\.rules: .*blank`, 1},
		"empty":         {"", `^error: .*empty`, 1},
	} {
		path := filepath.Join(t.TempDir(), "signers.yaml")
		require.NoError(t, os.WriteFile(path, []byte(test.content), 0o600))
		var out output
		if code := Execute(t.Context(), []string{"check-signers", path}, &out, &out); code != test.code {
			t.Errorf("%s: exit code is %d, want %d", name, code, test.code)
		}
		checkOutput(t, name, out.String(), test.want)
	}
}
