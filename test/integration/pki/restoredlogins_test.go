// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func (s *restorableServer) admin(t *testing.T) credential {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(s.dir, "admin.kubeconfig"))
	require.NoError(t, err)
	return newCredential(t, config.CertData, config.KeyData)
}

// wantLogins compares the status of a login with each named certificate.
func (s server) wantLogins(t *testing.T, want int, credentials map[string]credential) {
	t.Helper()
	for name, c := range credentials {
		var got int
		result := s.withCredential(c).kube.Discovery().RESTClient().Get().AbsPath("/api").Do(t.Context()).StatusCode(&got)
		if got != want {
			t.Errorf("%s: got %d (%v), want %d", name, got, result.Error(), want)
		}
	}
}

// clientCA is a CA whose key the server does not have.
type clientCA struct{ certs.CA }

func newClientCA(t *testing.T) clientCA {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot(ts.UniqueName("ca"), time.Now().Add(-time.Hour), 0), key)
	require.NoError(t, err)
	return clientCA{ca}
}

func (ca clientCA) file(t *testing.T) string {
	t.Helper()
	return writeFile(t, userfile.EncodeCertificates(ca.Certificate()))
}

// issue does not backdate, like openssl.
func (ca clientCA) issue(t *testing.T, name string, groups ...string) credential {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	certificate, err := ca.Issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: name, Organization: groups}, NotBefore: time.Now(), NotAfter: time.Now().Add(time.Hour),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, key.Public(), nil)
	require.NoError(t, err)
	keyPEM, err := keyutil.MarshalPrivateKeyToPEM(key)
	require.NoError(t, err)
	return newCredential(t, userfile.EncodeCertificates(certificate), keyPEM)
}

// A loss prepares a server for going back in time. The result does that while the server is stopped, and returns the command's output.
type loss func(t *testing.T, s *restorableServer) (goBack func() string)

func losses() map[string]loss {
	return map[string]loss{
		"new disk": func(t *testing.T, s *restorableServer) func() string {
			archive := s.backUp(t)
			return func() string {
				s.dir = t.TempDir()
				return s.run(t, "restore", archive)
			}
		},
		"lost database, restored twice": func(t *testing.T, s *restorableServer) func() string {
			archive := s.backUp(t)
			return func() string {
				s.moveAway(t, "etcd")
				s.run(t, "restore", archive, "--overwrite")
				return s.run(t, "restore", archive, "--overwrite")
			}
		},
		"new installation, on restart": func(t *testing.T, s *restorableServer) func() string {
			archive := s.backUp(t)
			return func() string {
				s.dir = t.TempDir()
				s.start(t)
				defer s.kill(t)
				return s.run(t, "restore", archive, "--overwrite", "--on-restart")
			}
		},
		"copy": func(t *testing.T, s *restorableServer) func() string {
			copied := s.stopAndCopy(t)
			s.start(t)
			return func() string {
				s.dir = copied.dir
				return s.run(t, "bump-revision")
			}
		},
		"over an earlier copy": func(t *testing.T, s *restorableServer) func() string {
			copied := s.stopAndCopy(t)
			s.start(t)
			s.issue(t, servingSigner, "web.test")
			archive := s.backUp(t)
			return func() string {
				s.dir = copied.dir
				return s.run(t, "restore", archive, "--overwrite")
			}
		},
		"over a rehearsal": func(t *testing.T, s *restorableServer) func() string {
			standby := &restorableServer{dir: t.TempDir(), args: s.args}
			standby.run(t, "restore", s.backUp(t))
			standby.start(t)
			standby.succeeds(t, "certificate resume-renewals")
			standby.kill(t)
			awaitNextSecond()
			archive := s.backUp(t)
			return func() string {
				s.dir = standby.dir
				return s.run(t, "restore", archive, "--overwrite")
			}
		},
		// The standby has a higher revision than the archive, and no hold, like one that v0.10.0 has restored.
		"standby": func(t *testing.T, s *restorableServer) func() string {
			standby := &restorableServer{dir: t.TempDir()}
			standby.run(t, "restore", s.backUp(t), "--final")
			awaitNextSecond()
			archive := s.backUp(t)
			return func() string {
				s.dir = standby.dir
				return s.run(t, "restore", archive, "--overwrite")
			}
		},
	}
}

