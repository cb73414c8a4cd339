// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestWaitNamesAMissingSigner(t *testing.T) {
	s := startServer(t, `{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration,
  authorities: [{name: web}], signers: [{signerName: example.com/web, authority: web}]}`)
	for name, line := range map[string]string{
		"kubeconfig": "kubeconfig create ann --approve",
		"misspelled": "certificate request @b --dns=b.test --approve --signer=example.com/wbe",
	} {
		t.Run(name, func(t *testing.T) {
			command := s.forSubtest(t).start(line)
			require.Until(t, "a line of progress", func() bool { return strings.Contains(command.stderr.String(), "Waiting for signer") })
			if got := command.stderr.String(); !strings.Contains(got, "The server has no such signer") {
				t.Errorf("the progress does not name the cause: %s", got)
			}
			command.interrupt()
			command.exits(exitFailure, `while waiting for signer .* The server has no such signer`)
		})
	}
}
