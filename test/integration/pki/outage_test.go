// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// link forwards TCP connections until it is cut.
type link struct {
	net.Listener
	mu sync.Mutex
	// The up context is canceled when the link is cut.
	up          context.Context
	down        context.CancelFunc
	address     string
	connections atomic.Int64
}

func startLink(t *testing.T, address string) *link {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, listener.Close()) })
	l := &link{Listener: listener, address: address}
	l.repair(t)
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			l.connections.Add(1)
			go l.forward(client)
		}
	}()
	return l
}

// redirect closes all connections, and forwards later ones to another address.
func (l *link) redirect(t *testing.T, address string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.down()
	l.address = address
	l.up, l.down = context.WithCancel(context.WithoutCancel(t.Context()))
}

func (l *link) forward(client net.Conn) {
	defer client.Close()
	l.mu.Lock()
	up, address := l.up, l.address
	l.mu.Unlock()
	if backend, err := new(net.Dialer).DialContext(up, "tcp", address); err == nil {
		defer backend.Close()
		defer context.AfterFunc(up, func() { _ = client.Close() })()
		go func() { _, _ = io.Copy(client, backend) }()
		_, _ = io.Copy(backend, client)
	}
}

func (l *link) repair(t *testing.T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.up, l.down = context.WithCancel(t.Context())
}

// get makes one request, without the retries that Retry-After causes.
func (s server) get(t *testing.T, path string) ([]byte, error) {
	t.Helper()
	return s.kube.Discovery().RESTClient().Get().AbsPath(path).MaxRetries(0).DoRaw(t.Context())
}

func onCRL(t *testing.T, crlPEM []byte, c credential) bool {
	t.Helper()
	block, _ := pem.Decode(crlPEM)
	crl, err := x509.ParseRevocationList(block.Bytes)
	require.NoError(t, err)
	return slices.ContainsFunc(crl.RevokedCertificateEntries, func(e x509.RevocationListEntry) bool { return e.SerialNumber.Cmp(c.SerialNumber) == 0 })
}

func TestReplicaWithoutEtcdFailsClosed(t *testing.T) {
	t.Parallel()
	const crlPath = "/apis/pki.pinnace.dev/v1alpha1/certificateauthorities/pinnace/crl"
	etcd, dirs := ts.StartEtcd(t).Endpoints()[0], []string{t.TempDir(), t.TempDir()}
	a := connect(ts.StartProcess(t, dirs[0], "--etcd-servers="+etcd).Config)
	ada, bob := a.issue(t, loginSigner, "ada"), a.issue(t, loginSigner, "bob")
	require.NoError(t, os.Mkdir(filepath.Join(dirs[1], "pki"), 0o700))
	for _, name := range []string{"pki/ca.crt", "pki/ca.key"} {
		require.NoError(t, os.WriteFile(filepath.Join(dirs[1], name), readFile(t, dirs[0], name), 0o600))
	}
	link := startLink(t, strings.TrimPrefix(etcd, "http://"))
	tokens := "--token-auth-file=" + writeFile(t, []byte("secret,carol,1\noperator,dave,2,system:masters\n"))
	b := connect(ts.StartProcess(t, dirs[1], "--etcd-servers=http://"+link.Addr().String(), tokens, "--enable-bootstrap-token-auth").Config)
	kubelet := b.withBootstrapToken(t)
	withToken := rest.AnonymousClientConfig(b.config)
	withToken.BearerToken = "secret"
	operator := rest.CopyConfig(withToken)
	operator.BearerToken = "operator"
	carol, watchEnded := connect(withToken), b.withCredential(bob).openWatch(t)

	enrolled, unused := a.enroll(t, loginOrder()), a.createToken(t, loginOrder())
	require.NoError(t, b.withToken(unused).login(t.Context()))

	link.down()
	a.mustRevoke(t, ada)
	kubelet.wantUnauthorized(t)
	if _, err := carol.get(t, crlPath); !apierrors.IsServiceUnavailable(err) {
		t.Errorf("CRL during the outage: got %v, want 503", err)
	}
	require.Eventually(t, func() error {
		if _, err := b.withCredential(bob).get(t, "/api"); !apierrors.IsServiceUnavailable(err) {
			return fmt.Errorf("login during the outage: want 503, got: %w", err)
		}
		return nil
	})
	watchEnded()
	for _, holder := range []server{b.withKeyOf(enrolled), b.withToken(unused)} {
		if _, err := holder.get(t, "/api"); !apierrors.IsServiceUnavailable(err) {
			t.Errorf("a machine during the outage: got %v, want 503", err)
		}
	}
	if code, _ := b.check(t, enrollauth.Check{Serial: enrolled.serial()}, ""); code != http.StatusServiceUnavailable {
		t.Errorf("a renewal check during the outage: got %d, want 503", code)
	}
	require.NoError(t, carol.login(t.Context()))
	if _, err := connect(operator).issueDirectly(t, servingSigner); !apierrors.IsServiceUnavailable(err) {
		t.Errorf("CertificateIssuance during the outage: got %v, want 503", err)
	}
	if body, _ := carol.get(t, "/readyz"); !strings.Contains(string(body), "[-]certificate-revocations") {
		t.Errorf("/readyz does not report the revocations:\n%s", body)
	}

	link.repair(t)
	require.Eventually(t, func() error {
		_, unready := carol.get(t, "/readyz")
		if _, err := b.withCredential(ada).get(t, "/api"); err == nil {
			t.Fatal("the revoked certificate was accepted")
		}
		return unready
	})
	require.NoError(t, b.withCredential(bob).login(t.Context()))
	if !onCRL(t, carol.crls(t, "pinnace"), ada) {
		t.Error("the CRL lacks the revocation")
	}
}

