// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"bytes"
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// maxChainBytes limits the size of an issued chain to what crypto/tls accepts from a peer. A larger chain would be unusable.
const maxChainBytes = 256 << 10

// authority is a validated CA. It applies no policy; Signer and PodSigner do that.
type authority struct {
	certs.CA
	name string
	// names holds the subject and issuer names of the certificates in the chain.
	names []x509name.DN
	// intermediatesPEM holds the chain without the root, as PEM. It is appended to each issued certificate.
	intermediatesPEM []byte
	// maxPathLen is the number of intermediate CAs allowed below this one. -1 means no limit.
	maxPathLen int
	// constrained is true if a CA in the chain has name, policy or extended key usage constraints (RFC 5280, 4.2.1.10 to
	// 4.2.1.12).
	constrained bool
	// complete is true if the chain ends in a root. Finding that out costs as much as checking a CSR.
	complete bool
	// suspended is why the CA must not sign, or nil.
	suspended error
}

// newAuthority validates a generated or user-provided CA. The first certificate is the CA's own.
func newAuthority(name string, certificates []*x509.Certificate, key crypto.Signer) (*authority, error) {
	ca := certificates[0]
	public, ok := key.Public().(interface{ Equal(x crypto.PublicKey) bool })
	if !ok || !public.Equal(ca.PublicKey) {
		return nil, userfile.ErrKeyMismatch
	}
	if good := signers.DefaultKeys(); !isAllowed(certs.KeyTypeOf(ca.PublicKey), good) {
		return nil, fmt.Errorf("the CA key is %s, but must be one of: %s", certs.KeyTypeOf(ca.PublicKey), describe(good))
	}
	a := &authority{Chain: certificates, Signer: key, name: name, maxPathLen: -1}
	for i, certificate := range certificates {
		if err := a.add(i, certificate); err != nil {
			return nil, err
		}
	}
	return a, nil
}

// add validates the certificate at index i of the chain and records its constraints. Call it in index order.
func (a *authority) add(i int, certificate *x509.Certificate) error {
	subject := subjectOf(certificate)
	// The key usage extension is optional (RFC 5280, 4.2.1.3); "openssl req -x509" omits it.
	hasKeyUsage := findExtension(certificate.Extensions, oidKeyUsage) != nil
	maySign := !hasKeyUsage || certificate.KeyUsage&x509.KeyUsageCertSign != 0
	if !certificate.BasicConstraintsValid || !certificate.IsCA || !maySign {
		return fmt.Errorf("%s is not a CA certificate: it needs CA:TRUE and the keyCertSign usage", subject)
	}
	if unhandled := certificate.UnhandledCriticalExtensions; len(unhandled) > 0 {
		return fmt.Errorf("%s has critical extensions that Go does not support (%s), so clients would reject its certificates", subject, unhandled)
	}
	if i > 0 {
		child := a.Chain[i-1]
		err := child.CheckSignatureFrom(certificate)
		if err == nil && !bytes.Equal(child.RawIssuer, certificate.RawSubject) {
			err = errors.New("the issuer name differs")
		}
		if err != nil {
			return fmt.Errorf("%s is not a valid issuer of %s; add the missing intermediate or remove the unrelated certificate: %w", subject, subjectOf(child), err)
		}
	}
	for _, der := range [][]byte{certificate.RawSubject, certificate.RawIssuer} {
		name, err := x509name.ParseDN(der)
		if err != nil || len(name) == 0 {
			return fmt.Errorf("%s has an empty or malformed subject or issuer", subject)
		}
		a.names = append(a.names, name)
	}
	if certificate.MaxPathLen >= 0 {
		maxPathLen := certificate.MaxPathLen - i
		if maxPathLen < 0 {
			return fmt.Errorf("%s has a path length limit of %d, but the chain needs %d", subject, certificate.MaxPathLen, i)
		}
		if a.maxPathLen < 0 || maxPathLen < a.maxPathLen {
			a.maxPathLen = maxPathLen
		}
	}
	for _, oid := range []string{oidExtendedKeyUsage, oidNameConstraints, oidPolicyConstraints, oidPolicyMappings} {
		a.constrained = a.constrained || findExtension(certificate.Extensions, oid) != nil
	}
	// Omit the root: clients must already have it, and must not trust one that a peer sends.
	a.complete = isRoot(certificate)
	if !a.complete {
		a.intermediatesPEM = append(a.intermediatesPEM, userfile.EncodeCertificates(certificate)...)
	}
	return nil
}

