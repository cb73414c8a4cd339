// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"net/http"
	"path"
	"strings"
	"syscall"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func (s server) renewWithKey(t *testing.T, m machine) machine {
	t.Helper()
	return s.mustRenew(t, m, func(o *order) { o.key = m.order.key })
}

// awaitNextSecond separates two events whose times have whole seconds.
func awaitNextSecond() { time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second))) }

// TestMovingAServer follows "Move a server" in docs/operations/backup-restore.md.
func TestMovingAServer(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	for name, lastBackup := range map[string]bool{"with a last backup": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := &acmeListeners{}
			old := startRestorableServer(t, append(l.flags(t), signersFlag(t, siteSigners))...)
			old.awaitKeys(t, "devices", active)
			renewed, idle, stolen := old.enroll(t, webOrder()), old.enroll(t, webOrder()), old.enroll(t, webOrder())
			kept, _ := old.newAccount(t, l, webCredential())
			withdrawn, credential := old.newAccount(t, l, webCredential())
			changes := []string{"certificate revoke " + stolen.serial(), "acme withdraw " + credential.name}

			t.Log("Rehearse on the new host")
			moved := &restorableServer{dir: t.TempDir(), args: old.args}
			moved.run(t, "restore", old.backUp(t))

			awaitNextSecond()
			renewed = old.renewWithKey(t, old.renewWithKey(t, renewed))
			stolen = old.renewWithKey(t, stolen)
			enrolled := old.enroll(t, webOrder())
			registered, _ := old.newAccount(t, l, webCredential())
			for _, change := range changes {
				old.succeeds(t, change)
			}

			require.NoError(t, old.process.Stop(t, syscall.SIGTERM))
			if lastBackup {
				moved.run(t, "restore", old.backUp(t), "--overwrite", "--final")
			}
			moved.start(t)
			if !lastBackup {
				t.Log("Repeat what the rehearsal lacks, and end its hold")
				moved.wantNoRenewal(t, renewed, http.StatusServiceUnavailable, onHold)
				for _, change := range changes {
					moved.succeeds(t, change)
				}
				moved.succeeds(t, "certificate resume-renewals")
			}

			refreshNonces(t, kept, withdrawn, registered)
			moved.mustRenew(t, renewed)
			moved.mustRenew(t, idle)
			mustOrder(t, kept)
			moved.wantNoRenewal(t, stolen, http.StatusUnauthorized, "revoked")
			if _, err := viaACME(t, withdrawn, webOrder()); err == nil {
				t.Error("the withdrawn credential gets certificates")
			}
			if lastBackup {
				moved.mustRenew(t, enrolled)
				mustOrder(t, registered)
			}
		})
	}
}

func TestTwoRestoresInEitherOrder(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	for name, test := range map[string]struct {
		first, second int
		encrypted     bool
		// copied is true if a copy of the data directory takes the place of the first archive.
		copied bool
	}{
		"the earlier first":            {first: 0, second: 1},
		"the later first":              {first: 1, second: 0},
		"the later first, as a copy":   {first: 1, second: 0, copied: true},
		"the earlier first, encrypted": {first: 0, second: 1, encrypted: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := &acmeListeners{}
			args := l.flags(t)
			if test.encrypted {
				args = append(args, encryptionFlag(t, `"*.pki.pinnace.dev"`))
			}
			s := startRestorableServer(t, args...)
			kept, _ := s.newAccount(t, l, webCredential())
			withdrawn, credential := s.newAccount(t, l, webCredential())
			deactivated, _ := s.newAccount(t, l, webCredential())
			withdrawnLater, laterCredential := s.newAccount(t, l, webCredential())
			archives := []string{s.backUp(t)}
			s.succeeds(t, "acme withdraw "+credential.name)
			s.succeeds(t, "acme withdraw "+path.Base(deactivated.Account))
			created, _ := s.newAccount(t, l, webCredential())
			archives = append(archives, s.backUp(t))

			if test.copied {
				require.NoError(t, s.process.Stop(t, syscall.SIGTERM))
				s.run(t, "bump-revision")
				s.start(t)
			} else {
				s.restoreOnNewDisk(t, archives[test.first])
			}
			s.succeeds(t, "certificate resume-renewals")
			s.succeeds(t, "acme withdraw "+laterCredential.name)
			createdLater, _ := s.newAccount(t, l, webCredential())
			for _, archive := range []string{archives[test.second], archives[test.first]} {
				s.kill(t)
				s.run(t, "restore", archive, "--overwrite")
				s.start(t)
				s.succeeds(t, "certificate resume-renewals")
				refreshNonces(t, kept, withdrawn, deactivated, withdrawnLater, created, createdLater)
				wantNoOrder(t, withdrawn, "accountDoesNotExist", "")
				wantNoOrder(t, withdrawnLater, "accountDoesNotExist", "")
				wantNoOrder(t, deactivated, "unauthorized", "deactivated")
				mustOrder(t, kept)
				mustOrder(t, created)
				mustOrder(t, createdLater)
			}
		})
	}
}

