// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"bytes"
	"crypto/x509"
	"slices"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Issuer is a CA key that can be recognized in certificates and CRLs.
type Issuer struct {
	pkiv1alpha1.AuthorityKey
	// certificate is the key's own, if known. Successive intermediates can have the same subject, and so can a lost root and its
	// replacement.
	certificate *x509.Certificate
	// others are the identifiers that differ from the certificate's.
	others *identifiers
}

func newIssuer(key pkiv1alpha1.AuthorityKey, certificate *x509.Certificate) Issuer {
	return Issuer{AuthorityKey: key, certificate: certificate, others: &identifiers{signed: map[string]bool{}}}
}

// IssuerSet finds the CA key that has signed something.
type IssuerSet []Issuer

// ChainOf returns the certificates of a key, from its own to the root. It is empty if they are invalid.
func ChainOf(key pkiv1alpha1.AuthorityKey) []*x509.Certificate {
	chain, _, _ := userfile.Certificates([]byte(key.Intermediates + key.Root))
	return chain
}

// IssuersOf returns the keys in the status of CAs.
func IssuersOf(authorities ...pkiv1alpha1.CertificateAuthority) (set IssuerSet) {
	for _, authority := range authorities {
		for _, key := range authority.Status.Keys {
			issuer := newIssuer(key, nil)
			// The status of an older server lacks the intermediates.
			if chain := ChainOf(key); len(chain) > 0 && certs.KeyID(chain[0]) == key.ID {
				issuer.certificate = chain[0]
			}
			set = append(set, issuer)
		}
	}
	return set
}

// Find returns the keys that match an issuer name and an authority key identifier. Several CAs can share a key.
func (s IssuerSet) Find(name string, identifier func() []byte) (found IssuerSet) {
	for _, issuer := range s {
		if issuer.Subject != name {
			continue
		}
		if ca := issuer.certificate; ca != nil && len(ca.SubjectKeyId) > 0 {
			if id := identifier(); len(id) > 0 && !bytes.Equal(id, ca.SubjectKeyId) {
				continue
			}
		}
		found = append(found, issuer)
	}
	return found
}

// FindBySignature also finds a key whose certificate has got another key identifier. It is slower than Find.
func (s IssuerSet) FindBySignature(certificate *x509.Certificate) (found IssuerSet) {
	for _, issuer := range s {
		if ca := issuer.certificate; ca != nil && bytes.Equal(ca.RawSubject, certificate.RawIssuer) && Signed(ca, certificate) {
			found = append(found, issuer)
		}
	}
	return found
}

// OfRecord returns the keys that may have signed the certificate of a record.
func (s IssuerSet) OfRecord(record *pkiv1alpha1.IssuedCertificate) IssuerSet {
	var certificate *x509.Certificate // parsed only if the name is not enough
	found := s.Find(record.Spec.Issuer, func() []byte {
		if certificate, _ = certs.ParseStored(record.Spec.Certificate); certificate != nil {
			return certificate.AuthorityKeyId
		}
		return nil
	})
	if len(found) == 0 && certificate != nil {
		return s.FindBySignature(certificate)
	}
	return found
}

// Has reports whether the set has any of the key IDs.
func (s IssuerSet) Has(ids ...string) bool {
	return slices.ContainsFunc(s, func(issuer Issuer) bool { return slices.Contains(ids, issuer.ID) })
}

// IsRetiring reports whether the keys no longer sign, so that they can be retired at any time.
func (s IssuerSet) IsRetiring() bool {
	in := func(phase pkiv1alpha1.KeyPhase) bool {
		return slices.ContainsFunc(s, func(issuer Issuer) bool { return issuer.Phase == phase })
	}
	return in(pkiv1alpha1.KeyRetiring) && !in(pkiv1alpha1.KeyActive)
}

// Signed reports whether the key of parent has signed child.
func Signed(parent, child *x509.Certificate) bool {
	return parent.CheckSignature(child.SignatureAlgorithm, child.RawTBSCertificate, child.Signature) == nil
}
