// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"encoding/pem"
	"strings"
	"testing"

	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newChain(t testing.TB) (leaf, root, key string) {
	t.Helper()
	chain, keyPEM, err := cert.GenerateSelfSignedCertKey("example.com", nil, nil)
	require.NoError(t, err)
	first, rest := pem.Decode(chain)
	return string(pem.EncodeToMemory(first)), string(rest), string(keyPEM)
}

func TestPEMLayouts(t *testing.T) {
	leaf, root, key := newChain(t)
	want, err := ParseKeyPair("cert", []byte(leaf+root), "key", []byte(key))
	require.NoError(t, err)
	all := leaf + root + key
	for name, content := range map[string]string{
		"BOM on every part": byteOrderMark + leaf + byteOrderMark + root + byteOrderMark + key,
		"UTF-16LE":          "\xff\xfe" + strings.Join(strings.Split(all, ""), "\x00") + "\x00",
		"UTF-16BE":          "\xfe\xff\x00" + strings.Join(strings.Split(all, ""), "\x00"),
		"CRLF and Ctrl-Z":   strings.ReplaceAll(all, "\n", "\r\n") + "\x1a",
		"CR":                strings.ReplaceAll(all, "\n", "\r"),
		"indented":          strings.ReplaceAll(all, "\n", " \n\t"),
		"one line":          strings.ReplaceAll(all, "\n", " "),
		"no newline":        strings.TrimSpace(leaf) + strings.TrimSpace(root) + key,
		"root first":        key + root + leaf,
		"explanatory text":  "Bag Attributes\n  name: caf\xe9\n" + leaf + "-----\n# Paste from -----BEGIN CERTIFICATE-----\n" + root + key,
		"trusted":           strings.ReplaceAll(all, "CERTIFICATE", "TRUSTED CERTIFICATE"),
		"wrong key label":   strings.ReplaceAll(all, "RSA PRIVATE", "PRIVATE"),
	} {
		got, err := ParseKeyPair("cert", []byte(content), "key", []byte(content))
		if err != nil || string(got.Cert) != leaf+root || string(got.Key) != string(want.Key) || len(got.Warnings) > 0 {
			t.Errorf("%s: error %v, warnings %q, chain:\n%s", name, err, got.Warnings, got.Cert)
		}
	}
}

func TestNoBlockIsSkippedSilently(t *testing.T) {
	leaf, root, _ := newChain(t)
	for cut := len("-----B"); cut < len(root)-1; cut++ {
		for _, content := range []string{root[:cut] + leaf, root[:cut] + "\n" + leaf, leaf + root[:cut]} {
			if _, _, err := Certificates([]byte(content)); err == nil || !strings.HasPrefix(err.Error(), "line ") {
				t.Fatalf("block cut at byte %d: got %v, want an error with a line number", cut, err)
			}
		}
	}
	lines := strings.SplitAfter(strings.TrimSpace(root), "\n")
	for i, line := range lines {
		if _, _, err := Certificates([]byte(leaf + strings.Replace(root, line, "", 1))); err == nil {
			t.Errorf("got no error after removing line %d of a PEM block", i+1)
		}
	}
	if _, _, err := Certificates([]byte(leaf + "> " + strings.Join(lines, "> "))); err == nil {
		t.Error("no error for a block that is quoted as in an email")
	}
	if _, _, err := Certificates([]byte(leaf + "# policy CA" + root)); err == nil {
		t.Error("no error for a block that follows a comment without a newline")
	}
	if _, warnings, err := Certificates([]byte(strings.ReplaceAll(root, "CERTIFICATE", "X509 CRL") + leaf)); err != nil || len(warnings) != 1 {
		t.Errorf("CRL: got warnings %q, error %v", warnings, err)
	}
}

func TestTrustBundleSkipsUnsupportedRoot(t *testing.T) {
	leaf, root, _ := newChain(t)
	legacy, _ := pem.Decode([]byte(root))
	const serialOffset = 15 // the serial number follows two SEQUENCE headers, the version, and an INTEGER header
	legacy.Bytes[serialOffset] = 0x80
	content := pem.EncodeToMemory(legacy)
	if _, _, err := TrustBundle(content); err == nil || !strings.Contains(err.Error(), "negative serial") {
		t.Errorf("no usable certificate: got %v, want the parse error", err)
	}
	content = append(content, leaf...)
	if got, warnings, err := TrustBundle(content); err != nil || len(warnings) != 1 || string(EncodeCertificates(got...)) != leaf {
		t.Errorf("got %d certificates, warnings %q, error %v; want the second one and a warning", len(got), warnings, err)
	}
	if _, _, err := Certificates(content); err == nil {
		t.Error("Certificates skipped the unsupported certificate, want an error")
	}
}

func TestCommentedOutCAStaysUntrusted(t *testing.T) {
	leaf, root, _ := newChain(t)
	for _, block := range []string{"#" + root, "# " + strings.ReplaceAll(root, "\n", "\n# ") + "\n"} {
		if got, _, err := Certificates([]byte(block + leaf)); err != nil || string(EncodeCertificates(got...)) != leaf {
			t.Errorf("got %d certificates and error %v, want only the leaf", len(got), err)
		}
	}
}

func FuzzParsers(f *testing.F) {
	leaf, _, key := newChain(f)
	for _, seed := range []string{leaf + key, "\xff\xfe", "---\n---\na: &x {b: [~], <<: *x}\n", "- a\u2028- ! b\n"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		if certificates, _, err := Certificates(content); (err == nil) != (len(certificates) > 0) {
			t.Errorf("got %d certificates and error %v", len(certificates), err)
		}
		if text, err := YAML(content); err != nil && text != nil {
			t.Errorf("got both %q and error %v", text, err)
		}
	})
}
