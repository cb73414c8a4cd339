// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"context"
	"crypto/x509"
	"fmt"
	"maps"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/kube/serveruser"
	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	"github.com/pinnace-io/pinnace/internal/pki/certid"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/apis/signers"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
)

// renewableRecord returns the record of a proof's certificate, if that certificate may renew itself now.
func (s *Service) renewableRecord(ctx context.Context, proof enrollauth.Proof) (*pkiv1alpha1.IssuedCertificate, error) {
	// Like TLS, use the real time and not s.Clock, because this compares the clocks of two machines.
	if err := proof.CheckTime(time.Now()); err != nil {
		return nil, unauthorized("%v", err)
	}
	certificate := proof.Certificate
	record, err := s.Records.Find(ctx, certificate)
	if err == nil {
		err = s.Revocations.Confirm(ctx)
	}
	if err != nil {
		return nil, unavailable(err)
	}
	if err := s.checkCertificate(certificate, record); err != nil {
		return nil, err
	}
	grant := record.Spec.SelfRenewal
	if grant == nil || record.Spec.IssuedBy != user.APIServerUser || certificate.IsCA {
		return nil, s.forbidden("certificate %s was not issued with the right to renew itself", record.Spec.SerialNumber)
	}
	if err := s.checkSignerRuns(ctx, record); err != nil {
		return nil, err
	}
	if signer := s.FindSigner(record.Spec.SignerName); grant.Token == "" && (signer == nil || !signer.SelfRenewal()) {
		return nil, s.forbidden("signer %q no longer allows self-renewal", record.Spec.SignerName)
	}
	return record, s.Hold.Check(ctx, record)
}

// checkCertificate fails if a certificate is past its grace period, is revoked or has no record. The caller must have
// confirmed the revocations.
func (s *Service) checkCertificate(certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate) error {
	serial := certid.Serial(certificate.SerialNumber)
	var signer *signing.Signer
	var grace time.Duration
	expiredFor := s.Clock.Now().Sub(certificate.NotAfter)
	if expiredFor > 0 && record != nil && record.Spec.SelfRenewal != nil {
		signer, grace = s.FindSigner(record.Spec.SignerName), signers.MaxRenewalGracePeriod
		if signer != nil {
			grace = signer.RenewalGracePeriod()
		}
	}
	switch {
	case expiredFor > grace:
		return unauthorized("certificate %s expired at %s", serial, formatTime(certificate.NotAfter))
	// The revocation of an expired certificate can be deleted, but its record keeps the time.
	case s.Revocations.Lookup(certificate) != nil, expiredFor > 0 && record.Status.RevocationTime != nil:
		return unauthorized("certificate %s is revoked", serial)
	case s.Revocations.Compromised(certificate.PublicKey):
		return unauthorized("the key of certificate %s is revoked", serial)
	case record == nil:
		return unauthorized("certificate %s has no record", serial)
	case record.Spec.SelfRenewal != nil && s.Revocations.OriginRevoked(record.Spec.SelfRenewal.Origin):
		return unauthorized("certificate %s is revoked together with an earlier or later renewal", serial)
	case expiredFor > 0 && signer == nil: // it may have a grace period once it is back
		return errMissingSigner(record.Spec.SignerName)
	}
	return nil
}

// renewalGrant yields a certificate that allows no more than the first one of its series.
type renewalGrant struct {
	*Service
	old    *x509.Certificate
	record *pkiv1alpha1.IssuedCertificate
	// issuerKeyID identifies the CA key that signed the old certificate.
	issuerKeyID string
}

func (g *renewalGrant) Requester() pkiv1alpha1.Requester { return g.record.Spec.SelfRenewal.Requester }

func (*renewalGrant) Approved() bool { return true }

func (*renewalGrant) Previous(context.Context, *pkiv1alpha1.CertificateIssuance) (*pkiv1alpha1.IssuedCertificate, []byte, error) {
	return nil, nil, nil
}

