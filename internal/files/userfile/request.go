// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// CertificateRequest parses a PEM or DER file that holds exactly one PKCS #10 request, and verifies the request's signature. It
// also accepts the PEM label NEW CERTIFICATE REQUEST, which keytool and certreq write. The file may also hold the private key.
func CertificateRequest(content []byte) (*x509.CertificateRequest, error) {
	der, ok := decodeBareDER(content)
	if !ok {
		blocks, err := decodePEM(content)
		if err != nil {
			return nil, err
		}
		requests := slices.DeleteFunc(slices.Clone(blocks), func(b block) bool { return !strings.HasSuffix(b.label, "CERTIFICATE REQUEST") })
		if len(requests) == 0 {
			return nil, notFound("certificate request", blocks)
		}
		if len(requests) > 1 {
			return nil, fmt.Errorf("line %d: found a second certificate request; put each one in its own file", requests[1].line)
		}
		der = requests[0].der
	}
	request, err := x509.ParseCertificateRequest(der)
	if err != nil {
		return nil, fmt.Errorf("not a PKCS #10 certificate request: %w", err)
	}
	if err := certs.CheckCSRKey(request); err != nil {
		return nil, err
	}
	if err := certs.CheckCSRSignature(request); err != nil {
		return nil, fmt.Errorf("the certificate request has an invalid signature: %w", err)
	}
	return request, nil
}

// CertificatesOrDER is like Certificates, but also accepts a file that holds a single DER-encoded certificate.
func CertificatesOrDER(content []byte) ([]*x509.Certificate, Warnings, error) {
	der, ok := decodeBareDER(content)
	if !ok {
		return Certificates(content)
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, nil, fmt.Errorf("not a DER certificate; convert PKCS #7 or PKCS #12 with openssl pkcs7 or openssl pkcs12: %w", err)
	}
	return []*x509.Certificate{certificate}, nil, nil
}

// decodeBareDER returns the DER data of a file that has no PEM markers. The file may be binary or plain base64.
func decodeBareDER(content []byte) ([]byte, bool) {
	if isDER(content) {
		return content, true
	}
	text, err := Text(content)
	if err != nil {
		return nil, false
	}
	der, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), ""))
	return der, err == nil && isDER(der)
}
