// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"bytes"
	"crypto"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// ErrKeyMismatch means that none of the certificates matches the private key.
var ErrKeyMismatch = errors.New("private key does not match any certificate")

// Certificates returns the certificates of a PEM file in file order. It fails if there are none. The file may also hold the
// private key. Any other PEM block, such as a CRL, produces a warning.
func Certificates(content []byte) ([]*x509.Certificate, Warnings, error) {
	return parseCertificates(content, x509.ParseCertificate, false)
}

// StoredCertificates is like Certificates, but for the chain of a revocation, which an earlier release may have accepted.
func StoredCertificates(content []byte) ([]*x509.Certificate, Warnings, error) {
	return parseCertificates(content, certs.ParseStored, false)
}

// TrustBundle is like Certificates, but for a file of independent root CAs. If Go rejects a well-formed root, TrustBundle skips
// it with a warning and returns the others. For example, old system bundles contain roots with a negative serial number.
func TrustBundle(content []byte) ([]*x509.Certificate, Warnings, error) {
	certificates, warnings, err := parseCertificates(content, x509.ParseCertificate, true)
	if err != nil {
		return Certificates(content) // parse strictly to get an error that names the first invalid certificate
	}
	return certificates, warnings, nil
}

type parseFunc func(der []byte) (*x509.Certificate, error)

func parseCertificates(content []byte, parse parseFunc, skipUnsupported bool) ([]*x509.Certificate, Warnings, error) {
	blocks, err := decodePEM(content)
	if err != nil {
		return nil, nil, err
	}
	var certificates []*x509.Certificate
	var warnings Warnings
	for _, b := range blocks {
		switch {
		case b.isCertificate():
			certificate, err := b.certificate(parse)
			if err != nil && skipUnsupported && b.isIntact() {
				warnings.Addf(b.line, "certificate is not trusted: %v", err)
				continue
			}
			if err != nil {
				return nil, nil, fmt.Errorf("line %d: invalid certificate: %w", b.line, err)
			}
			certificates = append(certificates, certificate)
		case b.label == "PKCS7", b.label == "CMS":
			return nil, nil, fmt.Errorf("line %d: PKCS #7 bundles are not supported; convert it with openssl pkcs7 -print_certs", b.line)
		case !b.isKey() && b.label != ecParameters:
			warnings.Addf(b.line, "unused PEM block %q: not a certificate", b.label)
		}
	}
	if len(certificates) == 0 {
		return nil, nil, notFound("certificate", blocks)
	}
	return certificates, warnings, nil
}

func notFound(want string, blocks []block) error {
	if len(blocks) == 0 {
		return fmt.Errorf("no PEM %s found", want)
	}
	return fmt.Errorf("no PEM %s found: the block on line %d is %q", want, blocks[0].line, blocks[0].label)
}

func (b block) isCertificate() bool { return strings.HasSuffix(b.label, "CERTIFICATE") }

func (b block) isIntact() bool {
	var value asn1.RawValue
	_, err := asn1.Unmarshal(b.der, &value)
	return err == nil && value.Tag == asn1.TagSequence
}

func (b block) certificate(parse parseFunc) (*x509.Certificate, error) {
	if b.label != "TRUSTED CERTIFICATE" {
		return parse(b.der)
	}
	// In a TRUSTED CERTIFICATE block, OpenSSL appends trust settings to the certificate, so parse the two parts separately.
	var certificate asn1.RawValue
	rest, err := asn1.Unmarshal(b.der, &certificate)
	if err != nil {
		return nil, err
	}
	var settings struct {
		Trust  []asn1.ObjectIdentifier `asn1:"optional"`
		Reject []asn1.ObjectIdentifier `asn1:"optional,tag:0"`
	}
	if len(rest) > 0 {
		if _, err := asn1.Unmarshal(rest, &settings); err != nil || len(settings.Trust)+len(settings.Reject) > 0 {
			return nil, errors.New("its OpenSSL trust settings cannot be enforced; remove them with openssl x509 -in FILE")
		}
	}
	return parse(certificate.FullBytes)
}

// EncodeCertificates returns certificates as canonical PEM.
func EncodeCertificates(certificates ...*x509.Certificate) []byte {
	var out []byte
	for _, certificate := range certificates {
		out = append(out, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})...)
	}
	return out
}

// OrderChain builds the certificate chain for a private key. The chain starts with the first certificate that matches the key and
// continues through its issuers to the root. The second result holds the remaining certificates. Duplicates are dropped. The only
// possible error is ErrKeyMismatch.
func OrderChain(certificates []*x509.Certificate, key crypto.Signer) (chain, others []*x509.Certificate, err error) {
	for _, certificate := range certificates {
		if !slices.ContainsFunc(others, certificate.Equal) {
			others = append(others, certificate)
		}
	}
	next := slices.IndexFunc(others, func(c *x509.Certificate) bool { return matches(key, c.PublicKey) })
	if next < 0 {
		return nil, nil, ErrKeyMismatch
	}
	for next >= 0 {
		last := others[next]
		chain, others = append(chain, last), slices.Delete(others, next, next+1)
		if issued(last, last) {
			break
		}
		next = slices.IndexFunc(others, func(c *x509.Certificate) bool { return issued(c, last) })
	}
	return chain, others, nil
}

// Lowest returns the first certificate that has issued none of the others. The list must not be empty.
func Lowest(certificates []*x509.Certificate) *x509.Certificate {
	return certificates[max(0, slices.IndexFunc(certificates, func(parent *x509.Certificate) bool {
		return !slices.ContainsFunc(certificates, func(child *x509.Certificate) bool {
			return !child.Equal(parent) && issued(parent, child)
		})
	}))]
}

// IsSelfSigned reports whether a certificate is a root.
func IsSelfSigned(certificate *x509.Certificate) bool { return issued(certificate, certificate) }

func issued(parent, child *x509.Certificate) bool {
	return bytes.Equal(parent.RawSubject, child.RawIssuer) &&
		parent.CheckSignature(child.SignatureAlgorithm, child.RawTBSCertificate, child.Signature) == nil
}

// ReadBundle returns the certificates of a file as canonical PEM, without any private key that the file holds.
func ReadBundle(path string) ([]byte, Warnings, error) {
	content, err := ReadCredential(path)
	if err != nil {
		return nil, nil, err
	}
	certificates, warnings, err := TrustBundle(content)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	return EncodeCertificates(certificates...), warnings, nil
}

// ReadCertificatesPEM is like ReadBundle, but discards the warnings. Use it if other code already logs them for the same file.
func ReadCertificatesPEM(path string) ([]byte, error) {
	bundle, _, err := ReadBundle(path)
	return bundle, err
}