func (g *renewalGrant) maxSeconds() int32 {
	return max(g.record.Spec.SelfRenewal.ExpirationSeconds, certrecords.RequestedSeconds(g.old))
}

func (g *renewalGrant) LimitLifetime(ctx context.Context, requested *int32) *int32 {
	limit := g.maxSeconds()
	// Clients request the old certificate's validity, which can include the backdating.
	if requested != nil && seconds(*requested) > seconds(limit)+certgen.Backdate {
		warning.AddWarning(ctx, "", fmt.Sprintf("a self-renewal keeps the first certificate's lifetime, %s", seconds(limit)))
	}
	return atMost(requested, limit)
}

func (g *renewalGrant) Check(_ context.Context, spec certificatesv1.CertificateSigningRequestSpec) error {
	if err := g.renewals.check(g.record.Spec.SelfRenewal.Origin, g.Clock.Now()); err != nil {
		return err
	}
	if spec.SignerName != g.record.Spec.SignerName {
		return g.forbidden("the certificate is from signer %q", g.record.Spec.SignerName)
	}
	request, err := certificates.ParseRequest(spec.Request)
	if err != nil {
		return g.forbidden("parsing spec.request: %v", err)
	}
	return g.checkOldNames(names{request.RawSubject, request.Extensions})
}

func (g *renewalGrant) checkOldNames(got names) error {
	return g.checkNames("a self-renewal", got, names{g.old.RawSubject, g.old.Extensions})
}

// Complete compares the certificates themselves, because a signer can add to what was requested.
func (g *renewalGrant) Complete(signed issuance.Signed) error {
	certificate := signed.Certificate
	ownCRL := hasOwnCRL(g.old, g.issuerKeyID) && !signed.Signer.CopiesExtension(oidCRLDistribution)
	switch {
	case certificate.IsCA || gainsUsage(certificate, g.old):
		return g.forbidden("a self-renewal cannot have a usage that the old certificate lacks")
	case !maps.Equal(requestedExtensions(signed), copiedExtensions(g.old, ownCRL)):
		return g.forbidden("a self-renewal must have the same extensions as the old certificate")
	case certrecords.RequestedSeconds(certificate) > g.maxSeconds():
		return g.forbidden("a self-renewal cannot have a longer lifetime than the first certificate, but the signer's minDuration is longer")
	}
	inherited := *g.record.Spec.SelfRenewal
	inherited.Renews, inherited.ExpirationSeconds = g.record.Spec.SerialNumber, g.maxSeconds()
	signed.Record.Spec.SelfRenewal = &inherited
	return g.checkOldNames(names{certificate.RawSubject, certificate.Extensions})
}

// Commit runs after the new record is stored. A concurrent revocation therefore either finds that record, or is seen here.
func (g *renewalGrant) Commit(ctx context.Context, _ *pkiv1alpha1.IssuedCertificate) error {
	g.renewals.count(g.record.Spec.SelfRenewal.Origin, g.Clock.Now())
	if err := g.checkCertificate(g.old, g.record); err != nil {
		return err
	}
	authority, key, trusted := g.Catalog.Issuer(g.old)
	if !trusted {
		return unauthorized("the CA key of certificate %s was retired", g.record.Spec.SerialNumber)
	} else if g.SingleReplica {
		return nil
	}
	// This replica may not have noticed yet that the leader has retired the key.
	obj, err := g.authorities.Get(serveruser.Context(ctx), authority, &metav1.GetOptions{})
	if err != nil {
		return unavailable(err)
	}
	if !slices.ContainsFunc(obj.(*pkiv1alpha1.CertificateAuthority).Status.Keys, func(k pkiv1alpha1.AuthorityKey) bool { return k.ID == key.ID() }) {
		return unavailable(fmt.Errorf("the leader does not report key %s of CA %q", key.ID(), authority))
	}
	return nil
}
