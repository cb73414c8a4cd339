// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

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
	ca, err := NewCA(Terms{Name: "some-ca", NotBefore: start, NotAfter: start.Add(time.Hour)})
	require.NoError(t, err)
	serving, err := ca.IssueServing(Terms{Name: "server", Names: []string{"a.example", "*.b.example", "192.0.2.7", "2001:db8::7"}, NotBefore: start, NotAfter: start.Add(2 * time.Hour)})
	require.NoError(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca.CertPEM)
	for _, name := range []string{"a.example", "x.b.example", "192.0.2.7", "2001:db8::7"} {
		if _, err := serving.Certificate.Verify(x509.VerifyOptions{Roots: roots, DNSName: name, CurrentTime: start.Add(time.Minute)}); err != nil {
			t.Error(err)
		}
	}
	if !serving.Certificate.NotAfter.Equal(ca.Certificate.NotAfter) {
		t.Errorf("it ends at %s, the CA at %s", serving.Certificate.NotAfter, ca.Certificate.NotAfter)
	}
	if _, err := tls.X509KeyPair(serving.CertPEM, serving.KeyPEM); err != nil {
		t.Error(err)
	}
}

func TestIssueServingErrors(t *testing.T) {
	t.Parallel()
	ca, err := NewCA(Terms{Name: "some-ca", NotBefore: start, NotAfter: start.Add(time.Hour)})
	require.NoError(t, err)
	for want, terms := range map[string]Terms{
		`issuing a certificate for "": a common name is required`: {},
		`issuing a certificate for "x": serial number: no luck`:   {Name: "x", Random: iotest.ErrReader(errors.New("no luck"))},
	} {
		if _, err := ca.IssueServing(terms); err == nil || err.Error() != want {
			t.Errorf("error: %v, want %s", err, want)
		}
		if _, err := NewCA(terms); err == nil || err.Error() != want {
			t.Errorf("error: %v, want %s", err, want)
		}
	}
	if _, err := ca.IssueServing(Terms{Name: "x", Names: []string{"_"}}); err == nil {
		t.Error("a certificate for a name that is none")
	}
}
