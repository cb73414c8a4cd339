// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const smallQuota = "--etcd-quota-bytes=16777216"

// event returns a site after something has happened to it.
type event func(*testing.T) *site

func on(happen func(*testing.T, *site), args ...string) event {
	return func(t *testing.T) *site {
		s := newSite(t, args...)
		happen(t, s)
		return s
	}
}

func after(elapsed time.Duration) event {
	return on(func(_ *testing.T, s *site) { s.restart(func() { s.ahead = elapsed }) })
}

func events() map[string]event {
	return map[string]event{
		"The server restarts":                                         after(0),
		"The creator's login expires":                                 after(20 * time.Minute),
		"The token or certificate expires, within the grace period":   after(3 * 24 * time.Hour),
		"The token or certificate expires, and the grace period ends": after(9 * 24 * time.Hour),
		"The clock runs ahead, and is corrected":                      on(runAhead, "--certificate-record-retention=0"),
		"A CA is rotated": on(func(t *testing.T, s *site) {
			for _, authority := range []string{"devices", "pinnace"} {
				s.succeeds(t, "ca rotate --publish-for=0s "+authority)
				s.awaitKeys(t, authority, retiring, active)
			}
		}),
		"An intermediate is imported": on(func(t *testing.T, s *site) {
			s.succeeds(t, s.certify(t, "devices", offlineroot.New(t, "Root"), 365, ""))
		}),
		"The database fills up, and you free space": on(func(t *testing.T, s *site) {
			s.fill()
			t.Log(s.use()) // a failed attempt must use nothing up
			s.freeSpace()
		}, smallQuota),
		"The creator's login is revoked as superseded": on(func(t *testing.T, s *site) {
			s.succeeds(t, "certificate revoke --reason=superseded "+s.creator.serial())
		}),
		"Any login of the creator is revoked for another reason": on(func(t *testing.T, s *site) {
			s.succeeds(t, "certificate revoke "+s.newLogin().serial(), s.token.Name, "abcdef", s.credential.name)
		}),
		"You restore a backup over the server's data": on(func(t *testing.T, s *site) {
			s.restart(func() { s.run(t, "restore", "--overwrite", s.backUp(t)) })
		}),
		"You restore a backup after losing the data": on(func(t *testing.T, s *site) { s.loseData(s.renewWithSameKey) }),
		"You restore a copy of the data directory": on(func(t *testing.T, s *site) {
			copied := t.TempDir() + "/copy"
			s.restart(func() { require.NoError(t, exec.CommandContext(t.Context(), "cp", "-a", s.dir, copied).Run()) })
			s.renewWithSameKey()
			s.restart(func() {
				s.dir = copied
				s.run(t, "bump-revision")
			})
		}),
		"You restore a snapshot of external etcd":               restoreEtcd,
		"External etcd goes back in time while the server runs": rollBackEtcd,
		"You retire the CA key of its certificate by force": on(func(t *testing.T, s *site) {
			s.succeeds(t, "ca rotate devices --publish-for=0s")
			s.awaitKeys(t, "devices", retiring, active)
			s.fails(t, "ca retire devices", "cuts off 1 machine")
			s.succeeds(t, "ca retire devices --force")
		}),
		"You replace the CA of its signer": on(func(t *testing.T, s *site) { s.succeeds(t, "ca replace devices", s.credential.name) }),
		"You replace all CAs": on(func(t *testing.T, s *site) {
			awaitEnd := s.asKubelet().openWatch(t)
			s.succeeds(t, "ca replace --all", s.token.Name, "abcdef", s.credential.name)
			s.reconnect()
			awaitEnd()
		}),
		"You delete, revoke or withdraw it, even with a full database": on(func(t *testing.T, s *site) {
			ordered := mustOrder(t, s.account)
			s.fill()
			s.succeeds(t, "acme withdraw --revoke "+path.Base(s.account.Account), ordered.serial())
			s.succeeds(t, "certificate revoke "+s.machine.serial())
			s.succeeds(t, "token delete abcdef "+s.token.Name)
			s.freeSpace()
		}, smallQuota),
	}
}