func TestRestoreOverAnEarlierCopy(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	for name, test := range map[string]struct{ encrypted, changed bool }{
		"untouched": {}, "encrypted": {encrypted: true}, "changed since": {changed: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := &acmeListeners{}
			args := l.flags(t)
			if test.encrypted {
				args = append(args, encryptionFlag(t, `"*.pki.pinnace.dev"`))
			}
			s := startRestorableServer(t, args...)
			first, firstCredential := s.newAccount(t, l, webCredential())
			kept := first
			earliest := s.backUp(t)
			withdrawn, credential := s.newAccount(t, l, webCredential())
			copied := s.stopAndCopy(t)
			s.start(t)
			s.succeeds(t, "acme withdraw "+credential.name)
			created, _ := s.newAccount(t, l, webCredential())
			archive := s.backUp(t)
			s.kill(t)

			if test.changed {
				copied.run(t, "restore", earliest, "--overwrite") // this bumps the revision
				copied.start(t)
				copied.succeeds(t, "acme withdraw "+firstCredential.name)
				kept, _ = copied.newAccount(t, l, webCredential())
				copied.kill(t)
			}
			copied.run(t, "restore", archive, "--overwrite")
			copied.start(t)
			copied.succeeds(t, "certificate resume-renewals")
			refreshNonces(t, first, kept, withdrawn, created)
			if test.changed {
				wantNoOrder(t, first, "accountDoesNotExist", "")
			}
			wantNoOrder(t, withdrawn, "accountDoesNotExist", "")
			mustOrder(t, kept)
			mustOrder(t, created)
		})
	}
}

// The lost renewal is older than the only certificate that is revoked for a reason that ends the series.
func TestRevokingALaterRenewalReachesALostLogin(t *testing.T) {
	t.Parallel()
	s := startForRollback(t)
	first := s.enroll(t, loginOrder())
	archive := s.backUp(t)
	lost := s.mustRenew(t, first)
	s.restoreOnNewDisk(t, archive)
	s.succeeds(t, "certificate resume-renewals")
	awaitNextSecond()
	latest := s.mustRenew(t, first)
	s.succeeds(t, "certificate revoke --reason=superseded "+first.serial())
	s.succeeds(t, "certificate revoke "+latest.serial())
	s.withCredential(lost.credential).wantUnauthorized(t)
}

func TestRevocationReachesALostLogin(t *testing.T) {
	t.Parallel()
	s := startForRollback(t)
	s.allow(t, "dev", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"list", "watch"}})
	first := s.enroll(t, loginOrder())
	recorded := s.mustRequest(t, loginOrder())
	archive := s.backUp(t)
	awaitNextSecond()
	sameKey, newKey := s.renewWithKey(t, first), s.mustRenew(t, first)
	otherUser := s.mustRequest(t, loginOrder().with(func(o *order) { o.subject = "CN=bob,O=dev+O=ops" }))
	s.restoreOnNewDisk(t, archive)
	s.succeeds(t, "certificate resume-renewals")
	awaitEnd := s.withCredential(sameKey.credential).openWatch(t)

	s.succeeds(t, "certificate revoke "+first.serial(), "the CRL may lack a renewal")
	s.withCredential(sameKey.credential).wantUnauthorized(t)
	s.withCredential(newKey.credential).wantUnauthorized(t)
	awaitEnd()
	for _, valid := range []machine{recorded, otherUser, s.enroll(t, loginOrder())} {
		require.NoError(t, s.withCredential(valid.credential).login(t.Context()))
	}

	// A cleanup must not delete the revocation before the renewals expire.
	revocations, err := s.pki.CertificateRevocations().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	if got := revocations.Items[0].Status.NotAfter; got.Time.Before(newKey.NotAfter) {
		t.Errorf("the revocation lasts until %s, but a renewal until %s", got, newKey.NotAfter)
	}

	awaitNextSecond()
	if output := s.succeeds(t, "certificate revoke "+s.enroll(t, webOrder()).serial()); strings.Contains(output, "CRL may lack") {
		t.Errorf("a series from after the restore gets the warning: %s", output)
	}
}
