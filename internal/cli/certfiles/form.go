// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"bytes"
	"crypto"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// When a file is replaced, its encoding is preserved. The program that reads the file might support only that encoding.

// isDER reports whether a file holds one certificate without PEM markers: binary, or plain base64.
func isDER(content []byte) bool {
	_, _, err := userfile.CertificatesOrDER(content)
	_, _, pemErr := userfile.Certificates(content)
	return err == nil && pemErr != nil
}

// HoldsChain reports whether the certificate file can hold intermediate CAs. A DER file cannot, so WriteCertificate omits them.
func (s Set) HoldsChain() bool {
	content, _ := userfile.ReadCredential(s.Certificate())
	return !isDER(content)
}

// encodeLike encodes certificates in the format of the file at path. DER holds only the first certificate.
func encodeLike(path string, certificates []*x509.Certificate) []byte {
	old, _ := userfile.ReadCredential(path)
	if !isDER(old) {
		return append(userfile.EncodeCertificates(certificates...), otherBlocks(old)...)
	}
	if _, err := x509.ParseCertificate(old); err == nil {
		return certificates[0].Raw
	}
	return append(base64.StdEncoding.AppendEncode(nil, certificates[0].Raw), '\n')
}

// checkRootsFit fails if several roots must be written to a DER file, which can hold only one certificate.
func (s Set) checkRootsFit(count int) error {
	if old, _ := userfile.ReadCredential(s.Roots()); count > 1 && isDER(old) {
		return fmt.Errorf("%s is in DER form, which cannot hold %d roots: remove it to have it written as PEM", s.Roots(), count)
	}
	return nil
}

// parseDERKey parses a DER-encoded private key. It returns nil if der is invalid or encrypted.
func parseDERKey(der []byte) crypto.Signer {
	key, _, _ := userfile.PrivateKey(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
	return key
}

// encodeKeyLike encodes a key in the format of the file at path: PEM or DER, and PKCS #8 or PKCS #1/SEC 1.
func encodeKeyLike(path string, key crypto.Signer) ([]byte, error) {
	old, _ := userfile.ReadCredential(path)
	binary := parseDERKey(old) != nil
	_, pkcs8Err := x509.ParsePKCS8PrivateKey(old)
	traditional := (binary && pkcs8Err != nil) || bytes.Contains(old, []byte("BEGIN RSA PRIVATE KEY")) || bytes.Contains(old, []byte("BEGIN EC PRIVATE KEY"))

	format := certs.PKCS8
	if traditional {
		format = certs.Traditional
	}
	block, err := certs.MarshalKey(key, format)
	if binary {
		return block.Bytes, err
	}
	return append(pem.EncodeToMemory(&block), otherBlocks(old)...), err
}

// otherBlocks returns the PEM blocks that are neither certificates nor part of a key, such as DH parameters.
func otherBlocks(content []byte) (kept []byte) {
	text, _ := userfile.Text(content)
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if kind := block.Type; !strings.HasSuffix(kind, "CERTIFICATE") && !strings.HasSuffix(kind, " KEY") &&
			kind != "EC PARAMETERS" {
			kept = append(kept, pem.EncodeToMemory(block)...)
		}
	}
	return kept
}

// warnAboutAdded warns about each certificate that is lost when chain replaces those stored in a file, other than the
// previous certificate and its intermediate CAs.
func warnAboutAdded(path string, stored, chain []*x509.Certificate, warn Warn) {
	for i, c := range stored {
		isIntermediate := !bytes.Equal(c.RawSubject, c.RawIssuer) &&
			slices.ContainsFunc(stored, func(child *x509.Certificate) bool { return child.CheckSignatureFrom(c) == nil })
		if i > 0 && !isIntermediate && !slices.ContainsFunc(chain, c.Equal) {
			warn("removing %s from %s, which holds only the certificate's chain: keep it in another file", c.Subject, path)
		}
	}
}
