// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"slices"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// Extensions of RFC 5280, section 4.2.
const (
	oidDirectoryAttributes = "2.5.29.9"
	oidKeyUsage            = "2.5.29.15"
	oidIssuerAltName       = "2.5.29.18"
	oidBasicConstraints    = "2.5.29.19"
	oidNameConstraints     = "2.5.29.30"
	oidCRLDistribution     = "2.5.29.31"
	oidPolicies            = "2.5.29.32"
	oidPolicyMappings      = "2.5.29.33"
	oidAuthorityKeyID      = "2.5.29.35"
	oidPolicyConstraints   = "2.5.29.36"
	oidExtendedKeyUsage    = "2.5.29.37"
	oidFreshestCRL         = "2.5.29.46"
	oidInhibitAnyPolicy    = "2.5.29.54"
	oidAuthorityInfoAccess = "1.3.6.1.5.5.7.1.1"
	oidSubjectInfoAccess   = "1.3.6.1.5.5.7.1.11"
)

func findExtension(extensions []pkix.Extension, oid string) *pkix.Extension {
	if i := slices.IndexFunc(extensions, func(e pkix.Extension) bool { return e.Id.String() == oid }); i >= 0 {
		return &extensions[i]
	}
	return nil
}

// requestsCA reports whether a request asks for a CA certificate in its basic constraints, which crypto/x509 does not parse.
func requestsCA(request *x509.CertificateRequest) (bool, error) {
	extension := findExtension(request.Extensions, oidBasicConstraints)
	if extension == nil {
		return false, nil
	}
	var constraints struct {
		IsCA       bool `asn1:"optional"`
		MaxPathLen int  `asn1:"optional,default:-1"`
	}
	_, err := asn1.Unmarshal(extension.Value, &constraints)
	return constraints.IsCA, err
}

// checkBasicConstraints returns a *Refusal unless the request's basic constraints, its usages and the signer's configuration
// agree on whether the certificate is a CA.
func (s *Signer) checkBasicConstraints(request *x509.CertificateRequest, requested usages) error {
	switch isCA, err := requestsCA(request); {
	case err != nil:
		return refuse("extensions: malformed basic constraints: %v", err)
	case isCA && !s.config.CertificateAuthorities:
		return refuse("certificateAuthorities: the request has CA:TRUE, but this signer does not issue CA certificates")
	case isCA != requested.isCA():
		return refuse(`usages: "cert sign" and CA:TRUE must be requested together`)
	case !isCA && requested.key&x509.KeyUsageCRLSign != 0:
		return refuse(`usages: "crl sign" requires CA:TRUE`)
	}
	return nil
}

// copyExtensions returns the requested extensions that the signer allows. It returns a *Refusal if a disallowed one is critical.
func (s *Signer) copyExtensions(request *x509.CertificateRequest, isCA bool) ([]pkix.Extension, error) {
	var copied []pkix.Extension
	for _, extension := range request.Extensions {
		switch oid := extension.Id.String(); {
		case s.CopiesExtension(oid):
			if err := validateExtension(extension, isCA); err != nil {
				return nil, refuse("extensions: %s %v (RFC 5280)", oid, err)
			}
			copied = append(copied, extension)
		case extension.Critical && !signers.IsSetBySigner(oid):
			return nil, refuse("extensions: the request marks %s as critical, but this signer does not allow it", oid)
		}
	}
	return copied, nil
}

// validateExtension checks the placement, criticality and outer structure of standard extensions. It does not inspect others.
func validateExtension(extension pkix.Extension, isCA bool) error {
	oid := extension.Id.String()
	switch oid {
	case oidNameConstraints, oidPolicyConstraints, oidInhibitAnyPolicy:
		if !isCA || !extension.Critical {
			return errors.New("must be critical, and is valid only in a CA certificate")
		}
	case oidAuthorityInfoAccess, oidSubjectInfoAccess, oidFreshestCRL, oidDirectoryAttributes, oidIssuerAltName:
		if extension.Critical {
			return errors.New("must not be critical")
		}
	case oidCRLDistribution, oidPolicies, oidPolicyMappings:
	default:
		return nil
	}
	var items []asn1.RawValue
	if rest, err := asn1.Unmarshal(extension.Value, &items); oid != oidInhibitAnyPolicy && (err != nil || len(rest) > 0 || len(items) == 0) {
		return errors.New("must be a non-empty SEQUENCE")
	}
	return nil
}

// timestampingExtension returns an extended key usage extension that is marked critical, as RFC 3161, section 2.3, requires.
// crypto/x509 never marks this extension critical.
func timestampingExtension() (pkix.Extension, error) {
	value, err := asn1.Marshal([]asn1.ObjectIdentifier{{1, 3, 6, 1, 5, 5, 7, 3, 8}})
	return pkix.Extension{Id: asn1.ObjectIdentifier{2, 5, 29, 37}, Critical: true, Value: value}, err
}
