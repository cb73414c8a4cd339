// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func loginOrder() order {
	return order{signer: loginSigner, subject: "CN=ada,O=dev+O=ops", usages: usages{"digital signature", "client auth"}}
}

func (s server) withKeyOf(m machine) server {
	config := rest.AnonymousClientConfig(s.config)
	config.Wrap(enrollauth.SelfRenewal(m.Certificate, m.order.key))
	return connect(config)
}

// renew requests the same certificate for a new key, with optional changes.
func (s server) renew(t *testing.T, m machine, changes ...func(*order)) (machine, error) {
	t.Helper()
	o := m.order
	o.key, o.seconds = nil, nil
	for _, change := range changes {
		change(&o)
	}
	return s.withKeyOf(m).request(t, o)
}

func (s server) mustRenew(t *testing.T, m machine, changes ...func(*order)) machine {
	t.Helper()
	renewed, err := s.renew(t, m, changes...)
	require.NoError(t, err)
	return renewed
}

func (s server) wantNoRenewal(t *testing.T, m machine, code int32, part string, changes ...func(*order)) {
	t.Helper()
	_, err := s.renew(t, m, changes...)
	wantStatus(t, err, code, part)
}

func testRenewalGainsNothing(t *testing.T, s server) {
	for _, lifetime := range []time.Duration{10 * time.Minute, 7*time.Hour + 57*time.Minute, 8 * time.Hour, 24 * time.Hour} {
		first := s.enroll(t, webOrder().with(func(o *order) { o.seconds = new(int32(lifetime.Seconds())) }))
		third := s.mustRenew(t, s.mustRenew(t, first), func(o *order) { o.seconds = new(int32(1e6)) })
		if want, got := first.NotAfter.Sub(first.NotBefore), third.NotAfter.Sub(third.NotBefore); got != want {
			t.Errorf("after two renewals, a lifetime of %s became %s", want, got)
		}
	}

	m := s.enroll(t, webOrder())
	s.wantNoRenewal(t, m, http.StatusForbidden, "is from signer", func(o *order) { o.signer = renewingSigner })
	s.wantNoRenewal(t, m, http.StatusForbidden, "needs exactly", func(o *order) { o.subject = "CN=other.test" })
	s.wantNoRenewal(t, m, http.StatusForbidden, "needs exactly", func(o *order) { o.sans = []string{"DNS:web.test", "IP:10.0.0.1", "DNS:*.test"} })
	s.wantNoRenewal(t, m, http.StatusForbidden, "a usage", func(o *order) { o.usages = usages{"digital signature", "server auth", "client auth"} })
	s.wantNoRenewal(t, m, http.StatusForbidden, "same extensions", func(o *order) { o.extension = true })
	// Without an extended key usage, a certificate is valid for every purpose.
	s.wantNoRenewal(t, s.enroll(t, loginOrder()), http.StatusForbidden, "", func(o *order) { o.usages = usages{"digital signature"} })
	s.wantNoRenewal(t, s.enroll(t, loginOrder()), http.StatusForbidden, "a usage", func(o *order) { o.usages = usages{"client auth"} })
}

