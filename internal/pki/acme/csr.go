// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/certs/x509name"
)

// normalizeRequest applies RFC 8555, section 7.4, to a DER CSR: a common name counts as one of the names. The result has it
// as a SAN too, and has no other subject attribute, which nobody has approved. Its signature matches only if nothing has changed.
func normalizeRequest(der []byte) ([]byte, error) {
	csr, err := x509.ParseCertificateRequest(der)
	if err != nil {
		return nil, err
	}
	subject, err := x509name.ParseDN(csr.RawSubject)
	if err != nil {
		return nil, err
	}
	sans, _, err := x509name.ParseSANs(csr.Extensions)
	if err != nil {
		return nil, err
	}
	subject, dropped := subject.Filter(func(a x509name.Attribute) bool { return a.Type == x509name.CommonName })
	name := csr.Subject.CommonName
	if name != "" && !slices.ContainsFunc(sans, func(san x509name.SAN) bool { return strings.EqualFold(san.String(), name) }) {
		san, err := x509name.ParseSANText(strings.ToUpper(identifierOf(name).Type) + ":" + name)
		if err != nil {
			return nil, fmt.Errorf("the common name must be a name of the order: %w", err)
		}
		sans = append(sans, san)
	} else if len(dropped) == 0 {
		return der, nil
	}

	var template x509.CertificateRequest
	if template.RawSubject, err = subject.Marshal(); err != nil {
		return nil, err
	}
	extension, err := x509name.SANExtension(sans, false)
	if err != nil {
		return nil, err
	}
	others := slices.DeleteFunc(csr.Extensions, func(e pkix.Extension) bool { return e.Id.Equal(extension.Id) })
	template.ExtraExtensions = slices.Concat(others, []pkix.Extension{extension})
	return encodeUnsigned(&template, csr.RawSubjectPublicKeyInfo)
}

// encodeUnsigned returns a CSR for a public key. crypto/x509 encodes only signed ones, so it replaces the key in one of those.
func encodeUnsigned(template *x509.CertificateRequest, publicKey []byte) ([]byte, error) {
	standIn, err := certs.GenerateKey()
	if err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, template, standIn)
	if err != nil {
		return nil, err
	}
	var request struct {
		Info                 struct{ Version, Subject, PublicKey, Attributes asn1.RawValue }
		Algorithm, Signature asn1.RawValue
	}
	if _, err := asn1.Unmarshal(der, &request); err != nil {
		return nil, err
	}
	request.Info.PublicKey = asn1.RawValue{FullBytes: publicKey}
	return asn1.Marshal(request)
}
