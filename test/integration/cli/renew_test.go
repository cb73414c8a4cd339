// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func (s session) csrClient() certificatesclient.CertificateSigningRequestInterface {
	return kubernetes.NewForConfigOrDie(s.restConfig()).CertificatesV1().CertificateSigningRequests()
}

// deleteCSR deletes a CSR, as the CSR cleaner controller would.
func (s session) deleteCSR(name string) {
	s.t.Helper()
	require.NoError(s.t, s.csrClient().Delete(s.t.Context(), name, metav1.DeleteOptions{}))
}

// failingCRL returns a session whose CRL requests fail with the given HTTP status code. They succeed while that code is zero.
func (s session) failingCRL(status *atomic.Int32) session {
	proxy := s.forwarder(s.restConfig())
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if code := status.Load(); code != 0 && strings.HasSuffix(r.URL.Path, "/crl") {
			http.Error(w, "no CRL", int(code))
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	s.t.Cleanup(server.Close)
	s.kubeconfig = s.path("proxy.kubeconfig")
	ts.WriteFile(s.t, s.kubeconfig, fmt.Sprintf(
		"apiVersion: v1\nkind: Config\ncurrent-context: a\ncontexts: [{name: a, context: {cluster: a}}]\nclusters: [{name: a, cluster: {server: %q}}]\n", server.URL))
	return s
}

func testUnavailableCRL(t *testing.T, s session) {
	var status atomic.Int32
	requester := s.newUser("una", "--group=requesters").failingCRL(&status)
	s.ok("certificate request @unchecked --dns=unchecked.test --approve", "^Issued")
	old := s.verify("unchecked")

	// The command checks the CRL again after approval, and must fail if the CRL is unavailable then.
	waiting := requester.start("certificate renew @unchecked --force")
	name := waiting.await(`approve (\S+)\n`)
	status.Store(http.StatusServiceUnavailable)
	s.ok("certificate approve "+name, "approved")
	waiting.exits(exitFailure, "cannot check whether the certificate is revoked.*not installed yet")

	for _, code := range []int32{http.StatusTooManyRequests, http.StatusServiceUnavailable, http.StatusForbidden, http.StatusNotFound, http.StatusOK} {
		status.Store(code)
		for _, command := range []string{"renew @unchecked", "renew @unchecked --force", "request @unchecked --dns=unchecked.test"} {
			requester.fails("certificate "+command, "cannot check whether the certificate is revoked: reading the CRL of CA serving")
		}
	}
	if !s.verify("unchecked").Equal(old) {
		t.Error("the certificate was replaced without a revocation check")
	}
	status.Store(0)
	requester.ok("certificate renew @unchecked --force", "Resuming.*Renewed")
}

func testLateApproval(t *testing.T, s session) {
	// approveAndDelete approves a CSR, waits for its certificate, deletes the CSR and returns the certificate.
	approveAndDelete := func(name string) string {
		s.ok("certificate approve "+name, "approved")
		defer s.deleteCSR(name)
		return s.awaitCertificate(name)
	}
	for _, command := range []string{"request @daily --dns=daily.test", "renew @daily --force", "renew @daily --force --new-key"} {
		issued := approveAndDelete(s.abandon("certificate " + command))
		s.ok("certificate "+command+" --timeout=20s", "issued for the deleted CSR")
		s.verify("daily")
		if s.read("daily.crt") != issued {
			t.Errorf("%s did not install the approved certificate", command)
		}
	}

	// If the user cannot list IssuedCertificates, the command annotates the CSR so that the cleaner keeps it.
	const renew = "certificate renew @daily --force"
	requester := s.newUser("dana", "--group=requesters")
	name := requester.abandon(renew)
	if csr, err := s.csrClient().Get(t.Context(), name, metav1.GetOptions{}); err != nil || csr.Annotations["pinnace.dev/awaited"] != "true" {
		t.Errorf("the CSR lacks the annotation pinnace.dev/awaited: %v, %v", csr, err)
	}

	// Simulate the cleaner deleting a pending CSR just after the command has resumed waiting for it.
	waiting := requester.start(renew)
	waiting.await("(?s)Resuming.*Waiting for approval")
	s.deleteCSR(name)
	waiting.await("(?s)Submitting a new CSR.*Waiting for approval")
	waiting.interrupt()
	waiting.exits(exitFailure, "is kept")

	ts.WriteFile(t, s.path("withdrawn.crt"), approveAndDelete(name))
	s.ok("certificate revoke --reason=superseded @withdrawn.crt", "^Revoked")
	s.fails(renew, "was revoked at")
}

func testExpiringLogin(_ *testing.T, s session) {
	s.ok("certificate request @outliving --dns=outliving.test --duration=30d --approve", "^Issued")
	s.newUser("eve", "--group=requesters --duration=10d").ok("certificate renew @outliving", `^Warning: your login expires at \S+ too early for the renewal that is due at`)
	s.newUser("lee", "--group=requesters --duration=25d").ok("certificate renew @outliving", `^\S+ is due for renewal`)
}

func testRenewBefore(_ *testing.T, s session) {
	for lifetime, before := range map[string]string{"90d": "120d", "30d": "30d", "1h": "1h"} {
		s.ok("certificate request @early --dns=early.test --approve --duration="+lifetime, "Issued")
		s.ok("certificate renew @early --approve --renew-before="+before, `^Warning: --renew-before is not shorter than the lifetime[^\n]*\n\S+ is due for renewal`)
	}
}

// testCompromisedKey acts as an external signer that refuses a key.
func testCompromisedKey(t *testing.T, s session) {
	refuse := func(name string) {
		s.ok("certificate approve "+name, "approved")
		csr, err := s.csrClient().Get(t.Context(), name, metav1.GetOptions{})
		if err == nil {
			csr.Status.Conditions = append(csr.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
				Type: certificatesv1.CertificateFailed, Status: "True", Reason: "KeyCompromised", Message: "the key has leaked",
			})
			_, err = s.csrClient().UpdateStatus(t.Context(), csr, metav1.UpdateOptions{})
		}
		require.NoError(t, err)
	}
	s.ok("certificate request @burned --dns=burned.test --approve", "^Issued")
	const renew = "certificate renew @burned --force --signer=example.net/external"
	watch := s.start(renew + " --watch")
	refuse(watch.await(`approve (\S+)\n`))
	watch.exits(exitFailure, "the key has leaked.*with --new-key")
	s.fails(renew, "^[^\n]*not refreshing[^\n]*\nerror: [^\n]*the key has leaked.*with --new-key")

	refuse(s.abandon(renew + " --new-key"))
	s.fails(renew+" --new-key", "the key has leaked.*burned.key.new is removed")
	s.ok("certificate renew @burned --force --new-key --approve", "^Renewed")
}