func testRenewalNeedsAGrant(t *testing.T, s server, signersFile string) {
	s.wantNoRenewal(t, s.mustRequest(t, webOrder()), http.StatusForbidden, "not issued with the right")
	secret, token := newToken(webOrder())
	token.Spec.SelfRenewal = false
	_, err := s.pki.EnrollmentTokens().Create(t.Context(), token, metav1.CreateOptions{})
	require.NoError(t, err)
	s.wantNoRenewal(t, s.withToken(secret).mustRequest(t, webOrder()), http.StatusForbidden, "not issued with the right")

	// A user who may write records can delete a grant, but cannot add one.
	writer, m := s.revoker(t, deviceSigner).pki.IssuedCertificates(), s.enroll(t, webOrder())
	s.wantNoRenewal(t, machine{withOtherSignature(t, m.credential), m.order}, http.StatusUnauthorized, "has no record")
	s.wantNoRenewal(t, machine{m.credential, m.order.with(func(o *order) { o.key = generateKey(t) })}, http.StatusUnauthorized, "")
	record, err := writer.Get(t.Context(), m.serial(), metav1.GetOptions{})
	require.NoError(t, err)
	require.NoError(t, writer.Delete(t.Context(), record.Name, metav1.DeleteOptions{}))
	record.ResourceVersion = ""
	_, err = writer.Create(t.Context(), record, metav1.CreateOptions{})
	wantStatus(t, err, http.StatusUnprocessableEntity, "can create records")
	s.wantNoRenewal(t, m, http.StatusUnauthorized, "has no record")

	// A signer's opt-in also covers CSRs.
	fromCSR := s.issue(t, renewingSigner, "csr.test")
	key, err := keyutil.ParsePrivateKeyPEM(fromCSR.keyPEM)
	require.NoError(t, err)
	o := order{signer: renewingSigner, subject: "CN=csr.test", sans: []string{"DNS:csr.test"}, usages: webOrder().usages, key: key.(crypto.Signer)}
	optedIn := s.mustRenew(t, machine{fromCSR, o})
	withExtension := s.mustRenew(t, s.mustRequest(t, o.with(func(o *order) { o.extension = true })))
	s.wantNoRenewal(t, withExtension, http.StatusForbidden, "same extensions", func(o *order) { o.extension = false })

	// The current configuration applies.
	fromToken, slow := s.enroll(t, o.with(func(o *order) { o.key = nil })), s.enroll(t, o.with(func(o *order) { o.signer, o.seconds = slowSigner, new(int32(3*3600)) }))
	original := string(readFile(t, signersFile))
	changed := strings.NewReplacer("selfRenewal: true", "rules: [{name: new, expression: 'csr.key.size > 256'}]", "minDuration: 2h}", "minDuration: 4h}").Replace(original)
	require.NoError(t, os.WriteFile(signersFile, []byte(changed), 0o600))
	require.Eventually(t, func() error {
		if _, err := s.renew(t, optedIn, func(o *order) { o.dryRun = true }); err == nil {
			return errors.New("the signer still allows self-renewal")
		}
		return nil
	})
	s.wantNoRenewal(t, optedIn, http.StatusForbidden, "no longer allows")
	s.wantNoRenewal(t, fromToken, http.StatusForbidden, `rule "new"`)
	s.wantNoRenewal(t, slow, http.StatusForbidden, "longer lifetime")
}

func testRevocationReachesRenewals(t *testing.T, s server) {
	first, unrelated := s.enroll(t, loginOrder()), s.enroll(t, loginOrder())
	own, stolen := s.mustRenew(t, first), s.mustRenew(t, s.mustRenew(t, first))
	sameKey := s.mustRenew(t, own, func(o *order) { o.key = own.order.key })
	require.NoError(t, s.withCredential(stolen.credential).login(t.Context()))

	s.revoker(t, loginSigner).mustRevoke(t, own.credential)
	crl := s.crls(t, "pinnace")
	for _, m := range []machine{first, own, stolen, sameKey} {
		s.wantNoRenewal(t, m, http.StatusUnauthorized, "revoked")
		s.withCredential(m.credential).wantUnauthorized(t)
		if !onCRL(t, crl, m.credential) {
			t.Errorf("the CRL lacks %s", m.serial())
		}
	}
	s.wantRecord(t, sameKey.credential, pkiv1alpha1.ReasonKeyCompromise)
	s.wantRecord(t, stolen.credential, pkiv1alpha1.ReasonPrivilegeWithdrawn)
	require.NoError(t, s.withCredential(s.mustRenew(t, unrelated).credential).login(t.Context()))
}

func testLatestRecordLost(t *testing.T, s server) {
	first, unrelated := s.enroll(t, webOrder()), s.enroll(t, webOrder())
	latest := s.mustRenew(t, first, func(o *order) { o.key = first.order.key })
	require.NoError(t, s.pki.IssuedCertificates().Delete(t.Context(), latest.serial(), metav1.DeleteOptions{}))
	_, err := s.revoke(t, spec{Certificate: string(latest.certPEM)})
	require.NoError(t, err)
	s.wantNoRenewal(t, first, http.StatusUnauthorized, "revoked")
	s.mustRenew(t, unrelated)
}

