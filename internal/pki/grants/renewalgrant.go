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
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// renewableRecord returns the record of a proof's certificate, if that certificate may renew itself now.
func (s *Service) renewableRecord(ctx context.Context, proof enrollauth.Proof) (*pkiv1alpha1.IssuedCertificate, error) {
	// Like TLS, use the real time and not s.Clock, because this compares the clocks of two machines.
	if err := proof.CheckTime(time.Now()); err != nil {
		return nil, unauthorized("%v", err)
	}
	certificate := proof.Certificate
	record, err := s.Records.Find(ctx, certificate)
	if err != nil {
		return nil, unavailable(err)
	}
	if record == nil {
		if record, err = s.recoverRecord(ctx, certificate); err != nil {
			return nil, err
		}
	}
	view, err := s.State.Current(ctx)
	if err != nil {
		return nil, unavailable(err)
	}
	if err := s.checkCertificate(certificate, record); err != nil {
		return nil, err
	}
	if record.Spec.SelfRenewal == nil || record.Spec.IssuedBy != user.APIServerUser || certificate.IsCA {
		return nil, s.forbidden("certificate %s was not issued with the right to renew itself", record.Spec.SerialNumber)
	}
	info, ok := request.RequestInfoFrom(ctx)
	return record, s.check(view, s.seriesFacts(certificate, record, ok && info.Verb == "create"))
}

// renewalGrant yields a certificate that allows no more than the first one of its series.
type renewalGrant struct {
	*Service
	old    *x509.Certificate
	record *pkiv1alpha1.IssuedCertificate
	// issuer is the CA key that signed the old certificate.
	issuer keyring.Key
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
	if requested != nil && seconds(*requested) > seconds(limit)+certs.Backdate {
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
	ownCRL := hasOwnCRL(g.old, g.issuer.ID()) && !signed.Signer.CopiesExtension(oidCRLDistribution)
	switch {
	case certificate.IsCA || gainsUsage(certificate, g.old):
		return g.forbidden("a self-renewal cannot have a usage that the old certificate lacks")
	case !maps.Equal(requestedExtensions(signed), copiedExtensions(g.old, ownCRL)):
		return g.forbidden("a self-renewal must have the same extensions as the old certificate")
	case certrecords.RequestedSeconds(certificate) > g.maxSeconds():
		return g.forbidden("a self-renewal cannot have a longer lifetime than the first certificate, but the signer's minDuration is longer")
	}
	facts := g.certificateFacts(g.old, g.record)
	facts.UnapprovedLogin = g.becomesLogin(g.issuer, signed)
	if err := g.check(g.State.Cached(), facts); err != nil {
		return err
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
	key := g.issuer
	authority, trusted := g.Catalog.AuthorityOf(key.ID())
	if !trusted {
		return unauthorized("the CA key of certificate %s was retired", g.record.Spec.SerialNumber)
	} else if g.SingleReplica {
		return nil
	}
	// This replica may not have noticed yet that the leader has retired the key.
	obj, err := g.authorities.Get(requestctx.WithServerUser(ctx), authority, &metav1.GetOptions{})
	if err != nil {
		return unavailable(err)
	}
	if !slices.ContainsFunc(obj.(*pkiv1alpha1.CertificateAuthority).Status.Keys, func(k pkiv1alpha1.AuthorityKey) bool { return k.ID == key.ID() }) {
		return unavailable(fmt.Errorf("the leader does not report key %s of CA %q", key.ID(), authority))
	}
	return nil
}
