// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	testclock "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestEnsureAuthority(t *testing.T) {
	t.Parallel()
	clock := testclock.NewFakePassiveClock(start)
	config := AuthorityConfig{Dir: filepath.Join(t.TempDir(), "a", "b"), Name: "b-ca", Clock: clock, GenerateKey: func() (crypto.Signer, error) {
		_, key, err := ed25519.GenerateKey(rand.Reader)
		return key, err
	}}

	// Concurrent callers get the same CA.
	all := make([]KeyPair, 4)
	var group sync.WaitGroup
	for i := range all {
		group.Go(func() {
			var err error
			if all[i], err = EnsureAuthority(t.Context(), config); err != nil {
				t.Error(err)
			}
		})
	}
	group.Wait()
	if t.Failed() {
		return
	}
	ca := all[0]
	for _, other := range all {
		if string(other.KeyPEM) != string(ca.KeyPEM) || string(other.CertPEM) != string(ca.CertPEM) {
			t.Error("concurrent callers got different CAs")
		}
	}
	if c := ca.Certificate; c.Subject.String() != "CN=b-ca" || !c.IsCA || c.MaxPathLen != 1 || !c.NotAfter.Equal(start.Add(10*365*24*time.Hour)) || len(c.SubjectKeyId) != 20 {
		t.Errorf("the CA is %s, CA:%t, path length %d, until %s, key %x", c.Subject, c.IsCA, c.MaxPathLen, c.NotAfter, c.SubjectKeyId)
	}

	// An expired CA is returned unchanged; the caller must check the expiry.
	clock.SetTime(ca.Certificate.NotAfter)
	if again, err := EnsureAuthority(t.Context(), config); err != nil || !again.Certificate.Equal(ca.Certificate) {
		t.Errorf("loading an expired CA returned %v and error %v, want the same certificate", again.Certificate, err)
	}
	// If ca.crt is removed, the same key gets a new certificate.
	require.NoError(t, os.Remove(filepath.Join(config.Dir, "ca.crt")))
	if again, err := EnsureAuthority(t.Context(), config); err != nil || string(again.KeyPEM) != string(ca.KeyPEM) || !again.Certificate.NotAfter.After(ca.Certificate.NotAfter) {
		t.Errorf("renewal returned %v and error %v, want the same key and a later expiration", again.Certificate, err)
	}
}

func TestEnsureAuthorityErrors(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change func(t *testing.T, config *AuthorityConfig)
		want   string // the expected error; DIR stands for the test's directory
	}{
		"no name":      {func(_ *testing.T, config *AuthorityConfig) { config.Name = "" }, "a CA needs a directory and a name"},
		"no directory": {func(_ *testing.T, config *AuthorityConfig) { config.Dir = "" }, "a CA needs a directory and a name"},
		"key generation fails": {func(_ *testing.T, config *AuthorityConfig) {
			config.GenerateKey = func() (crypto.Signer, error) { return nil, errors.New("no entropy") }
		}, "creating DIR/ca.crt: no entropy"},
		"not a CA certificate": {func(t *testing.T, config *AuthorityConfig) {
			ca, err := NewCA(CertificateConfig{Name: "x", NotBefore: start, NotAfter: start.Add(time.Hour)})
			require.NoError(t, err)
			leaf, err := ca.IssueServing(CertificateConfig{Name: "x", NotBefore: start, NotAfter: start.Add(time.Hour)})
			require.NoError(t, err)
			require.NoError(t, errors.Join(os.WriteFile(filepath.Join(config.Dir, "ca.crt"), leaf.CertPEM, 0o600), os.WriteFile(filepath.Join(config.Dir, "ca.key"), leaf.KeyPEM, 0o600)))
		}, "DIR/ca.crt is not a CA certificate: restore the file, or "},
		"a certificate without its key": {func(t *testing.T, config *AuthorityConfig) {
			require.NoError(t, os.WriteFile(filepath.Join(config.Dir, "ca.crt"), []byte("x"), 0o600))
		}, "DIR/ca.crt is invalid: "},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config := AuthorityConfig{Dir: t.TempDir(), Name: "x"}
			dir := config.Dir
			tt.change(t, &config)
			_, err := EnsureAuthority(t.Context(), config)
			if want := strings.ReplaceAll(tt.want, "DIR", dir); err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("error: %v, want: %s", err, want)
			}
		})
	}
}