func testSuperseded(t *testing.T, s server) {
	first := s.enroll(t, webOrder())
	second := s.mustRenew(t, first)
	_, err := s.revoke(t, spec{SerialNumber: first.serial(), Reason: pkiv1alpha1.ReasonSuperseded})
	require.NoError(t, err)
	s.wantNoRenewal(t, first, http.StatusUnauthorized, "revoked")
	third := s.mustRenew(t, second)

	_, err = s.revoke(t, spec{SerialNumber: first.serial()})
	require.NoError(t, err)
	s.wantNoRenewal(t, third, http.StatusUnauthorized, "revoked")
	s.wantRecord(t, third.credential, pkiv1alpha1.ReasonUnspecified)
}

// expiredAncestor returns an expired certificate, and a valid one whose record says that it renewed the former.
func expiredAncestor(t *testing.T, s server, dataDir string) (expired, renewal machine) {
	t.Helper()
	pair, err := servercerts.LoadCA(filepath.Join(dataDir, "pki"))
	require.NoError(t, err)
	ca := certs.CA{Chain: []*x509.Certificate{pair.Certificate}, Signer: pair.Key}
	var grant pkiv1alpha1.SelfRenewal
	issue := func(notAfter time.Time) machine {
		o := loginOrder().with(func(o *order) { o.subject, o.key = "CN=ada", generateKey(t) })
		certificate, err := ca.Issue(&x509.Certificate{
			Subject: pkix.Name{CommonName: "ada"}, NotBefore: notAfter.Add(-time.Hour), NotAfter: notAfter,
			KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		}, o.key.Public(), nil)
		require.NoError(t, err)
		m := machine{newCredential(t, userfile.EncodeCertificates(certificate), nil), o}
		grant.Renews = grant.Origin
		if grant.Origin == "" {
			grant.Origin, grant.Token = m.serial(), "token"
		}
		_, err = s.pki.IssuedCertificates().Create(t.Context(), &pkiv1alpha1.IssuedCertificate{
			Name: m.serial(),
			Spec: pkiv1alpha1.IssuedCertificateSpec{
				SerialNumber: m.serial(), Certificate: certificate.Raw, NotAfter: metav1.NewTime(notAfter), SignerName: loginSigner,
				IssuedBy: "system:apiserver", SelfRenewal: &grant,
			},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
		return m
	}
	return issue(time.Now().Add(-time.Minute)), issue(time.Now().Add(50 * time.Minute))
}

func testExpiredAncestor(t *testing.T, s server, dataDir string) {
	for _, keepRecords := range []bool{true, false} {
		expired, middle := expiredAncestor(t, s, dataDir)
		s.wantNoRenewal(t, expired, http.StatusUnauthorized, "expired at")
		latest := s.mustRenew(t, middle)
		if !keepRecords {
			for _, m := range []machine{expired, middle} {
				require.NoError(t, s.pki.IssuedCertificates().Delete(t.Context(), m.serial(), metav1.DeleteOptions{}))
			}
		}
		_, err := s.revoke(t, spec{Certificate: string(expired.certPEM)})
		require.NoError(t, err)
		s.withCredential(latest.credential).wantUnauthorized(t)
		s.wantNoRenewal(t, latest, http.StatusUnauthorized, "revoked")
	}
}

func testReplacedCAKey(t *testing.T, s server) {
	m, key := s.enroll(t, webOrder().with(func(o *order) { o.signer = "example.com/leaked" })), s.awaitKeys(t, "leaked", active)[0].ID
	s.patchAuthority(t, "leaked", rotateNow, key)
	s.awaitKeys(t, "leaked", retiring, active)
	renewed := s.mustRenew(t, m)
	require.NoError(t, ts.DiffError("leaked-ca-2", renewed.Issuer.CommonName))

	s.patchAuthority(t, "leaked", retireNow, key)
	s.awaitKeys(t, "leaked", active)
	s.wantNoRenewal(t, m, http.StatusUnauthorized, "")
	s.mustRenew(t, renewed)
}
