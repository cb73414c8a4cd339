// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto"
	"crypto/x509"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRequestedLifetime(t *testing.T) {
	t.Parallel()
	start := time.Now()
	root := &x509.Certificate{NotAfter: start.Add(100 * time.Hour)}
	for lifetime, want := range map[time.Duration]time.Duration{
		time.Hour + backdate: time.Hour, 8 * time.Hour: 8 * time.Hour, time.Minute: MinDuration, 100 * time.Hour: 0,
	} {
		chain := []*x509.Certificate{{NotBefore: start, NotAfter: start.Add(lifetime)}}
		if got := requestedLifetime(chain, []*x509.Certificate{root}); got != want {
			t.Errorf("requestedLifetime for a certificate valid for %s = %s, want %s", lifetime, got, want)
		}
	}
}

func TestUsagesOf(t *testing.T) {
	t.Parallel()
	got := usagesOf(&x509.Certificate{
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageDecipherOnly,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageNetscapeServerGatedCrypto},
	})
	if diff := cmp.Diff([]certificatesv1.KeyUsage{"digital signature", "decipher only", "client auth", "netscape sgc"}, got); diff != "" {
		t.Errorf("usages (-want +got):\n%s", diff)
	}
}

func TestRenewal(t *testing.T) {
	t.Parallel()
	withServer(t, "renews when a third of the lifetime remains", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		old := s.installed()
		time.Sleep(time.Until(dueAt(old, 10*time.Hour)) - time.Second)
		wantEqual(t, "issued a second early", s.succeeds(s.renewal()).Issued, false)
		time.Sleep(time.Second)
		wantEqual(t, "issued when due", s.succeeds(s.renewal()).Issued, true)
		renewed := s.installed()
		wantEqual(t, "lifetime", time.Until(renewed.NotAfter), 30*time.Hour)
		wantEqual(t, "names", renewed.DNSNames, old.DNSNames)
		wantEqual(t, "usages", usagesOf(renewed), usagesOf(old))
		wantEqual(t, "key", renewed.RawSubjectPublicKeyInfo, old.RawSubjectPublicKeyInfo)
	})
	for ahead, want := range map[time.Duration]bool{70 * 24 * time.Hour: true, time.Hour: true, time.Minute: false} {
		withServer(t, "handles a certificate that is valid in "+ahead.String(), func(t *testing.T, s *fakeServer) {
			s.tamper = func(c *x509.Certificate) {
				c.NotBefore = c.NotBefore.Add(ahead)
				c.NotAfter = c.NotAfter.Add(ahead)
			}
			s.succeeds(s.request())
			s.tamper = nil
			wantEqual(t, "issued", s.succeeds(s.renewal()).Issued, want)
			wantEqual(t, "issued again", s.succeeds(s.renewal()).Issued, false)
		})
	}
	withServer(t, "ignores a renew-before that exceeds the lifetime", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		renewal := s.renewal()
		for before, want := range map[time.Duration]time.Duration{time.Hour: 29 * time.Hour, 40 * time.Hour: 20 * time.Hour} {
			renewal.Before = before
			if got := time.Until(s.succeeds(renewal).RenewAfter); got > want || got < want-(30*time.Hour-want)/5 {
				t.Errorf("--renew-before=%s: got a renewal in %s, want %s less the jitter", before, got, want)
			}
		}
		s.wantMessage("--renew-before is not shorter than the lifetime")
	})
	withServer(t, "picks up a CA rotation and keeps the user's roots", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		require.NoError(t, os.WriteFile(s.files.Roots(), userfile.EncodeCertificates(s.ca.Root(), newCA(t, "corporate").Root()), 0o600))
		s.ca = newCA(t, "web-ca-2")
		s.publish(s.ca.Root())
		s.succeeds(s.renewal())
		require.NoError(t, s.installed().CheckSignatureFrom(s.ca.Root()))
		s.wantRoots("web-ca-2", "corporate")
	})
	withServer(t, "retries a failed reload", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		renewal, calls := s.renewal(), 0
		renewal.ReloadCommands = []string{"nginx"}
		renewal.Force, renewal.Reload = true, func(string) error { return errors.New("nginx is down") }
		s.fails(renewal, "the files are updated, but the reload command failed")
		renewal.Reload = func(string) error { calls++; return nil }
		s.succeeds(renewal)
		s.succeeds(renewal)
		wantEqual(t, "reloads and CSRs", []int{calls, s.created}, []int{1, 2})
	})
	withServer(t, "replaces a revoked certificate only with force and a fresh key", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		leaked := newCA(t, "unused").Signer
		require.NoError(t, s.files.CreateKey(t.Context(), s.files.NextKey(), leaked))
		s.revokeInstalled()
		renewal := s.renewal()
		for _, renewal.Force = range []bool{true, false} {
			renewal.Key.New = !renewal.Force
			s.fails(renewal, "renew once with --force --new-key")
			s.revoked = nil // the second attempt must find the revocation in the state file
		}
		renewal.Force = true
		wantEqual(t, "issued", s.succeeds(renewal).Issued, true)
		wantEqual(t, "uses the leaked next key", certfiles.SameKey(leaked.Public(), s.installed().PublicKey), false)
	})
	withServer(t, "does not install a renewal if the certificate was revoked during the wait", func(t *testing.T, s *fakeServer) {
		serial := s.succeeds(s.request()).SerialNumber
		s.tamper = func(*x509.Certificate) { s.revoked = []string{serial} }
		renewal := s.renewal()
		renewal.Force = true
		s.fails(renewal, "is not installed: revoke it too")
		wantEqual(t, "serial number", certs.Serial(s.installed().SerialNumber), serial)
	})
	withServer(t, "finds the signer without a state file", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		state := filepath.Join(filepath.Dir(string(s.files)), ".web.state")
		for _, source := range []string{"record", "trust bundle"} {
			require.NoError(t, os.Remove(state))
			wantEqual(t, "signer from the "+source, s.succeeds(s.renewal()).SignerName, DefaultSigner)
			s.records = nil
		}
		require.NoError(t, os.Remove(state))
		s.publish()
		s.fails(s.renewal(), "chains to no trust bundle: set --signer")
	})
	withServer(t, "checks the key and the request file", func(t *testing.T, s *fakeServer) {
		s.succeeds(s.request())
		key, err := certfiles.ReadKey(s.files.Key())
		require.NoError(t, err)
		require.NoError(t, os.Remove(s.files.Key()))
		renewal := s.renewal()
		s.fails(renewal, "web.key does not exist")
		renewal.Key.RequestFile = string(s.files) + ".csr"
		for want, key := range map[string]crypto.Signer{"has other names": key, "is not for the key in": s.ca.Signer} {
			request, err := signRequest(&x509.CertificateRequest{DNSNames: []string{"mail.test"}}, key)
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(renewal.Key.RequestFile, request.Raw, 0o600))
			s.fails(renewal, want)
		}
	})
}
