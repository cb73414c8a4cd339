// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"testing"
	"testing/iotest"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestIssueServing(t *testing.T) {
	t.Parallel()
	ca, err := NewCA(CertificateConfig{Name: "some-ca", NotBefore: start, NotAfter: start.Add(time.Hour)})
	require.NoError(t, err)
	serving, err := ca.IssueServing(CertificateConfig{Name: "server", Names: []string{"a.example", "*.b.example", "192.0.2.7", "2001:db8::7"}, NotBefore: start, NotAfter: start.Add(2 * time.Hour)})
	require.NoError(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca.CertPEM)
	for _, name := range []string{"a.example", "x.b.example", "192.0.2.7", "2001:db8::7"} {
		if _, err := serving.Certificate.Verify(x509.VerifyOptions{Roots: roots, DNSName: name, CurrentTime: start.Add(time.Minute)}); err != nil {
			t.Error(err)
		}
	}
	if !serving.Certificate.NotAfter.Equal(ca.Certificate.NotAfter) {
		t.Errorf("the certificate expires at %s, want the CA's expiry %s", serving.Certificate.NotAfter, ca.Certificate.NotAfter)
	}
	if _, err := tls.X509KeyPair(serving.CertPEM, serving.KeyPEM); err != nil {
		t.Error(err)
	}
}

func TestIssueServingErrors(t *testing.T) {
	t.Parallel()
	ca, err := NewCA(CertificateConfig{Name: "some-ca", NotBefore: start, NotAfter: start.Add(time.Hour)})
	require.NoError(t, err)
	for want, config := range map[string]CertificateConfig{
		`issuing a certificate for "": a common name is required`:  {},
		`issuing a certificate for "x": serial number: no entropy`: {Name: "x", Random: iotest.ErrReader(errors.New("no entropy"))},
	} {
		if _, err := ca.IssueServing(config); err == nil || err.Error() != want {
			t.Errorf("error: %v, want %s", err, want)
		}
		if _, err := NewCA(config); err == nil || err.Error() != want {
			t.Errorf("error: %v, want %s", err, want)
		}
	}
	if _, err := ca.IssueServing(CertificateConfig{Name: "x", Names: []string{"_"}}); err == nil {
		t.Error("issued a certificate for an invalid DNS name")
	}
}
