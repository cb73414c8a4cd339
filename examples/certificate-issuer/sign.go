// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
)

// refusalError is a permanent failure: the CSR violates the signing policy.
type refusalError string

// Error implements error.
func (e refusalError) Error() string { return string(e) }

// sign returns the PEM certificate for a CSR. It copies the subject and the subject alternative names, and ignores other
// requested extensions.
func (i *Issuer) sign(spec certificatesv1.CertificateSigningRequestSpec) ([]byte, error) {
	// The API server has validated that spec.request is a PEM-encoded CSR.
	block, _ := pem.Decode(spec.Request)
	request, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return nil, refusalError(err.Error())
	}
	if err := request.CheckSignature(); err != nil {
		return nil, refusalError("invalid CSR signature: " + err.Error())
	}
	now := time.Now()
	template := &x509.Certificate{
		RawSubject:            request.RawSubject,
		DNSNames:              request.DNSNames,
		IPAddresses:           request.IPAddresses,
		URIs:                  request.URIs,
		EmailAddresses:        request.EmailAddresses,
		NotBefore:             now.Add(-5 * time.Minute), // allow for clock skew
		NotAfter:              now.Add(i.lifetime(spec)),
		BasicConstraintsValid: true, // marks the certificate as not a CA, because IsCA is false
	}
	if i.CA.Leaf.NotAfter.Before(template.NotAfter) {
		template.NotAfter = i.CA.Leaf.NotAfter
	}
	for _, usage := range spec.Usages {
		switch usage {
		case certificatesv1.UsageDigitalSignature:
			template.KeyUsage |= x509.KeyUsageDigitalSignature
		case certificatesv1.UsageKeyEncipherment:
			template.KeyUsage |= x509.KeyUsageKeyEncipherment
		case certificatesv1.UsageClientAuth:
			template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageClientAuth)
		case certificatesv1.UsageServerAuth:
			template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
		default:
			return nil, refusalError(fmt.Sprintf("%s does not allow usage %q", i.SignerName, usage))
		}
	}
	// Require an extended key usage, because a certificate without one is valid for every purpose.
	if len(template.ExtKeyUsage) == 0 {
		return nil, refusalError(i.SignerName + ` requires the usage "client auth" or "server auth"`)
	}
	// CreateCertificate generates a random serial number.
	certificate, err := x509.CreateCertificate(rand.Reader, template, i.CA.Leaf, request.PublicKey, i.CA.PrivateKey)
	if err != nil {
		return nil, fmt.Errorf("signing: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), nil
}

// lifetime returns the shorter of the configured and the requested lifetime.
func (i *Issuer) lifetime(spec certificatesv1.CertificateSigningRequestSpec) time.Duration {
	if spec.ExpirationSeconds == nil {
		return i.Lifetime
	}
	return min(i.Lifetime, time.Duration(*spec.ExpirationSeconds)*time.Second)
}
