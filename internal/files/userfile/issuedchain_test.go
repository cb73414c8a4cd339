// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"bytes"
	"encoding/base64"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestIssuedCertificates(t *testing.T) {
	root := offlineroot.New(t, "Root")
	all := filepath.Join(t.TempDir(), "all.pem")
	content := root.Intermediate("Issuing", 1)
	require.NoError(t, os.WriteFile(all, content, 0o600))
	chain, _, err := Certificates(content)
	require.NoError(t, err)
	bundle := func(form string) []byte {
		return offlineroot.OpenSSL(t, nil, "crl2pkcs7", "-nocrl", "-certfile", all, "-outform", form)
	}
	for name, content := range map[string][]byte{
		"PEM":              content,
		"PEM with a tab":   bytes.ReplaceAll(content, []byte("-----\n-----"), []byte("-----\t-----")),
		"DER":              slices.Concat(chain[1].Raw, chain[0].Raw),
		"PKCS #7":          bundle("PEM"),
		"binary PKCS #7":   bundle("DER"),
		"bare base64":      []byte(base64.StdEncoding.EncodeToString(bundle("DER")) + "\r\n"),
		"mislabeled, CRLF": []byte(strings.NewReplacer("PKCS7-", "CERTIFICATE-", "\n", "\r\n").Replace(string(bundle("PEM")))),
		"long label":       bytes.ReplaceAll(bundle("PEM"), []byte("PKCS7-"), []byte("PKCS #7 SIGNED DATA-")),
		"BER": offlineroot.OpenSSL(t, []byte("x"), "cms", "-sign", "-stream", "-nodetach", "-outform", "DER",
			"-signer", all, "-certfile", root.File),
	} {
		certificates, err := IssuedCertificates(content)
		var names []string
		for _, certificate := range certificates {
			names = append(names, certificate.Subject.CommonName)
		}
		if diff := cmp.Diff([]string{"Issuing", "Root"}, slices.Sorted(slices.Values(names))); diff != "" {
			t.Errorf("%s: %v\n%s", name, err, diff)
		} else if got := Lowest(certificates).Subject.CommonName; got != "Issuing" {
			t.Errorf("%s: the lowest certificate is %s", name, got)
		}
	}
	for want, content := range map[string][]byte{
		"no PEM certificate found":   nil,
		"without a valid -----BEGIN": slices.Concat([]byte("Key  Value\nca_chain  ["), EncodeCertificates(chain...)),
		"neither a certificate":      chain[0].Raw[:200],
		"at most 64 KiB":             bytes.Repeat([]byte{0x30, 0x80}, 40<<10),
		"bundle has no certificate":  offlineroot.OpenSSL(t, nil, "crl2pkcs7", "-nocrl"),
		`on line 1 is "PRIVATE KEY"`: offlineroot.OpenSSL(t, nil, "pkey", "-in", all),
	} {
		if _, err := IssuedCertificates(content); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	// No prefix of a bundle may cause a panic, or pass for a whole one.
	der := bundle("DER")
	for n := range len(der) {
		if _, err := IssuedCertificates(der[:n]); err == nil {
			t.Errorf("accepted the first %d of %d bytes", n, len(der))
		}
	}
}
