// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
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

func TestWaitNamesAPausedSigner(t *testing.T) {
	const signers = `{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration, authorities: [{name: web}],
  signers: [{signerName: pinnace.dev/serving, authority: web}, {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}]}`
	s := startServer(t, signers)
	s.t, s.dir = t, t.TempDir()
	requester := s.newUser("rob", "--group=requesters")
	file := filepath.Join(filepath.Dir(s.kubeconfig), "..", "signers.yaml")
	ts.WriteFile(t, file, "{")
	require.Until(t, "the pause", func() bool {
		command := s.start("kubeconfig create probe --approve --timeout=2s")
		<-command.code
		return strings.Contains(command.stderr.String(), "is paused")
	})

	pending, approved := requester.start("certificate request @a --dns=a.test"), s.start("certificate request @b --dns=b.test --approve")
	login := s.start("kubeconfig create ann")
	for _, command := range []*backgroundCommand{pending, approved, login} {
		require.Until(t, "a line of progress", func() bool { return strings.Contains(command.stderr.String(), "Waiting for") })
		if got := command.stderr.String(); !strings.Contains(got, "is paused") || strings.Contains(got, "To approve it") {
			t.Errorf("the progress does not name the pause: %s", got)
		}
	}
	login.interrupt()
	login.exits(exitFailure, "while waiting for signer [^\n]* is paused")

	ts.WriteFile(t, file, signers)
	approved.exits(0, "Issued")
	s.ok("certificate approve "+pending.await(`To approve it, run: pinnace certificate approve (\S+)\n`), "")
	pending.exits(0, "Issued")
}
