// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"slices"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

const (
	signatureUsages = x509.KeyUsageDigitalSignature | x509.KeyUsageContentCommitment
	caUsages        = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	// agreementModes are the usages that restrict keyAgreement. They are mutually exclusive, and have no meaning without
	// keyAgreement (RFC 5480, section 3).
	agreementModes = x509.KeyUsageEncipherOnly | x509.KeyUsageDecipherOnly
	allKeyUsages   = ^x509.KeyUsage(0)
)

// grantExtendedUsages returns the extended key usages of a custom signer's certificate, or a *Refusal.
func (s *Signer) grantExtendedUsages(requested usages) ([]x509.ExtKeyUsage, error) {
	if !requested.isCA() && requested.extended[x509.ExtKeyUsageTimeStamping] && len(requested.extended) > 1 {
		return nil, refuse(`usages: "timestamping" must be the only extended key usage (RFC 3161)`)
	}
	if len(requested.extended) > 0 || len(s.usages.extended) == 0 || s.usages.extended[x509.ExtKeyUsageAny] {
		return requested.sortedExtended(), nil
	}
	// Requests for CA certificates rarely list extended key usages. Use the signer's list, because otherwise the new CA could
	// issue certificates for more purposes than the signer itself.
	inherited := slices.DeleteFunc(s.usages.sortedExtended(), func(usage x509.ExtKeyUsage) bool { return s.authority.checkPurpose(usage) != nil })
	if len(inherited) == 0 {
		return nil, refuse("usages: CA %q allows none of this signer's extended key usages", s.authority.name)
	}
	return inherited, nil
}

// grantKeyUsages returns the key usages of a custom signer's certificate, or a *Refusal. Usages that do not apply to the key type
// or the extended key usages are omitted instead of refused, because many clients request "key encipherment" for every key. The
// result is never empty, because a certificate without key usages is valid for all of them.
func (s *Signer) grantKeyUsages(requested usages, algorithm signers.KeyAlgorithm) (x509.KeyUsage, error) {
	if requested.isCA() {
		// Omit signature usages. Without extended key usages, they would make this CA certificate valid as a leaf for any
		// purpose.
		if len(s.usages.extended) == 0 {
			return requested.key & caUsages, nil
		}
		return requested.key & (signatureUsages | caUsages), nil
	}
	var applicable x509.KeyUsage
	for purpose := range requested.extended {
		applicable |= keyUsagesForPurpose(purpose)
	}
	if len(requested.extended) == 0 {
		applicable = allKeyUsages
	}
	granted := requested.key & applicable & keyUsagesForAlgorithm(algorithm)
	if modes := requested.key & agreementModes; modes != 0 && (modes == agreementModes || granted&modes == 0 || granted&x509.KeyUsageKeyAgreement == 0) {
		return 0, refuse(`usages: "encipher only" and "decipher only" exclude each other, need "key agreement" with an ECDSA key, and do not apply to TLS or email`)
	}
	if granted == 0 && (s.usages.key == 0 || s.usages.key&x509.KeyUsageDigitalSignature != 0) {
		granted = x509.KeyUsageDigitalSignature
	}
	if granted == 0 {
		return 0, refuse("usages: the request has no key usage that applies to an %s key and its extended key usages", algorithm)
	}
	for _, purpose := range requested.sortedExtended() {
		if granted&keyUsagesForPurpose(purpose) == 0 {
			return 0, refuse(`usages: clients would reject the certificate for %v; add "digital signature"`, purpose)
		}
	}
	return granted, nil
}

// keyUsagesForAlgorithm returns the key usages that RFC 3279, 8813 and 8410 allow in an end-entity certificate for a key type.
func keyUsagesForAlgorithm(algorithm signers.KeyAlgorithm) x509.KeyUsage {
	switch algorithm {
	case signers.RSA:
		return signatureUsages | x509.KeyUsageKeyEncipherment | x509.KeyUsageDataEncipherment
	case signers.ECDSA:
		return signatureUsages | x509.KeyUsageKeyAgreement | agreementModes
	default:
		return signatureUsages
	}
}

// keyUsagesForPurpose returns the key usages that are consistent with an extended key usage (RFC 5280, 4.2.1.12).
func keyUsagesForPurpose(purpose x509.ExtKeyUsage) x509.KeyUsage {
	switch purpose {
	case x509.ExtKeyUsageServerAuth:
		return x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment | x509.KeyUsageKeyAgreement
	case x509.ExtKeyUsageClientAuth:
		return x509.KeyUsageDigitalSignature | x509.KeyUsageKeyAgreement
	case x509.ExtKeyUsageCodeSigning:
		return x509.KeyUsageDigitalSignature
	case x509.ExtKeyUsageEmailProtection:
		return signatureUsages | x509.KeyUsageKeyEncipherment | x509.KeyUsageKeyAgreement
	case x509.ExtKeyUsageTimeStamping, x509.ExtKeyUsageOCSPSigning:
		return signatureUsages
	default:
		return allKeyUsages
	}
}
