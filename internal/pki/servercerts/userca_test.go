// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestUserProvidedCA(t *testing.T) {
	t.Parallel()
	newCA := func(name string, parent *KeyPair) KeyPair {
		template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(time.Hour), IsCA: true}
		certify := selfSigner(certs.DefaultRoot(name, time.Now(), -1))
		if parent != nil {
			certify = parent.certifier(template, nil)
		}
		ca, err := generateKeyPair(name, certify)
		require.NoError(t, err)
		return ca
	}
	root := newCA("root", nil)
	ca := newCA("intermediate", &root)
	cert, key := string(ca.CertPEM), string(ca.KeyPEM)
	for name, test := range map[string]struct {
		cert, key, err string
		issuers        int
	}{
		"BOM":             {cert: "\ufeff" + cert, key: "\ufeff" + key},
		"combined file":   {cert: key + cert, key: cert + key},
		"root first":      {cert: string(root.CertPEM) + cert, key: key, issuers: 1},
		"no newline":      {cert: strings.TrimSpace(cert) + string(root.CertPEM), key: key, issuers: 1},
		"truncated block": {cert: string(root.CertPEM[:200]) + "\n" + cert, key: key, err: "line 1: PEM block is truncated"},
		"unrelated CA":    {cert: cert + string(newCA("other", nil).CertPEM), key: key, err: `"CN=other" is not part of the chain`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for file, content := range map[string]string{"ca.crt": test.cert, "ca.key": test.key} {
				if err := os.WriteFile(filepath.Join(dir, file), []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			bundle, err := Ensure(t.Context(), Config{Dir: dir})
			if err != nil || test.err != "" {
				if err == nil || test.err == "" || !strings.Contains(err.Error(), test.err) {
					t.Errorf("error is %v, want %q", err, test.err)
				}
				return
			}
			// CertPEM must hold only the CA certificate, because it is embedded in kubeconfigs.
			if !bytes.Equal(bundle.CA.CertPEM, ca.CertPEM) {
				t.Errorf("CertPEM is %q, want only the CA certificate", bundle.CA.CertPEM)
			}
			if got := len(bundle.CA.Issuers); got != test.issuers {
				t.Errorf("got %d issuers, want %d", got, test.issuers)
			}
		})
	}
}
