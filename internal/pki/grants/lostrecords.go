// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"context"
	"crypto/x509"
	"maps"
	"slices"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// recoverRecord finds, by its key, the series of a certificate that has no record, such as one that was renewed after
// the backup of a restore. It stores the record again, so that the CRL can list the certificate once the series is
// revoked. It returns nil if there is no such series.
func (s *Service) recoverRecord(ctx context.Context, certificate *x509.Certificate) (*pkiv1alpha1.IssuedCertificate, error) {
	view, err := s.State.Current(ctx)
	if err != nil {
		return nil, unavailable(err)
	}
	records, err := s.RecordsWithKey(ctx, certificate)
	if err != nil {
		return nil, unavailable(err)
	}
	earlier := s.predecessorOf(certificate, records)
	if earlier == nil {
		return nil, nil
	}
	if err := s.check(view, s.inheritedFacts(certificate, earlier)); err != nil {
		return nil, err
	}
	if err := s.Records.Recover(ctx, certificate, earlier); err != nil {
		return nil, unavailable(err)
	}
	klog.FromContext(ctx).Info("Recovered the lost record of a renewal",
		"serialNumber", certs.Serial(certificate.SerialNumber), "origin", earlier.Spec.SelfRenewal.Origin)
	record, err := s.Records.Find(ctx, certificate)
	if err != nil {
		return nil, unavailable(err)
	}
	return record, nil
}

// inheritedFacts returns the facts about a certificate that has only the record of an earlier one.
func (s *Service) inheritedFacts(certificate *x509.Certificate, earlier *pkiv1alpha1.IssuedCertificate) grantstate.Grant {
	unrevoked := *earlier
	unrevoked.Status = pkiv1alpha1.IssuedCertificateStatus{}
	g := s.seriesFacts(certificate, &unrevoked, true)
	if status := earlier.Status; status.RevocationTime != nil && status.RevocationReason != pkiv1alpha1.ReasonSuperseded {
		g.Revocation = "is revoked together with an earlier renewal"
	}
	return g
}

// predecessorOf returns the latest of the records that could have renewed itself into a certificate, or nil.
func (s *Service) predecessorOf(certificate *x509.Certificate, records []*pkiv1alpha1.IssuedCertificate) *pkiv1alpha1.IssuedCertificate {
	// A holder can alter the signature of a certificate that has a record.
	serial := certs.Serial(certificate.SerialNumber)
	if slices.ContainsFunc(records, func(r *pkiv1alpha1.IssuedCertificate) bool { return r.Spec.SerialNumber == serial }) {
		return nil
	}
	records = slices.DeleteFunc(records, func(r *pkiv1alpha1.IssuedCertificate) bool { return !s.couldRenew(r, certificate) })
	if len(records) == 0 {
		return nil
	}
	return slices.MaxFunc(records, func(a, b *pkiv1alpha1.IssuedCertificate) int { return a.Spec.NotBefore.Compare(b.Spec.NotBefore.Time) })
}

// couldRenew reports whether a certificate has nothing that the series of a record was not granted.
func (s *Service) couldRenew(record *pkiv1alpha1.IssuedCertificate, certificate *x509.Certificate) bool {
	old, err := certs.ParseStored(record.Spec.Certificate)
	if err != nil || record.Spec.SelfRenewal == nil || record.Spec.IssuedBy != user.APIServerUser {
		return false
	}
	signer := s.FindSigner(record.Spec.SignerName)
	if signer == nil {
		return true // the series is suspended, so nothing is recovered yet
	}
	authority, _ := s.Catalog.Get(signer.Authority())
	_, fromSigner := authority.Ring.Issuer(certificate)
	grant, ownCRL := renewalGrant{Service: s, old: old, record: record}, !signer.CopiesExtension(oidCRLDistribution)
	return fromSigner && !certificate.IsCA && !certificate.NotBefore.Before(old.NotBefore) && !gainsUsage(certificate, old) &&
		certrecords.RequestedSeconds(certificate) <= grant.maxSeconds() &&
		maps.Equal(copiedExtensions(certificate, ownCRL), copiedExtensions(old, ownCRL)) &&
		grant.checkOldNames(names{certificate.RawSubject, certificate.Extensions}) == nil
}
