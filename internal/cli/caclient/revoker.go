// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Revoker revokes several certificates for one reason. Each request makes the server go through the other certificates of a key
// or a series, so a request for each of those would take quadratic time.
type Revoker struct {
	pki    pkiclient.Interface
	reason pkiv1alpha1.RevocationReason
	// issuerIDs has what follows the serial number in the names of the revocations that are complete.
	issuerIDs map[relatives]string
}

// relatives identifies certificates of one issuer that are revoked together.
type relatives struct{ issuer, key, series string }

// NewRevoker returns a Revoker that has revoked nothing.
func NewRevoker(pki pkiclient.Interface, reason pkiv1alpha1.RevocationReason) *Revoker {
	return &Revoker{pki: pki, reason: reason, issuerIDs: map[relatives]string{}}
}

// Revoke revokes the certificate of a record, unless an earlier call has done that, and returns its revocation.
func (r *Revoker) Revoke(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) (*pkiv1alpha1.CertificateRevocation, error) {
	serial := record.Spec.SerialNumber
	group, hasRelatives := r.relativesOf(record)
	if issuerID, complete := r.issuerIDs[group]; complete {
		existing, err := r.pki.CertificateRevocations().Get(ctx, serial+"."+issuerID, metav1.GetOptions{})
		if err == nil && existing.Spec.Reason == r.reason {
			return existing, nil
		}
	}
	revocation, _, err := Revoke(ctx, r.pki, pkiv1alpha1.CertificateRevocationSpec{SerialNumber: serial, Reason: r.reason})
	if err != nil {
		return nil, err
	}
	if issuerID, found := strings.CutPrefix(revocation.Name, serial+"."); found && hasRelatives {
		r.issuerIDs[group] = issuerID
	}
	return revocation, nil
}

func (r *Revoker) relativesOf(record *pkiv1alpha1.IssuedCertificate) (_ relatives, found bool) {
	certificate, err := certs.ParseStored(record.Spec.Certificate)
	switch series := record.Spec.SelfRenewal; {
	case err != nil:
		return relatives{}, false
	case r.reason == pkiv1alpha1.ReasonKeyCompromise:
		return relatives{issuer: record.Spec.Issuer, key: certs.KeyID(certificate)}, true
	case r.reason != pkiv1alpha1.ReasonSuperseded && series != nil:
		return relatives{issuer: record.Spec.Issuer, series: series.Origin}, true
	}
	return relatives{}, false
}
