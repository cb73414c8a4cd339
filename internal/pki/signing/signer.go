// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// Signer signs the CSRs for one signer name, or for all signer names in a domain.
type Signer struct {
	config    signers.Signer
	authority *authority
	usages    usages
	names     *namePolicy
	rules     []rule
	approvals []Approval
	clientCAs func() []*x509.Certificate
	clock     clock.PassiveClock

	compromised keyBlocklist
	paused      error
	// verifiedRequest is a spec.request whose signature is not checked.
	verifiedRequest []byte
}

// newSigner builds a signer and compiles its CEL expressions. The caller assigns its CA later.
func newSigner(config signers.Signer, compiler compiler, path *field.Path) (*Signer, field.ErrorList) {
	s := &Signer{config: config, names: newNamePolicy(config)}
	s.usages, _ = newUsages(config.Usages)
	var errs field.ErrorList
	s.rules, errs = compiler.compileRules(config.Rules, path.Child("rules"))
	var configured []signers.Rule
	for _, a := range config.Approval {
		configured = append(configured, signers.Rule{Name: a.Name, Expression: a.Expression, Message: a.Message, MessageExpression: a.MessageExpression})
	}
	conditions, problems := compiler.compileRules(configured, path.Child("approval"))
	for i, a := range config.Approval {
		s.approvals = append(s.approvals, Approval{Name: a.Name, Subresource: a.Subresource, signer: s, condition: conditions[i]})
	}
	errs = append(errs, problems...)
	return s, errs
}

// Name returns the signerName of the entry in the configuration, "example.com/robots" or "example.com/*".
func (s *Signer) Name() string { return s.config.SignerName }

// Authority returns the name of the CA that signs.
func (s *Signer) Authority() string { return s.config.Authority }

// KeyID identifies the CA key that signs.
func (s *Signer) KeyID() string { return s.authority.ID() }

// HasExternalKey reports whether the CA's key is in a device. Issue can then take seconds.
func (s *Signer) HasExternalKey() bool { return s.authority.External() != nil }

// SelfRenewal reports whether the signer's certificates may renew themselves.
func (s *Signer) SelfRenewal() bool { return s.config.SelfRenewal }

// RenewalGracePeriod returns how long after its expiry a certificate may still renew itself. s may be nil.
func (s *Signer) RenewalGracePeriod() time.Duration {
	if s == nil || s.config.RenewalGracePeriod == nil {
		return 0
	}
	return s.config.RenewalGracePeriod.Duration
}

// AllowsUsage reports whether a usage is in the signer's configuration.
func (s *Signer) AllowsUsage(usage certificatesv1.KeyUsage) bool {
	return slices.Contains(s.config.Usages, usage)
}

// CopiesExtension reports whether the signer copies the extension with this OID from a request.
func (s *Signer) CopiesExtension(oid string) bool { return slices.Contains(s.config.Extensions, oid) }

// Approvals returns the auto-approval rules in order. A CSR needs to match only one of them.
func (s *Signer) Approvals() []Approval { return s.approvals }

// WithVerifiedRequest returns a signer that accepts one spec.request whatever its signature. The caller must have other proof
// that the requester has the key.
func (s *Signer) WithVerifiedRequest(request []byte) *Signer {
	copied := *s
	copied.verifiedRequest = request
	return &copied
}

// Result is the outcome of Issue.
type Result struct {
	// Chain is the certificate followed by the intermediate CAs, as PEM.
	Chain []byte
	// Certificate is the first certificate of Chain.
	Certificate *x509.Certificate
	// DroppedNames is a readable list of the requested subject attributes and SANs that the certificate omits, if any.
	DroppedNames string
}

// Sign is like Issue, but returns only the chain.
func (s *Signer) Sign(csr *certificatesv1.CertificateSigningRequest) ([]byte, error) {
	result, err := s.Issue(csr)
	return result.Chain, err
}

// Issue signs a CSR. The caller must check that it is approved. A *Refusal is final: this configuration will never sign the CSR. Other
// errors, such as an expired CA, are temporary.
func (s *Signer) Issue(csr *certificatesv1.CertificateSigningRequest) (Result, error) {
	return s.issue(csr, s.authority)
}

func (s *Signer) issue(csr *certificatesv1.CertificateSigningRequest, ca *authority) (Result, error) {
	if name := csr.Spec.SignerName; name != s.config.SignerName && certificates.SignerWildcard(name) != s.config.SignerName {
		return Result{}, fmt.Errorf("signer %q does not handle %q", s.config.SignerName, name)
	}
	if s.paused != nil {
		return Result{}, s.paused
	}
	request, err := parseRequest(csr)
	if err != nil {
		return Result{}, err
	}
	if err := checkKubernetes(s.config.SignerName, request, csr.Spec.Usages); err != nil {
		return Result{}, refuse("%v", err)
	}
	if err := certs.CheckCSRKey(request); err != nil {
		return Result{}, refuse("spec.request: %v", err)
	}
	if err := certs.RecheckCSRSignature(request); err != nil && !bytes.Equal(csr.Spec.Request, s.verifiedRequest) {
		return Result{}, refuse("spec.request is not signed by its own key: %v", err)
	}
	if err := s.compromised.check(request.PublicKey); err != nil {
		return Result{}, err
	}
	parsed, err := s.read(csr, request)
	if err != nil {
		return Result{}, err
	}
	template, err := s.template(parsed)
	if err != nil {
		return Result{}, err
	}
	if err := s.checkRules(parsed); err != nil {
		return Result{}, err
	}

	s.setCRLDistributionPoint(template)
	now := s.clock.Now()
	if err := s.setValidity(template, csr.Spec.ExpirationSeconds, now); err != nil {
		return Result{}, err
	}
	if template.SerialNumber, err = certs.NewSerialNumber(nil); err != nil {
		return Result{}, err
	}
	result, err := ca.issue(template, request.PublicKey, now, !signers.IsKubernetes(s.config.SignerName))
	if err != nil {
		return Result{}, err
	}
	result.DroppedNames = parsed.identity.droppedNames()
	return result, nil
}
