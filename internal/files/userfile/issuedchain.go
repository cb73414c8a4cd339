// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/smallstep/pkcs7"
)

// maxIssuedBytes bounds the work of the BER parser.
const maxIssuedBytes = 64 << 10

// IssuedCertificates returns the certificates in what a CA sends back for a CSR: certificates or PKCS #7 bundles, in
// PEM, DER or bare base64, also inside a JSON reply. It goes by the content, because some CAs label a bundle as a certificate.
func IssuedCertificates(content []byte) (certificates []*x509.Certificate, _ error) {
	if len(content) > maxIssuedBytes {
		return nil, fmt.Errorf("a certificate chain can have at most %d KiB", maxIssuedBytes>>10)
	}
	// DER starts with a SEQUENCE whose length needs more than one byte. That is not valid text.
	if len(content) > 1 && content[0] == 0x30 && content[1] >= 0x80 {
		return parseBinaryCertificates(content)
	}
	text, err := Text(content)
	if err != nil {
		return nil, err
	}
	if der, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), "")); err == nil && len(der) > 0 {
		return parseBinaryCertificates(der)
	}
	if trimmed := strings.TrimSpace(text); strings.HasPrefix(trimmed, "{") || json.Valid([]byte(trimmed)) {
		return certificatesInJSON(trimmed)
	}
	blocks, err := decodePEM(content)
	if err != nil {
		return nil, err
	}
	for _, b := range blocks {
		if !b.isCertificate() && !strings.HasPrefix(b.label, "PKCS") && b.label != "CMS" {
			continue
		}
		if certificate, err := b.certificate(x509.ParseCertificate); err == nil {
			certificates = append(certificates, certificate)
			continue
		}
		found, err := parseBinaryCertificates(b.der)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", b.line, err)
		}
		certificates = append(certificates, found...)
	}
	if len(certificates) == 0 {
		return nil, notFound("certificate", blocks)
	}
	return certificates, nil
}

func parseBinaryCertificates(der []byte) ([]*x509.Certificate, error) {
	certificates, err := x509.ParseCertificates(der)
	if err == nil {
		return certificates, nil
	}
	bundle, bundleErr := pkcs7.Parse(der)
	switch {
	case bundleErr != nil:
		return nil, fmt.Errorf("neither a certificate (%w) nor a PKCS #7 bundle (%.100s)", err, bundleErr.Error())
	case len(bundle.Certificates) == 0:
		return nil, errors.New("the PKCS #7 bundle has no certificate")
	}
	return bundle.Certificates, nil
}

// certificatesInJSON reads every string that holds certificates, whatever its field.
func certificatesInJSON(text string) (certificates []*x509.Certificate, _ error) {
	if err := json.Unmarshal([]byte(text), new(json.RawMessage)); err != nil {
		return nil, fmt.Errorf("invalid JSON: %w", err)
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	for token, err := decoder.Token(); err == nil; token, err = decoder.Token() {
		value, _ := token.(string)
		found, err := IssuedCertificates([]byte(value))
		if err != nil && strings.Contains(value, "BEGIN CERTIFICATE-") {
			return nil, fmt.Errorf("in a JSON string: %w", err)
		}
		certificates = append(certificates, found...)
	}
	if len(certificates) == 0 {
		return nil, errors.New("no string in this JSON holds a certificate")
	}
	return certificates, nil
}
