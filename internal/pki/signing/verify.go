// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"bytes"
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
)

// verify returns an error if Go clients would reject a new certificate because of its extensions or the constraints in the CA's chain.
func (a *authority) verify(certificate *x509.Certificate, now time.Time) error {
	if unhandled := certificate.UnhandledCriticalExtensions; len(unhandled) > 0 {
		return fmt.Errorf("clients do not support the critical extensions %s; request them as non-critical", unhandled)
	}
	if !a.constrained { // there are no constraints to check, and newAuthority has validated the chain
		return nil
	}
	roots, intermediates := x509.NewCertPool(), x509.NewCertPool()
	last := len(a.Chain) - 1
	roots.AddCert(a.Chain[last])
	for _, certificate := range a.Chain[:last] {
		intermediates.AddCert(certificate)
	}
	usages := certificate.ExtKeyUsage
	if len(usages) == 0 {
		usages = []x509.ExtKeyUsage{x509.ExtKeyUsageAny}
	}
	for _, usage := range usages { // check each usage separately, because Verify succeeds if any listed usage is allowed
		options := x509.VerifyOptions{Roots: roots, Intermediates: intermediates, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{usage}}
		if _, err := certificate.Verify(options); err != nil {
			return err
		}
	}
	// Verify treats the top certificate of the chain as a root and ignores its policy constraints. If the CA file omits the real
	// root, clients treat the top certificate as an intermediate and do enforce those constraints.
	top := a.Chain[last]
	constraintReachesLeaf := 0 < top.RequireExplicitPolicy && top.RequireExplicitPolicy <= len(a.Chain)
	requiresPolicy := top.RequireExplicitPolicyZero || constraintReachesLeaf
	if requiresPolicy && len(certificate.Policies) == 0 && !a.complete {
		return fmt.Errorf("%s requires a certificate policy", subjectOf(top))
	}
	return nil
}

// verifyStrictly runs the extra checks for custom signers. Most of them cover cases in which OpenSSL is stricter than Go.
func (a *authority) verifyStrictly(leaf *x509.Certificate) error {
	for _, purpose := range leaf.ExtKeyUsage {
		if err := a.checkPurpose(purpose); err != nil {
			return err
		}
	}
	subject, err := x509name.ParseDN(leaf.RawSubject)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(a.names, subject.Equal) {
		return errors.New("the subject is that of a CA in the chain")
	}
	// Check the signature algorithm of the last CA in the chain. The other CAs' signatures were verified when the chain was
	// loaded.
	switch top := a.Root(); top.SignatureAlgorithm {
	case x509.UnknownSignatureAlgorithm, x509.MD5WithRSA, x509.SHA1WithRSA, x509.ECDSAWithSHA1, x509.DSAWithSHA1, x509.DSAWithSHA256:
		if !bytes.Equal(top.RawSubject, top.RawIssuer) {
			return fmt.Errorf("%s is signed with an insecure or unsupported algorithm (%v)", subjectOf(top), top.SignatureAlgorithm)
		}
	}
	below := []*x509.Certificate{leaf}
	for _, ca := range a.Chain {
		child := below[len(below)-1]
		if !identifiesIssuer(child, ca) {
			return fmt.Errorf("the authority key identifier of %s does not match %s", subjectOf(child), subjectOf(ca))
		}
		if err := checkNameConstraints(ca, below); err != nil {
			return fmt.Errorf("name constraints of %s: %w", subjectOf(ca), err)
		}
		below = append(below, ca)
	}
	return nil
}

// identifiesIssuer reports whether every part of child's authority key identifier matches ca (RFC 5280, 4.2.1.1). Comparing keys
// is not enough, because a reissued CA has the same key but a new serial number.
func identifiesIssuer(child, ca *x509.Certificate) bool {
	extension := findExtension(child.Extensions, oidAuthorityKeyID)
	if extension == nil {
		return true
	}
	var id struct {
		Key     []byte          `asn1:"optional,tag:0"`
		Issuers []asn1.RawValue `asn1:"optional,tag:1"`
		Serial  *big.Int        `asn1:"optional,tag:2"`
	}
	if _, err := asn1.Unmarshal(extension.Value, &id); err != nil {
		return false
	}
	for _, name := range id.Issuers {
		issuer, _ := x509name.ParseDN(ca.RawIssuer) // ignore the error: the name was validated when the CA was loaded
		if named, err := x509name.ParseDN(name.Bytes); err == nil && !named.Equal(issuer) {
			return false
		}
	}
	keyMatches := len(id.Key) == 0 || len(ca.SubjectKeyId) == 0 || bytes.Equal(id.Key, ca.SubjectKeyId)
	return keyMatches && (id.Serial == nil || id.Serial.Cmp(ca.SerialNumber) == 0)
}

// checkNameConstraints checks the certificates below a CA against that CA's name constraints. The slice starts with the leaf.
func checkNameConstraints(ca *x509.Certificate, below []*x509.Certificate) error {
	extension := findExtension(ca.Extensions, oidNameConstraints)
	if extension == nil {
		return nil
	}
	constraints, err := x509name.ParseConstraints(extension.Value)
	if err != nil {
		return err
	}
	for i, certificate := range below {
		if i > 0 && bytes.Equal(certificate.RawSubject, certificate.RawIssuer) {
			continue // self-issued intermediates are exempt (RFC 5280, 6.1.3)
		}
		if err := constraints.Check(certificate, i == 0); err != nil {
			return err
		}
	}
	return nil
}

// checkPurpose returns an error if a CA in the chain has extended key usages that do not include purpose. The usage "any" in a CA
// is not treated as a wildcard, because OpenSSL does not treat it as one.
func (a *authority) checkPurpose(purpose x509.ExtKeyUsage) error {
	for _, ca := range a.Chain {
		if findExtension(ca.Extensions, oidExtendedKeyUsage) != nil && !slices.Contains(ca.ExtKeyUsage, purpose) {
			return fmt.Errorf("the extended key usages of %s do not include %v", subjectOf(ca), purpose)
		}
	}
	return nil
}
