// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"crypto/x509"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

func TestCRLBaseURLNeedsACAThatSignsCRLs(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	ca := makeCA(t, nil, "ECDSA P-256", func(c *x509.Certificate) { c.KeyUsage = x509.KeyUsageCertSign })
	write(t, dir, "ca.crt", ca.CertPEM)
	write(t, dir, "ca.key", ca.KeyPEM)
	config := signers.Default()
	config.Authorities = []signers.Authority{{Name: "web", CertificateFile: filepath.Join(dir, "ca.crt"), KeyFile: filepath.Join(dir, "ca.key")}}
	config.Signers = []signers.Signer{{SignerName: "example.com/web", Authority: "web", CRLBaseURL: "http://pki.example.com"}}
	if _, err := signing.New(t.Context(), config, signing.Options{}); err == nil || !strings.Contains(err.Error(), "lacks the cRLSign key usage") {
		t.Errorf("got %v, want an error about cRLSign", err)
	}
}
