// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/idna"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
)

const maxCommonName = 64

// The OIDs of the certificate extensions in RFC 5280, section 4.2.
const (
	oidSubjectKeyID        = "2.5.29.14"
	oidKeyUsage            = "2.5.29.15"
	oidSubjectAltName      = "2.5.29.17"
	oidBasicConstraints    = "2.5.29.19"
	oidCRLDistribution     = "2.5.29.31"
	oidAuthorityKeyID      = "2.5.29.35"
	oidExtendedKeyUsage    = "2.5.29.37"
	oidAuthorityInfoAccess = "1.3.6.1.5.5.7.1.1"
)

// Names are the subject and the subject alternative names of a certificate, as a user typed them.
type Names struct {
	Subject                pkix.Name
	DNS, IPs, URIs, Emails []string
}

// IsEmpty reports whether no name is set.
func (n Names) IsEmpty() bool {
	return len(n.Subject.ToRDNSequence())+len(n.DNS)+len(n.IPs)+len(n.URIs)+len(n.Emails) == 0
}

// Template validates the names and returns a certificate request for them. The common name defaults to the first DNS name.
func (n Names) Template() (*x509.CertificateRequest, error) {
	template := &x509.CertificateRequest{Subject: n.Subject}
	var errs []error
	for _, text := range n.DNS {
		name, err := dnsName(strings.TrimSpace(text))
		errs = append(errs, err)
		if !slices.Contains(template.DNSNames, name) {
			template.DNSNames = append(template.DNSNames, name)
		}
	}
	for _, text := range n.IPs {
		ip := net.ParseIP(strings.Trim(text, " []"))
		if ip == nil {
			errs = append(errs, fmt.Errorf("--ip %q is not an IP address", text))
		}
		template.IPAddresses = append(template.IPAddresses, ip)
	}
	for _, text := range n.URIs {
		uri, err := url.Parse(text)
		if err == nil {
			err = x509name.SAN{Type: x509name.URI, Value: text}.Validate()
		}
		template.URIs, errs = append(template.URIs, uri), append(errs, err)
	}
	for _, text := range n.Emails {
		address := strings.TrimSpace(text)
		template.EmailAddresses, errs = append(template.EmailAddresses, address), append(errs, x509name.EmailSAN(address).Validate())
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	if n.Subject.CommonName == "" && len(template.DNSNames) > 0 && len(template.DNSNames[0]) <= maxCommonName {
		template.Subject.CommonName = template.DNSNames[0]
	}
	return template, validateSubject(template.Subject)
}

func dnsName(text string) (string, error) {
	if net.ParseIP(strings.Trim(text, "[].")) != nil {
		return "", fmt.Errorf("--dns %q is an IP address: use --ip", text)
	}
	name := strings.ToLower(strings.TrimSuffix(text, "."))
	if strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII }) {
		host := strings.TrimPrefix(name, "*.")
		ascii, err := idna.Lookup.ToASCII(host)
		if err != nil {
			return "", fmt.Errorf("--dns %q: %w", text, err)
		}
		name = strings.TrimSuffix(name, host) + ascii
	}
	return name, x509name.SAN{Type: x509name.DNS, Value: name}.Validate()
}

func validateSubject(subject pkix.Name) error {
	der, err := asn1.Marshal(subject.ToRDNSequence())
	if err != nil {
		return fmt.Errorf("subject: %w", err)
	}
	name, err := x509name.ParseDN(der)
	if err != nil {
		return err
	}
	return name.Validate()
}

// hasSameNames reports whether a request and a certificate have the same CN, organizations and SANs. It ignores names that a
// signer may remove, and SANs that a signer may copy from the subject.
func hasSameNames(request *x509.CertificateRequest, certificate *x509.Certificate) bool {
	names := func(subject pkix.Name, extensions []pkix.Extension) sets.Set[string] {
		all := sets.New("CN=" + subject.CommonName)
		for _, organization := range subject.Organization {
			all.Insert("O=" + organization)
		}
		sans, _, _ := x509name.ParseSANs(extensions) // crypto/x509 has parsed them already
		for _, san := range sans {
			inSubject := slices.ContainsFunc(request.Subject.Names, func(a pkix.AttributeTypeAndValue) bool { return a.Value == san.Value })
			if copied := inSubject && (san.Type == x509name.Email || san.Value == subject.CommonName); san.IsStandard() && !copied {
				all.Insert(san.String())
			}
		}
		return all.Delete("O=")
	}
	return names(request.Subject, request.Extensions).Equal(names(certificate.Subject, certificate.Extensions))
}

// templateOf returns a request for the names and extensions of a certificate. It omits the extensions that a CA always sets.
func templateOf(certificate *x509.Certificate, selfRenewal bool) *x509.CertificateRequest {
	template := &x509.CertificateRequest{RawSubject: certificate.RawSubject}
	for _, extension := range certificate.Extensions {
		switch extension.Id.String() {
		case oidSubjectKeyID, oidAuthorityKeyID:
		case oidCRLDistribution, oidAuthorityInfoAccess:
			// A self-renewal must keep these if they were requested. The server ignores them if they are the signer's.
			if selfRenewal {
				template.ExtraExtensions = append(template.ExtraExtensions, extension)
			}
		case oidKeyUsage, oidExtendedKeyUsage: // usages are requested in the CSR's spec.usages instead
		case oidBasicConstraints:
			if certificate.IsCA {
				template.ExtraExtensions = append(template.ExtraExtensions, extension)
			}
		default:
			template.ExtraExtensions = append(template.ExtraExtensions, extension)
		}
	}
	return template
}
