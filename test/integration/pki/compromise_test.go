// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/sha1"
	"crypto/x509"
	"fmt"
	"math/big"
	"path/filepath"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// A revocation does more than reject one certificate. This test checks its effects on the key, the audit log and open watches.
func TestRevocationTakesFullEffect(t *testing.T) {
	t.Parallel()
	dir, auditLog := t.TempDir(), filepath.Join(t.TempDir(), "audit.log")
	s := connect(ts.StartProcess(t, dir, "--audit-log-path="+auditLog).Config)
	for name, test := range map[string]func(*testing.T){
		"compromised key":       func(t *testing.T) { testCompromisedKey(t, s) },
		"key of another signer": func(t *testing.T) { testKeyOfAnotherSigner(t, s) },
		"expired certificate":   func(t *testing.T) { testKeyOfExpiredCertificate(t, s, dir) },
		"serial numbers":        func(t *testing.T) { testSerialNumberForms(t, s) },
		"interrupted":           func(t *testing.T) { testRepeatRepairsRecord(t, s) },
		"audit log": func(t *testing.T) {
			unrecorded := issueOffline(t, dir, "unrecorded", time.Hour)
			s.mustRevoke(t, unrecorded)
			require.Eventually(t, func() error {
				return ts.DiffError(true, strings.Contains(string(readFile(t, auditLog)), unrecorded.serial()))
			})
		},
		"watch": func(t *testing.T) {
			// The certificate lasts ten seconds, so that even a busy machine can open the watch before it expires.
			s.withCredential(issueOffline(t, dir, "brief", 10*time.Second)).openWatch(t)()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func (s server) issueForKeyOf(t *testing.T, signer string, c credential) credential {
	t.Helper()
	return s.awaitCertificate(t, s.approvedCSRForKey(t, signer, c.Subject.CommonName, c.keyPEM), c.keyPEM)
}

// wantRecord checks the revocation reason in a certificate's IssuedCertificate. The reason is empty for a valid certificate.
func (s server) wantRecord(t *testing.T, c credential, want pkiv1alpha1.RevocationReason) {
	t.Helper()
	record, err := s.pki.IssuedCertificates().Get(t.Context(), c.serial(), metav1.GetOptions{})
	require.NoError(t, err)
	if record.Status.RevocationReason != want {
		t.Errorf("the IssuedCertificate for %s has the reason %q, want %q", c.Subject, record.Status.RevocationReason, want)
	}
}

func (s server) wantKeyRefused(t *testing.T, c credential) {
	t.Helper()
	name := s.approvedCSRForKey(t, servingSigner, "again.test", c.keyPEM).Name
	require.Eventually(t, func() error {
		csr, err := s.kube.CertificatesV1().CertificateSigningRequests().Get(t.Context(), name, metav1.GetOptions{})
		require.NoError(t, err)
		if len(csr.Status.Certificate) > 0 {
			t.Fatal("a new certificate was issued for the compromised key")
		}
		return ts.DiffError("KeyCompromised", csr.Status.Conditions[len(csr.Status.Conditions)-1].Reason)
	})
}

func testCompromisedKey(t *testing.T, s server) {
	earlier := s.issue(t, loginSigner, "ada.test")
	later, serving := s.issueForKeyOf(t, loginSigner, earlier), s.issueForKeyOf(t, servingSigner, earlier)

	// A reason other than keyCompromise revokes only the certificate, not its key. The key can still be revoked later.
	_, err := s.revoke(t, spec{Certificate: string(later.certPEM), Reason: pkiv1alpha1.ReasonSuperseded})
	require.NoError(t, err)
	require.NoError(t, s.withCredential(earlier).login(t.Context()))
	s.mustRevoke(t, later)

	s.withCredential(earlier).wantUnauthorized(t)
	for _, c := range []credential{earlier, later, serving} {
		s.wantRecord(t, c, pkiv1alpha1.ReasonKeyCompromise)
	}
	if !onCRL(t, s.crls(t, "pinnace"), earlier) || !onCRL(t, s.crls(t, "pinnace-serving"), serving) {
		t.Error("a CRL does not list a certificate that has the compromised key")
	}
	s.wantKeyRefused(t, earlier)
}

func testKeyOfAnotherSigner(t *testing.T, s server) {
	login := s.issue(t, loginSigner, "bob.test")
	serving := s.issueForKeyOf(t, servingSigner, login)
	compromise := spec{Certificate: string(serving.certPEM), Reason: pkiv1alpha1.ReasonKeyCompromise}
	if _, err := s.revoker(t, servingSigner).revoke(t, compromise); !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), login.serial()) {
		t.Errorf("got %v, want Forbidden with the serial number of the certificate that was not revoked", err)
	}
	s.wantRecord(t, serving, pkiv1alpha1.ReasonKeyCompromise)
	require.NoError(t, s.withCredential(login).login(t.Context()))

	if _, err := s.revoke(t, compromise); !apierrors.IsAlreadyExists(err) {
		t.Errorf("repeating as the administrator: got %v, want AlreadyExists", err)
	}
	s.withCredential(login).wantUnauthorized(t)
}

func testKeyOfExpiredCertificate(t *testing.T, s server, dir string) {
	expired := issueOffline(t, dir, "carol", -time.Minute)
	renewed := s.issueForKeyOf(t, loginSigner, expired)
	s.mustRevoke(t, expired)
	s.withCredential(renewed).wantUnauthorized(t)
	s.wantKeyRefused(t, expired)
}

func decimalSerial(c *x509.Certificate) string {
	digits := c.SerialNumber.String()
	return strings.Repeat("0", len(digits)%2) + digits
}

func testSerialNumberForms(t *testing.T, s server) {
	web := s.issue(t, servingSigner, "web.test")
	fingerprint := sha1.Sum(web.Raw)
	for want, invalid := range map[string]spec{
		"exceeds 20 octets": {SerialNumber: strings.Repeat("ab", 32), Authority: "pinnace-serving"},
		"fingerprint of the certificate with serial number " + web.serial(): {
			SerialNumber: certs.Serial(new(big.Int).SetBytes(fingerprint[:])), Authority: "pinnace-serving",
		},
		"appears to be decimal":     {SerialNumber: strings.Repeat("12", 19), Authority: "pinnace-serving"},
		"is not a key of authority": {SerialNumber: web.serial(), Authority: "pinnace"},
	} {
		if _, err := s.revoke(t, invalid); !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", invalid, err, want)
		}
	}
	_, err := s.revoke(t, spec{SerialNumber: decimalSerial(web.Certificate), Authority: "pinnace-serving"})
	require.NoError(t, err)
	s.wantRecord(t, web, pkiv1alpha1.ReasonUnspecified)
}

func testRepeatRepairsRecord(t *testing.T, s server) {
	web := s.issue(t, servingSigner, "interrupted.test")
	s.mustRevoke(t, web)
	// Simulate a server that was killed before it updated the IssuedCertificate.
	record, err := s.pki.IssuedCertificates().Get(t.Context(), web.serial(), metav1.GetOptions{})
	require.NoError(t, err)
	record.Status = pkiv1alpha1.IssuedCertificateStatus{}
	_, err = s.pki.IssuedCertificates().UpdateStatus(t.Context(), record, metav1.UpdateOptions{})
	require.NoError(t, err)

	if _, err := s.revoke(t, spec{SerialNumber: web.serial()}); !apierrors.IsAlreadyExists(err) {
		require.NoError(t, fmt.Errorf("want AlreadyExists, got: %w", err))
	}
	s.wantRecord(t, web, pkiv1alpha1.ReasonKeyCompromise)
}