func TestUnreadableRevocation(t *testing.T) {
	t.Parallel()
	const prefix = "/registry/pki.pinnace.dev/certificaterevocations/"
	etcd, dir := ts.StartEtcd(t), t.TempDir()
	process := ts.StartProcess(t, dir, "--etcd-servers="+etcd.Endpoints()[0])
	s := connect(process.Config)
	ada, bob, carol := s.issue(t, loginSigner, "ada"), s.issue(t, loginSigner, "bob"), s.issue(t, loginSigner, "carol")
	for _, key := range []string{prefix + s.mustRevoke(t, ada).Name, prefix + "junk", "/registry/pki.pinnace.dev/issuedcertificates/" + bob.serial()} {
		_, err := etcd.Put(t.Context(), key, "garbage")
		require.NoError(t, err)
	}
	_, err := s.revoke(t, spec{Certificate: string(bob.certPEM)})
	require.NoError(t, err)
	wantEnforced := func() {
		t.Helper()
		for _, c := range []credential{ada, bob} {
			s.withCredential(c).wantUnauthorized(t)
			if !onCRL(t, s.crls(t, "pinnace"), c) {
				t.Errorf("the CRL lacks %s", c.Subject)
			}
		}
		require.NoError(t, s.withCredential(carol).login(t.Context()))
	}
	wantEnforced()
	require.NoError(t, process.Stop(t, syscall.SIGTERM))
	s = connect(ts.StartProcess(t, dir, "--etcd-servers="+etcd.Endpoints()[0]).Config)
	wantEnforced()
	if metrics, err := s.get(t, "/metrics"); !strings.Contains(string(metrics), "\npinnace_revocations_unreadable 2\n") {
		t.Errorf("the metric does not count two unreadable revocations: %v", err)
	}

	// Repair one unreadable revocation by revoking the certificate again, and delete the other.
	repaired, err := s.revoke(t, spec{Certificate: string(ada.certPEM), Reason: pkiv1alpha1.ReasonSuperseded})
	require.NoError(t, err)
	unsafe := metav1.DeleteOptions{IgnoreStoreReadErrorWithClusterBreakingPotential: new(true)}
	require.NoError(t, s.pki.CertificateRevocations().Delete(t.Context(), "junk", unsafe))
	if err := s.pki.CertificateRevocations().Delete(t.Context(), repaired.Name, unsafe); err == nil {
		t.Error("the unsafe deletion removed a readable revocation")
	}
	list, err := s.pki.CertificateRevocations().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, errors.Join(err, ts.DiffError(2, len(list.Items))))
	wantEnforced()
}