func TestRestoreRevivesNoLogin(t *testing.T) {
	t.Parallel()
	for name, prepare := range losses() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name != "new disk" {
				require.FullRun(t)
			}
			ca, proxyCA := newClientCA(t), newClientCA(t)
			s := startRestorableServer(t, "--client-ca-file="+ca.file(t), "--requestheader-client-ca-file="+proxyCA.file(t),
				"--requestheader-username-headers=X-Remote-User", "--requestheader-allowed-names=proxy")
			admin, proxy := s.admin(t), proxyCA.issue(t, "proxy")
			honest := map[string]credential{"recorded": s.issue(t, loginSigner, "bob"), "client CA": ca.issue(t, "kubernetes-admin", "system:masters")}
			revoked := map[string]credential{
				"recorded": s.issue(t, loginSigner, "ada"), "client CA": ca.issue(t, "eve"), "offline": issueOffline(t, s.dir, "max", time.Hour),
			}
			goBack := prepare(t, s)
			revoked["after the backup"] = s.issue(t, loginSigner, "joe")
			for _, c := range revoked {
				s.mustRevoke(t, c)
			}
			s.mustRevoke(t, admin)
			s.kill(t)
			wantMessages(t, goBack(), "on hold", "admin.kubeconfig")

			s.start(t)
			current := s.admin(t)
			if string(current.keyPEM) == string(admin.keyPEM) {
				t.Error("admin.kubeconfig has the revoked key")
			}
			awaitNextSecond()
			later := map[string]credential{"admin": current, "recorded": s.issue(t, loginSigner, "ada"), "client CA": ca.issue(t, "eve")}
			s.kill(t) // a restart changes nothing
			wantMessages(t, s.process.Stderr.String(), "Logins are on hold")
			s.start(t)
			s.wantLogins(t, http.StatusOK, later)
			s.wantLogins(t, http.StatusUnauthorized, honest)
			s.wantLogins(t, http.StatusUnauthorized, revoked)
			s.withCredential(admin).wantUnauthorized(t)
			proxied := s.withCredential(proxy).kube.Discovery().RESTClient().Get().AbsPath("/api").SetHeader("X-Remote-User", "bob")
			require.NoError(t, proxied.Do(t.Context()).Error())
			s.fails(t, "doctor", "logins are on hold")

			for _, c := range revoked {
				s.mustRevoke(t, c)
			}
			s.succeeds(t, "certificate resume-renewals")
			revoked["admin"] = admin
			s.wantLogins(t, http.StatusOK, honest)
			s.wantLogins(t, http.StatusOK, later)
			s.wantLogins(t, http.StatusUnauthorized, revoked)
		})
	}
}

func TestRestoreOverOwnDataLocksNobodyOut(t *testing.T) {
	t.Parallel()
	s := startForRollback(t)
	first, user, deleted := s.admin(t), s.issue(t, loginSigner, "ada"), s.enroll(t, webOrder())
	beforeLoss := s.backUp(t)
	s.restoreOnNewDisk(t, beforeLoss)
	duringHold := s.backUp(t)
	s.succeeds(t, "certificate resume-renewals")
	working := map[string]credential{"admin": s.admin(t), "user": user}
	// This record's return puts self-renewal on hold, but loses no revocation.
	require.NoError(t, s.pki.IssuedCertificates().Delete(t.Context(), deleted.serial(), metav1.DeleteOptions{}))
	for _, archive := range []string{beforeLoss, duringHold} {
		s.kill(t)
		s.run(t, "restore", archive, "--overwrite")
		s.start(t)
		s.wantNoRenewal(t, deleted, http.StatusServiceUnavailable, onHold)
		s.wantLogins(t, http.StatusOK, working)
		s.withCredential(first).wantUnauthorized(t)
	}

	t.Log("A second loss also ends the administrator of the first")
	s.restoreOnNewDisk(t, s.backUp(t))
	s.succeeds(t, "certificate resume-renewals")
	s.wantLogins(t, http.StatusUnauthorized, map[string]credential{"first": first, "second": working["admin"]})
}