func testFileForms(t *testing.T, s session) {
	s.ok("certificate request @formed --dns=formed.test --approve", "^Issued")
	old := s.verify("formed")
	for _, name := range []string{"formed.key", "formed.crt", "formed-ca.crt"} {
		block, _ := pem.Decode([]byte(s.read(name)))
		ts.WriteFile(t, s.path(name+".der"), string(block.Bytes))
		require.NoError(t, errors.Join(os.Remove(s.path(name)), os.Symlink(name+".der", s.path(name))))
	}
	for _, flag := range []string{"--new-key", ""} {
		s.ok("certificate renew @formed --force --approve "+flag, "^Renewed")
		certificate, err := x509.ParseCertificate([]byte(s.read("formed.crt.der")))
		if err != nil {
			t.Fatalf("the certificate is no longer DER: %v", err)
		}
		_, err = x509.ParsePKCS8PrivateKey([]byte(s.read("formed.key.der")))
		key, readErr := certfiles.ReadKey(s.path("formed.key"))
		if err := errors.Join(err, readErr); err != nil {
			t.Fatalf("the key is no longer DER: %v", err)
		}
		if certificate.Equal(old) || !certfiles.SameKey(key.Public(), certificate.PublicKey) {
			t.Errorf("%q: the symlink targets do not contain a new certificate and its key", flag)
		}
		old = certificate
	}
	if _, _, err := userfile.Certificates([]byte(s.read("formed-ca.crt"))); err == nil {
		t.Error("the root is no longer DER")
	}
}
