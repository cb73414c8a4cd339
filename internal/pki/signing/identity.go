// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"encoding/asn1"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

type namePolicy struct {
	// kubernetes is true if the policy follows kube-controller-manager, which rebuilds the subject from a pkix.Name.
	kubernetes bool

	extraAttributes, extraSANTypes sets.Set[string]
}

func newNamePolicy(config signers.Signer) *namePolicy {
	p := &namePolicy{kubernetes: signers.IsKubernetes(config.SignerName), extraAttributes: sets.New[string](), extraSANTypes: sets.New[string]()}
	for _, name := range config.ExtraSubjectAttributes {
		if attributeType, ok := x509name.AttributeType(name); ok {
			p.extraAttributes.Insert(attributeType)
		}
	}
	for _, name := range config.ExtraSANTypes {
		if sanType, ok := x509name.ExtraSANType(name); ok {
			p.extraSANTypes.Insert(sanType)
		}
	}
	return p
}

// identity holds the subject and SANs of a certificate. The CEL variables and the certificate are built from the same identity,
// so the certificate has no name that the rules cannot see.
type identity struct {
	subject     x509name.DN
	rawSubject  []byte
	sans        []x509name.SAN
	criticalSAN bool

	droppedAttributes []x509name.Attribute
	droppedSANs       []x509name.SAN
}

// identity returns the requested subject and SANs, without those that the policy drops. It fails only if they are malformed.
// namePolicy.check decides whether they may be signed.
func (p *namePolicy) identity(request *x509.CertificateRequest) (*identity, error) {
	id := &identity{}
	var err error
	if id.rawSubject, id.droppedAttributes, err = p.filterSubject(request); err != nil {
		return nil, err
	}
	// Parse the encoded subject, so that CEL rules see the attributes in the same order as in the certificate. Encoding sorts
	// multi-valued RDNs, which can change which CN is last.
	if id.subject, err = x509name.ParseDN(id.rawSubject); err != nil {
		return nil, err
	}
	var requested []x509name.SAN
	if requested, id.criticalSAN, err = x509name.ParseSANs(request.Extensions); err != nil {
		return nil, err
	}
	for _, san := range requested {
		if san.IsStandard() || p.extraSANTypes.Has(san.Type) {
			id.sans = append(id.sans, san)
		} else {
			id.droppedSANs = append(id.droppedSANs, san)
		}
	}
	// An email address in the subject must also be a SAN (RFC 5280, 4.1.2.6).
	for _, address := range sets.List(sets.New(id.subject.Values()[x509name.EmailAddress]...).Delete(request.EmailAddresses...)) {
		id.sans = append(id.sans, x509name.EmailSAN(address))
	}
	return id, nil
}

func (p *namePolicy) filterSubject(request *x509.CertificateRequest) (der []byte, dropped []x509name.Attribute, err error) {
	requested, err := x509name.ParseDN(request.RawSubject)
	if err != nil {
		return nil, nil, err
	}
	serialNumbersLeft := len(requested.Values()[x509name.SerialNumber])
	kept, dropped := requested.Filter(func(attribute x509name.Attribute) bool {
		allowed := p.extraAttributes.Has(attribute.Type)
		switch attribute.Type {
		case x509name.CommonName: // a custom signer never drops a CN; namePolicy.check refuses extra CNs instead
			return !p.kubernetes || attribute.Value == request.Subject.CommonName
		case x509name.SerialNumber: // by default, keep only the last serialNumber (csr.subject.serialNumber in CEL)
			serialNumbersLeft--
			allowed = allowed || serialNumbersLeft == 0
		case "O", "OU", "C", "ST", "L", "street", "postalCode":
			allowed = true
		}
		return allowed && (attribute.Value != "" || p.kubernetes)
	})
	if p.kubernetes {
		der, err = asn1.Marshal(request.Subject.ToRDNSequence())
	} else {
		der, err = kept.Marshal()
	}
	return der, dropped, err
}

func (p *namePolicy) sanValues(request *x509.CertificateRequest, id *identity) map[string][]string {
	values := map[string][]string{}
	if !p.kubernetes {
		for _, san := range id.sans {
			values[san.Type] = append(values[san.Type], san.Value)
		}
		return values
	}
	values[x509name.DNS], values[x509name.Email] = request.DNSNames, request.EmailAddresses
	for _, ip := range request.IPAddresses {
		values[x509name.IP] = append(values[x509name.IP], ip.String())
	}
	for _, uri := range request.URIs {
		values[x509name.URI] = append(values[x509name.URI], uri.String())
	}
	return values
}

// check returns a *Refusal if a name is invalid, or if the certificate would not identify its holder as requested.
func (p *namePolicy) check(id *identity) error {
	switch commonNames := len(id.subject.Values()[x509name.CommonName]); {
	case commonNames > 1 && !p.extraAttributes.Has(x509name.CommonName):
		return refuse("subject: %s has more than one CN, and this signer does not list CN in extraSubjectAttributes", quoted(id.subject.String()))
	case id.criticalSAN && len(id.droppedSANs) > 0:
		return refuse("subjectAltName: the extension is critical, and this signer's extraSANTypes do not allow %s", quoted(id.droppedSANs[0].String()))
	case commonNames == 0 && len(id.sans) == 0 && id.droppedNames() != "":
		return refuse("the certificate would have neither a CN nor a SAN: this signer's extraSubjectAttributes and extraSANTypes do not allow %s", id.droppedNames())
	case len(id.subject) == 0 && len(id.sans) == 0:
		return refuse("the request has neither a subject nor a SAN")
	case len(id.subject) == 0 && !slices.ContainsFunc(id.sans, x509name.SAN.IsStandard):
		// Without a subject, the SAN extension is critical. Go clients then reject the certificate unless at least one SAN has a
		// type that crypto/x509 supports.
		return refuse("a request without a subject needs a DNS, IP, URI or email SAN")
	}
	if err := id.subject.Validate(); err != nil {
		return refuse("subject: %v", err)
	}
	for _, san := range id.sans {
		if err := san.Validate(); err != nil {
			return refuse("subjectAltName: %v", err)
		}
	}
	return nil
}

// droppedNames returns the requested names that the certificate omits, formatted for use in a message.
func (id *identity) droppedNames() string {
	var names []string
	for _, attribute := range id.droppedAttributes {
		names = append(names, shorten(attribute.String(), maxValueBytes))
	}
	for _, san := range id.droppedSANs {
		names = append(names, shorten(san.String(), maxValueBytes))
	}
	return shorten(strings.Join(slices.Compact(names), ", "), maxListBytes)
}
