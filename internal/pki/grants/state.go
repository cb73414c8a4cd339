// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"context"
	"crypto/x509"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// check returns the response for a grant that is not active. After a 503, its machine keeps trying.
func (s *Service) check(view grantstate.View, g grantstate.Grant) error {
	status := view.Decide(g)
	switch {
	case status.State == pkiv1alpha1.GrantActive:
		return nil
	case status.State == pkiv1alpha1.GrantWithdrawn:
		cause := metav1.CauseType(status.Reason)
		if cause == pkiv1alpha1.CauseRevoked && g.Unrecorded {
			cause = pkiv1alpha1.CauseNoRecord
		}
		err := apierrors.NewUnauthorized(status.Message)
		err.ErrStatus.Details = &metav1.StatusDetails{Causes: []metav1.StatusCause{{Type: cause, Message: status.Message}}}
		return err
	case status.Reason == grantstate.NotPermitted:
		return s.forbidden("%s", status.Message)
	default:
		return apierrors.NewServiceUnavailable(status.Message)
	}
}

// tokenFacts omits the facts that matter only when the token requests its certificate.
func tokenFacts(token *pkiv1alpha1.EnrollmentToken) grantstate.Grant {
	g := grantstate.Grant{Kind: grantstate.EnrollmentToken, Name: token.Name, Object: token, Expiry: token.Spec.ExpirationTime.Time}
	if token.Status.UseTime == nil { // afterwards, the token shares the state of its certificate
		g.Creator = &token.Status.Creator
	}
	return g
}

func (s *Service) permissions() *issuance.Permissions {
	return &issuance.Permissions{Authorizer: s.authorizer, Group: s.Group, CSRGroup: s.CSRGroup, Resource: tokensResource}
}

func (s *Service) allTokenFacts(ctx context.Context, token *pkiv1alpha1.EnrollmentToken, p *issuance.Permissions) (g grantstate.Grant, err error) {
	g = tokenFacts(token)
	if g.Creator == nil {
		return g, nil
	}
	if s.FindSigner(token.Spec.SignerName) == nil {
		g.MissingSigner = token.Spec.SignerName
	}
	g.LostPermission, err = p.Lost(ctx, *g.Creator, token.Spec.SignerName)
	return g, err
}

// factsOf leaves out a permission that cannot be checked, so that tokens can still be listed and deleted.
func (s *Service) factsOf(ctx context.Context, tokens []pkiv1alpha1.EnrollmentToken) (grants []grantstate.Grant) {
	permissions := s.permissions()
	for i := range tokens {
		g, _ := s.allTokenFacts(ctx, &tokens[i], permissions)
		grants = append(grants, g)
	}
	return grants
}

// ListTokens is a grantstate.Lister.
func (s *Service) ListTokens(ctx context.Context) ([]grantstate.Grant, error) {
	if s.tokens == nil {
		return nil, nil
	}
	list, err := s.tokens.List(requestctx.WithServerUser(ctx), &metainternalversion.ListOptions{})
	if err != nil {
		return nil, err
	}
	return s.factsOf(ctx, list.(*pkiv1alpha1.EnrollmentTokenList).Items), nil
}

// setStates sets status.grant, unless this replica cannot know it.
func (s *Service) setStates(ctx context.Context, tokens []pkiv1alpha1.EnrollmentToken) {
	if len(tokens) == 0 {
		return
	}
	if view, err := s.State.Current(ctx); err == nil {
		for i, g := range s.factsOf(ctx, tokens) {
			tokens[i].Status.Grant = view.StateOf(g)
		}
	}
}

// certificateFacts returns the facts about a certificate itself. Its record may be nil.
func (s *Service) certificateFacts(certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate) grantstate.Grant {
	hasRecord := record != nil
	if !hasRecord {
		record = &pkiv1alpha1.IssuedCertificate{}
	}
	g := grantstate.Grant{Kind: grantstate.Series, Name: certs.Serial(certificate.SerialNumber), Object: record, Expiry: certificate.NotAfter}
	series, expired := record.Spec.SelfRenewal, s.Clock.Now().After(certificate.NotAfter)
	if expired && series != nil {
		signer := s.FindSigner(record.Spec.SignerName)
		g.GracePeriod = signer.RenewalGracePeriod()
		if signer == nil { // it may have a grace period once it is back
			g.GracePeriod, g.MissingSigner = signers.MaxRenewalGracePeriod, record.Spec.SignerName
		}
	}
	switch {
	// The revocation of an expired certificate can be deleted, but its record keeps the time.
	case s.Revocations.Lookup(certificate) != nil, expired && record.Status.RevocationTime != nil:
		g.Revocation = "is revoked"
	case s.Revocations.Compromised(certificate.PublicKey):
		g.Revocation = "has a key that is revoked"
	case !hasRecord:
		g.Revocation, g.Unrecorded = "has no record", true
	case series != nil && s.Revocations.OriginRevoked(series.Origin):
		g.Revocation = "is revoked together with an earlier or later renewal"
	}
	return g
}

// checkCertificate fails if a certificate is past its grace period, is revoked or has no record. The caller must have
// confirmed the revocations.
func (s *Service) checkCertificate(certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate) error {
	return s.check(s.State.Cached(), s.certificateFacts(certificate, record))
}

// seriesFacts adds the signer's part to certificateFacts. A series from a token needs its signer only when it renews.
func (s *Service) seriesFacts(certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate, renews bool) grantstate.Grant {
	g := s.certificateFacts(certificate, record)
	signer, fromSigner := s.FindSigner(record.Spec.SignerName), record.Spec.SelfRenewal.Token == ""
	switch {
	case signer == nil && (fromSigner || renews):
		g.MissingSigner = record.Spec.SignerName
	case fromSigner && !signer.SelfRenewal():
		g.LostPermission = fmt.Sprintf("signer %q no longer allows self-renewal", record.Spec.SignerName)
	}
	return g
}

// becomesLogin reports whether a renewal turns a certificate into a login, although no administrator has allowed that.
func (s *Service) becomesLogin(issuer keyring.Key, signed issuance.Signed) bool {
	if issuer.ID() == signed.Signer.KeyID() || !certs.AllowsClientAuth(signed.Certificate) {
		return false
	}
	name, next, found := s.Catalog.Issuer(signed.Certificate)
	authority, _ := s.Catalog.Get(name)
	allowed := next.AllowLogins || authority.Config.AllowLogins
	return found && !allowed && s.GrantsLogins(next.Chain) && !s.GrantsLogins(issuer.Chain)
}
