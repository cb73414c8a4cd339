// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"net/http"
	"os/exec"
	"path"
	"syscall"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// stopAndCopy returns a server that has not started.
func (s *restorableServer) stopAndCopy(t *testing.T) *restorableServer {
	t.Helper()
	require.NoError(t, s.process.Stop(t, syscall.SIGTERM))
	copied := &restorableServer{dir: t.TempDir(), args: s.args}
	require.NoError(t, exec.CommandContext(t.Context(), "cp", "-a", s.dir+"/.", copied.dir).Run())
	return copied
}

func TestRestoreOverACopyThatHasRun(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	for name, resources := range map[string]string{"plain": "secrets", "encrypted": `"*.pki.pinnace.dev"`} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := &acmeListeners{}
			s := startRestorableServer(t, append(l.flags(t), encryptionFlag(t, resources))...)
			narrowed, narrowedCredential := s.newAccount(t, l, webCredential())
			deactivated, _ := s.newAccount(t, l, webCredential())
			disputed, credential := s.newAccount(t, l, webCredential())
			updated, updatedCredential := s.newAccount(t, l, webCredential())
			setContact := func(contact string) {
				refreshNonces(t, updated)
				require.NoError(t, errorOf(updated.Post(t.Context(), updated.Account, map[string]any{"contact": []string{contact}})))
			}
			copied := s.stopAndCopy(t)
			s.start(t)
			s.succeeds(t, "acme update "+narrowedCredential.name+" other.test")
			s.succeeds(t, "acme withdraw "+path.Base(deactivated.Account))
			s.succeeds(t, "acme update "+credential.name+" other.test")
			setContact("mailto:ada@web.test")
			archive := s.backUp(t)
			s.kill(t)

			copied.start(t)
			copied.succeeds(t, "acme update "+credential.name+" web.test *.web.test 10.0.0.0/8 more.test")
			setContact("mailto:bob@web.test")
			copied.kill(t)
			copied.run(t, "restore", archive, "--overwrite")
			copied.start(t)
			for _, bulk := range []string{"acme resume --all", "certificate resume-renewals"} {
				copied.succeeds(t, bulk, credential.name+" stays Suspended (Disputed)", "account "+path.Base(updated.Account))
			}
			refreshNonces(t, narrowed, deactivated, disputed, updated)
			wantNoOrder(t, narrowed, "rejectedIdentifier", "")
			wantNoOrder(t, deactivated, "unauthorized", "deactivated")
			wantNoOrder(t, disputed, "serverInternal", "acme resume "+credential.name)
			wantNoOrder(t, updated, "serverInternal", "acme resume "+updatedCredential.name)
			copied.fails(t, "acme update "+credential.name+" web.test", "acme resume")

			copied.succeeds(t, "acme resume "+credential.name)
			mustOrder(t, disputed)
			copied.succeeds(t, "acme withdraw "+path.Base(updated.Account))
			require.Eventually(t, func() error { return errorOf(copied.try(t, "acme resume --all")) })
		})
	}
}

func TestRestoreOverACopyKeepsHoldAndRevocation(t *testing.T) {
	t.Parallel()
	s := startForRollback(t)
	honest, stolen := s.enroll(t, loginOrder()), s.enroll(t, loginOrder())
	copied := s.stopAndCopy(t)
	s.run(t, "bump-revision")
	s.start(t)
	s.succeeds(t, "certificate revoke --reason=superseded "+stolen.serial())
	archive := s.backUp(t)
	s.kill(t)

	copied.start(t)
	copied.succeeds(t, "certificate revoke --reason=keyCompromise "+stolen.serial())
	require.NoError(t, copied.process.Stop(t, syscall.SIGTERM)) // a write that is only in the log would count as the later one
	copied.run(t, "restore", archive, "--overwrite")
	copied.start(t)
	revocations, err := copied.pki.CertificateRevocations().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	for _, revocation := range revocations.Items {
		if revocation.Spec.Reason != "keyCompromise" {
			t.Errorf("revocation %s has the reason %s, want keyCompromise", revocation.Name, revocation.Spec.Reason)
		}
	}
	copied.wantNoRenewal(t, honest, http.StatusServiceUnavailable, onHold)
}