func TestRestoredEtcdRevivesNoLogin(t *testing.T) {
	t.Parallel()
	etcd := ts.StartEtcd(t)
	first := startRestorableServer(t, etcdFlag(etcd))
	replicas := []*restorableServer{first, first.newReplica(t)}
	replicas[1].start(t)
	user, admins := first.issue(t, loginSigner, "ada"), map[string]credential{}
	restore := snapshotOf(t, etcd, true)
	for i, s := range replicas {
		admins[fmt.Sprint("replica ", i)] = s.admin(t)
		s.kill(t)
	}
	args := []string{restore()}
	for _, s := range replicas {
		s.args = args
		s.start(t)
	}
	for _, s := range replicas {
		s.withCredential(user).wantUnauthorized(t)
	}
	first.succeeds(t, "certificate resume-renewals")
	for _, s := range replicas {
		s.wantLogins(t, http.StatusOK, map[string]credential{"user": user, "first admin": first.admin(t), "second admin": replicas[1].admin(t)})
		s.wantLogins(t, http.StatusUnauthorized, admins)
	}
}

func TestFinalRestore(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"at once", "after a rehearsal", "on restart", "with a hold of its own", "without a deleted record"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			if way != "after a rehearsal" {
				require.FullRun(t)
			}
			old := startForRollback(t)
			stolen, honest, machine := old.issue(t, loginSigner, "eve"), old.issue(t, loginSigner, "ada"), old.enroll(t, webOrder())
			moved, args := &restorableServer{dir: t.TempDir(), args: old.args}, []string{"--final", "--overwrite"}
			switch way {
			case "after a rehearsal":
				moved.run(t, "restore", old.backUp(t))
				moved.start(t)
				moved.kill(t)
			case "on restart":
				moved.start(t)
				moved.kill(t)
				args = append(args, "--on-restart")
			case "with a hold of its own":
				old.restoreOnNewDisk(t, old.backUp(t))
			case "without a deleted record":
				moved.run(t, "restore", old.backUp(t))
				require.NoError(t, old.pki.IssuedCertificates().Delete(t.Context(), machine.serial(), metav1.DeleteOptions{}))
			}
			old.mustRevoke(t, stolen)
			require.NoError(t, old.process.Stop(t, syscall.SIGTERM))
			output := moved.run(t, append([]string{"restore", old.backUp(t)}, args...)...)
			moved.start(t)

			moved.withCredential(stolen).wantUnauthorized(t)
			moved.wantLogins(t, http.StatusOK, map[string]credential{"old admin": old.admin(t), "new admin": moved.admin(t)})
			if way == "with a hold of its own" {
				moved.withCredential(honest).wantUnauthorized(t)
			} else {
				require.NoError(t, moved.withCredential(honest).login(t.Context()))
			}
			if strings.HasPrefix(way, "with") {
				moved.wantNoRenewal(t, machine, http.StatusServiceUnavailable, onHold)
				return
			}
			moved.mustRenew(t, machine)
			if strings.Contains(output, "on hold") || strings.Contains(output, "again, because") {
				t.Errorf("the restore warns about a loss:\n%s", output)
			}

			t.Log("The flag does not carry over into the next backup")
			moved.restoreOnNewDisk(t, moved.backUp(t))
			moved.withCredential(honest).wantUnauthorized(t)
		})
	}
}
