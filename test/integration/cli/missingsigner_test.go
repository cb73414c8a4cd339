// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import "testing"

func TestWaitNamesAMissingSigner(t *testing.T) {
	s := startServer(t, `{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration,
  authorities: [{name: web}], signers: [{signerName: example.com/web, authority: web}]}`)
	for name, line := range map[string]string{
		"kubeconfig":     "kubeconfig create ann --approve",
		"default signer": "certificate request @a --dns=a.test --approve",
		"misspelled":     "certificate request @b --dns=b.test --approve --signer=example.com/wbe",
	} {
		t.Run(name, func(t *testing.T) {
			command := s.forSubtest(t).start(line)
			command.await(`Waiting for signer .* The server has no such signer: .*--signers-config`)
			command.interrupt()
			command.exits(exitFailure, `while waiting for signer .* The server has no such signer`)
		})
	}
}
