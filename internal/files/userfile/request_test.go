// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestCertificateRequest(t *testing.T) {
	t.Parallel()
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{"a.test"}}, ed25519.NewKeyFromSeed(make([]byte, 32)))
	require.NoError(t, err)
	armor := func(label string) string { return string(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der})) }
	plain, certreq := armor("CERTIFICATE REQUEST"), strings.ReplaceAll(armor("NEW CERTIFICATE REQUEST"), "\n", "\r\n")
	wide := "\xff\xfe" + strings.Join(strings.Split(certreq, ""), "\x00") + "\x00"
	for name, test := range map[string]struct{ content, wantErr string }{
		"PEM":           {content: plain},
		"DER":           {content: string(der)},
		"base64":        {content: base64.StdEncoding.EncodeToString(der) + "\n"},
		"certreq":       {content: certreq},
		"BOM":           {content: byteOrderMark + certreq},
		"UTF-16":        {content: wide},
		"after a key":   {content: armor("PRIVATE KEY") + plain},
		"base64 of PEM": {content: base64.StdEncoding.EncodeToString([]byte(plain)) + "\n", wantErr: `decode it with "base64 -d"`},
		"empty":         {wantErr: "no PEM certificate request found"},
		"a certificate": {content: armor("CERTIFICATE"), wantErr: `the block on line 1 is "CERTIFICATE"`},
		"two":           {content: plain + plain, wantErr: "found a second certificate request"},
		"truncated":     {content: plain[:100], wantErr: "line 1: PEM block is truncated"},
		"edited":        {content: strings.Replace(string(der), "a.test", "b.test", 1), wantErr: "invalid signature"},
	} {
		request, err := CertificateRequest([]byte(test.content))
		switch {
		case test.wantErr == "" && (err != nil || !bytes.Equal(request.Raw, der)):
			t.Errorf("%s: did not get the request: %v", name, err)
		case test.wantErr != "" && (err == nil || !strings.Contains(err.Error(), test.wantErr)):
			t.Errorf("%s: error is %v, want %q", name, err, test.wantErr)
		}
	}
}