// isRoot reports whether a certificate is self-signed. Unlike CheckSignatureFrom it accepts SHA-1, because clients do not verify
// a root's signature.
func isRoot(certificate *x509.Certificate) bool {
	return bytes.Equal(certificate.RawSubject, certificate.RawIssuer) &&
		certificate.CheckSignature(certificate.SignatureAlgorithm, certificate.RawTBSCertificate, certificate.Signature) == nil
}

func subjectOf(certificate *x509.Certificate) string {
	if subject, err := x509name.ParseDN(certificate.RawSubject); err == nil {
		return quoted(subject.String())
	}
	return quoted(certificate.Subject.String())
}

// CheckSuspended returns an error with the cause if the signer's CA is in Options.Suspended.
func (s *Signer) CheckSuspended() error { return s.authority.suspended }

// CheckSuspended returns an error with the cause if the signer's CA is in Options.Suspended.
func (s *PodSigner) CheckSuspended() error { return s.authority.suspended }

// checkValidity returns an error if the CA is suspended, or a certificate in the chain is expired or not yet valid. The error is
// temporary.
func (a *authority) checkValidity(now time.Time) error {
	if a.suspended != nil {
		return a.suspended
	}
	for _, certificate := range a.Chain {
		switch {
		case now.Before(certificate.NotBefore):
			return fmt.Errorf("CA %q cannot sign: certificate %s is not valid before %s", a.name, subjectOf(certificate), printable.Time(certificate.NotBefore))
		case !now.Before(certificate.NotAfter):
			return fmt.Errorf("CA %q cannot sign: certificate %s expired at %s; renew it",
				a.name, subjectOf(certificate), printable.Time(certificate.NotAfter))
		}
	}
	return nil
}

// logExpiry logs a message if the CA cannot sign, or if a certificate in its chain is in the last tenth of its lifetime.
func (a *authority) logExpiry(ctx context.Context, now time.Time) {
	logger := klog.FromContext(ctx).WithValues("authority", a.name)
	if err := a.checkValidity(now); err != nil {
		logger.Error(err, "CA cannot sign")
		return
	}
	for _, certificate := range a.Chain {
		if life := certificate.NotAfter.Sub(certificate.NotBefore); certificate.NotAfter.Sub(now) < life/10 {
			logger.Error(nil, "CA certificate expires soon", "subject", certificate.Subject.String(), "notAfter", certificate.NotAfter)
		}
	}
}

// issue signs a template for a public key. Unless an external key is unavailable, every error is a *Refusal: the CA is already
// validated, so only the request can cause one. If the strict argument is true, the certificate must also pass verifyStrictly.
func (a *authority) issue(template *x509.Certificate, public crypto.PublicKey, now time.Time, strict bool) (Result, error) {
	certificate, err := a.Sign(template, public)
	if errors.Is(err, certs.ErrKeyUnavailable) {
		return Result{}, fmt.Errorf("CA %q cannot sign: %w", a.name, err)
	} else if err != nil {
		return Result{}, refuse("the request cannot be encoded as a certificate: %v", err)
	}
	if err = a.verify(certificate, now); err == nil && strict {
		err = a.verifyStrictly(certificate)
	}
	if err != nil {
		return Result{}, refuse("the certificate would not verify under CA %q: %v", a.name, err)
	}
	chain := append(userfile.EncodeCertificates(certificate), a.intermediatesPEM...)
	if len(chain) > maxChainBytes {
		return Result{}, refuse("the certificate would have %d bytes, above the TLS limit of %d; request fewer names", len(chain), maxChainBytes)
	}
	return Result{Chain: chain, Certificate: certificate}, nil
}