func (s *site) renewWithSameKey() {
	s.machine = s.mustRenew(s.t, s.machine, func(o *order) { o.key = s.machine.order.key })
}

// loseData restores a backup into an empty directory. The function runs after the backup.
func (s *site) loseData(lost func()) {
	archive := s.backUp(s.t)
	lost()
	s.restart(func() {
		require.NoError(s.t, os.RemoveAll(s.dir))
		s.run(s.t, "restore", archive)
	})
}

// runAhead lets two cleanups start with a clock that is months ahead, so that one has finished.
func runAhead(t *testing.T, s *site) {
	s.restart(func() { s.ahead = 200 * 24 * time.Hour })
	for _, name := range []string{"01", "02"} {
		expired := &pkiv1alpha1.IssuedCertificate{Name: name, Spec: pkiv1alpha1.IssuedCertificateSpec{SerialNumber: name}}
		require.NoError(t, errorOf(s.pki.IssuedCertificates().Create(t.Context(), expired, metav1.CreateOptions{})))
		require.Until(t, "a cleanup", func() bool { return len(s.records(t, "spec.serialNumber="+name)) == 0 })
	}
	s.restart(func() { s.ahead = 0 })
}

func restoreEtcd(t *testing.T) *site {
	etcd := ts.StartEtcd(t)
	s := newSite(t, "--etcd-servers="+etcd.Endpoints()[0])
	restore := snapshotOf(t, etcd, true)
	s.renewWithSameKey()
	s.restart(func() { s.args[len(s.args)-1] = restore() })
	return s
}

func rollBackEtcd(t *testing.T) *site {
	etcd := ts.StartEtcd(t)
	link := startLink(t, strings.TrimPrefix(etcd.Endpoints()[0], "http://"))
	s := newSite(t, "--etcd-servers=http://"+link.Addr().String())
	stolen := s.enroll(t, webOrder())
	restored := snapshotOf(t, etcd, false)()
	t.Cleanup(s.stop) // before the restored etcd
	s.renewWithSameKey()
	s.mustRevoke(t, stolen.credential)
	link.redirect(t, strings.TrimPrefix(strings.TrimPrefix(restored, "--etcd-servers="), "http://"))
	require.Until(t, "the server exits", func() bool {
		if _, err := s.renew(t, stolen); err == nil {
			t.Fatal("the revoked certificate has renewed itself")
		}
		return len(s.exited) > 0
	})
	wantMessages(t, fmt.Sprint(<-s.exited), wentBack)
	s.start() // as its service manager does
	s.wantNoRenewal(t, stolen, http.StatusServiceUnavailable, onHold)
	s.wantNoRenewal(t, s.machine, http.StatusServiceUnavailable, onHold)
	return s
}

// TestEventsAndGrants checks the manual's table. A grant counts as suspended if it works only once it is resumed.
func TestEventsAndGrants(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	want := map[string][]string{}
	row := regexp.MustCompile(`(?m)^\| ([^|]+) \|` + strings.Repeat(` (Active|Suspended|Withdrawn) \|`, 4))
	for _, cells := range row.FindAllStringSubmatch(string(readFile(t, "../../../docs/operations/ca-recovery.md")), -1) {
		want[cells[1]] = cells[2:]
	}
	require.NoError(t, ts.DiffError(slices.Sorted(maps.Keys(events())), slices.Sorted(maps.Keys(want))))
	for name, event := range events() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := event(t)
			s.succeeds(t, "acme list", want[name][3])
			before := s.use()
			for _, command := range []string{"certificate resume-renewals", "acme resume " + s.credential.name, "token resume abcdef"} {
				t.Log(s.try(t, command))
			}
			var got []string
			for i, err := range s.use() {
				switch {
				case before[i] == nil:
					got = append(got, "Active")
				case err == nil:
					got = append(got, "Suspended")
				default:
					got = append(got, "Withdrawn")
				}
			}
			if !slices.Equal(got, want[name]) {
				t.Errorf("got %v, want %v; the errors were %q", got, want[name], before)
			}
		})
	}
}
