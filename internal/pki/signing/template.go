// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/printable"
)

const (
	// backdate is subtracted from NotBefore to allow for clock skew. It must be less than the shortest certificate duration.
	backdate = certs.Backdate
	// shortLifetime is the threshold for short-lived certificates, as in kube-controller-manager. For those, backdate is
	// subtracted only from NotBefore. For all other certificates, it is also subtracted from NotAfter.
	shortLifetime = 8 * time.Hour
)

// template returns the certificate template for a request, or a *Refusal. The serial number and validity period are not yet set.
func (s *Signer) template(csr *parsedCSR) (*x509.Certificate, error) {
	requested, unknown := newUsages(csr.spec.Usages)
	switch key := certs.KeyTypeOf(csr.request.PublicKey); {
	case len(unknown) > 0:
		return nil, refuse("unrecognized usage values: %q", unknown)
	case s.config.Usages != nil && !s.usages.includes(requested):
		return nil, refuse("usages: the request has %s, but this signer allows only %s", quoted(join(csr.spec.Usages)), quoted(join(s.config.Usages)))
	case s.config.Usages != nil && requested.isUnrestricted() && !s.usages.extended[x509.ExtKeyUsageAny]:
		return nil, refuse(`usages: the request needs an extended key usage such as "client auth" or "server auth": without one the certificate ` +
			`is valid for any purpose, and this signer does not allow "any"`)
	case s.config.Keys != nil && !isAllowed(key, s.config.Keys):
		return nil, refuse("keys: the request's key is %s, but this signer allows only %s", key, describe(s.config.Keys))
	case signers.IsKubernetes(s.config.SignerName):
		return kubernetesTemplate(csr.request, requested), nil
	}
	return s.customTemplate(csr, requested)
}

func kubernetesTemplate(request *x509.CertificateRequest, requested usages) *x509.Certificate {
	return &x509.Certificate{
		Subject:               request.Subject,
		DNSNames:              request.DNSNames,
		IPAddresses:           request.IPAddresses,
		EmailAddresses:        request.EmailAddresses,
		URIs:                  request.URIs,
		KeyUsage:              requested.key,
		ExtKeyUsage:           requested.sortedExtended(),
		BasicConstraintsValid: true,
	}
}

// customTemplate returns the certificate template for a custom signer, following the profile in RFC 5280.
func (s *Signer) customTemplate(csr *parsedCSR, requested usages) (*x509.Certificate, error) {
	id, isCA := csr.identity, requested.isCA()
	if err := s.checkBasicConstraints(csr.request, requested); err != nil {
		return nil, err
	}
	if err := s.names.check(id); err != nil {
		return nil, err
	}
	if isCA && len(id.subject) == 0 {
		return nil, refuse("subject: a CA certificate must have a subject")
	}
	if err := s.checkEscalation(id, isCA); err != nil {
		return nil, err
	}

	template := &x509.Certificate{RawSubject: id.rawSubject, BasicConstraintsValid: true, IsCA: isCA, MaxPathLenZero: isCA}
	var err error
	if template.ExtraExtensions, err = s.copyExtensions(csr.request, isCA); err != nil {
		return nil, err
	}
	if template.ExtKeyUsage, err = s.grantExtendedUsages(requested); err != nil {
		return nil, err
	}
	if template.KeyUsage, err = s.grantKeyUsages(requested, algorithmOf(certs.KeyTypeOf(csr.request.PublicKey))); err != nil {
		return nil, err
	}
	if err := s.authority.setKeyIdentifiers(template, csr.request.PublicKey); err != nil {
		return nil, err
	}
	if len(id.sans) > 0 {
		// The extension must be critical if the subject is empty (RFC 5280, 4.2.1.6).
		extension, err := x509name.SANExtension(id.sans, len(id.subject) == 0)
		if err != nil {
			return nil, err
		}
		template.ExtraExtensions = append(template.ExtraExtensions, extension)
	}
	if !isCA && slices.Contains(template.ExtKeyUsage, x509.ExtKeyUsageTimeStamping) {
		extension, err := timestampingExtension()
		if err != nil {
			return nil, err
		}
		template.ExtraExtensions = append(template.ExtraExtensions, extension)
	}
	return template, nil
}

func (a *authority) setKeyIdentifiers(template *x509.Certificate, public crypto.PublicKey) (err error) {
	if template.SubjectKeyId, err = certs.SubjectKeyID(public); err != nil {
		return err
	}
	if ca := a.Certificate(); len(ca.SubjectKeyId) == 0 { // crypto/x509 sets AuthorityKeyId only if the CA has a SubjectKeyId
		template.AuthorityKeyId, err = certs.SubjectKeyID(ca.PublicKey)
	}
	return err
}

// setValidity sets the validity period, capped at the CA chain's expiry. Errors are temporary: renewing the CA fixes them.
func (s *Signer) setValidity(template *x509.Certificate, seconds *int32, now time.Time) error {
	if err := s.authority.checkValidity(now); err != nil {
		return err
	}
	duration := s.Lifetime(seconds)
	if duration >= shortLifetime {
		duration -= backdate
	}
	template.NotBefore, template.NotAfter = now.Add(-backdate), now.Add(duration)
	if expiry := s.authority.NotAfter(); expiry.Before(template.NotAfter) {
		template.NotAfter = expiry
		if minimum := s.config.MinDuration.Duration; !signers.IsKubernetes(s.config.SignerName) && expiry.Sub(now) < minimum {
			return fmt.Errorf("CA %q cannot sign for %s, the minDuration of signer %q: its chain expires at %s; renew it",
				s.authority.name, minimum, s.config.SignerName, printable.Time(expiry))
		}
	}
	return nil
}

// Lifetime clamps spec.expirationSeconds to the signer's limits.
func (s *Signer) Lifetime(seconds *int32) time.Duration {
	if seconds == nil {
		return s.config.MaxDuration.Duration
	}
	return min(max(time.Duration(*seconds)*time.Second, s.config.MinDuration.Duration), s.config.MaxDuration.Duration)
}
