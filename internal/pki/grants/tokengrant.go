// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"bytes"
	"context"
	"crypto/x509"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	"github.com/pinnace-io/pinnace/internal/userfile"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
)

// commitTimeout limits the write that uses up a token.
const commitTimeout = 10 * time.Second

// tokenGrant yields the one certificate of an EnrollmentToken.
type tokenGrant struct {
	*Service
	token *pkiv1alpha1.EnrollmentToken
	// previous is the earlier response, if the token has been used for the same key.
	previous *pkiv1alpha1.CertificateIssuanceStatus
	// omitsUsages is true if the request has only some of the token's usages.
	omitsUsages bool
}

// findTokenGrant accepts a used token only for the key of its certificate, which lets a machine recover from a lost response.
func (s *Service) findTokenGrant(ctx context.Context, token *pkiv1alpha1.EnrollmentToken, repeated *pkiv1alpha1.CertificateIssuance) (issuance.Grant, error) {
	if token.Status.UseTime == nil {
		return &tokenGrant{Service: s, token: token}, nil
	}
	records, err := s.Records.FindSerial(ctx, token.Status.SerialNumber)
	if err == nil {
		err = s.Revocations.Confirm(ctx)
	}
	if err != nil {
		return nil, unavailable(err)
	}
	request, err := certificates.ParseRequest(repeated.Spec.Request)
	if err != nil || len(records) != 1 || repeated.Spec.SignerName != token.Spec.SignerName || s.checkTokenNames(request, token) != nil {
		return nil, errUsed(token)
	}
	certificate, err := x509.ParseCertificate(records[0].Spec.Certificate)
	if err != nil || !bytes.Equal(certificate.RawSubjectPublicKeyInfo, request.RawSubjectPublicKeyInfo) {
		return nil, errUsed(token)
	}
	_, key, trusted := s.issuerOf(certificate)
	if !trusted || s.checkCertificate(certificate, &records[0]) != nil {
		return nil, errUsed(token)
	}
	intermediates := slices.DeleteFunc(slices.Clone(key.Chain), func(ca *x509.Certificate) bool { return ca.CheckSignatureFrom(ca) == nil })
	return &tokenGrant{Service: s, token: token, previous: &pkiv1alpha1.CertificateIssuanceStatus{
		Certificate:  userfile.EncodeCertificates(slices.Insert(intermediates, 0, certificate)...),
		SerialNumber: token.Status.SerialNumber, SelfRenewal: records[0].Spec.SelfRenewal != nil,
	}}, nil
}

func errUsed(token *pkiv1alpha1.EnrollmentToken) error {
	return unauthorized("the enrollment token was already used at %s, for certificate %s", formatTime(token.Status.UseTime.Time), token.Status.SerialNumber)
}

func (g *tokenGrant) Previous() *pkiv1alpha1.CertificateIssuanceStatus { return g.previous }

func (g *tokenGrant) Requester() pkiv1alpha1.Requester { return g.token.Status.Creator }

func (g *tokenGrant) Check(_ context.Context, spec *certificatesv1.CertificateSigningRequestSpec, _ *signing.Signer) error {
	allowed := g.token.Spec
	if g.token.Status.UseTime != nil {
		return errUsed(g.token)
	}
	if spec.SignerName != allowed.SignerName {
		return g.forbidden("the token is for signer %q", allowed.SignerName)
	}
	if !isSubset(spec.Usages, allowed.Usages) {
		return g.forbidden("the token allows only the usages %q", allowed.Usages)
	}
	g.omitsUsages = !isSubset(allowed.Usages, spec.Usages)
	request, err := certificates.ParseRequest(spec.Request)
	if err != nil {
		return g.forbidden("parsing spec.request: %v", err)
	}
	if limit := allowed.ExpirationSeconds; limit != nil && (spec.ExpirationSeconds == nil || *spec.ExpirationSeconds > *limit) {
		spec.ExpirationSeconds = new(*limit)
	}
	return g.checkTokenNames(request, g.token)
}

func (s *Service) checkTokenNames(request *x509.CertificateRequest, token *pkiv1alpha1.EnrollmentToken) error {
	// Encode the token's names, because one name can be written in several ways.
	allowed, err := enrollauth.RequestTemplate(token.Spec.Subject, token.Spec.SubjectAltNames)
	if err != nil {
		return s.forbidden("the token is invalid: %v", err)
	}
	return s.checkNames("the token", names{request.RawSubject, request.Extensions}, names{allowed.RawSubject, allowed.ExtraExtensions})
}

func (g *tokenGrant) Complete(_ context.Context, certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate) error {
	switch limit := g.token.Spec.ExpirationSeconds; {
	case certificate.IsCA || len(copiedExtensions(certificate)) > 0:
		return g.forbidden("a token yields neither a CA certificate nor requested extensions")
	case g.omitsUsages && (certificate.KeyUsage == 0 || len(certificate.ExtKeyUsage) == 0):
		return g.forbidden("the certificate would be valid for any usage; request the usages %q", g.token.Spec.Usages)
	case limit != nil && validity(certificate)-backdate > time.Duration(*limit)*time.Second:
		return g.forbidden("the signer's minDuration exceeds the lifetime that the token allows, %s", time.Duration(*limit)*time.Second)
	}
	if g.token.Spec.SelfRenewal {
		record.Spec.SelfRenewal = &pkiv1alpha1.SelfRenewal{Origin: record.Spec.SerialNumber, Token: g.token.Name, Requester: g.Requester()}
	}
	return nil
}

// Commit uses up the token. etcd's compare-and-swap lets only one request of all replicas succeed. The write continues if the
// client goes away, so that the token is not used up without its record.
func (g *tokenGrant) Commit(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(asServer(ctx)), commitTimeout)
	defer cancel()
	errDeleted := unauthorized("the enrollment token was deleted")
	use := func(_ context.Context, _, stored runtime.Object) (runtime.Object, error) {
		token := stored.(*pkiv1alpha1.EnrollmentToken).DeepCopy()
		if token.UID != g.token.UID {
			return nil, errDeleted
		} else if token.Status.UseTime != nil {
			return nil, errUsed(token)
		}
		token.Status.UseTime, token.Status.SerialNumber = new(metav1.NewTime(g.Clock.Now())), record.Spec.SerialNumber
		return token, g.checkUnexpired(token)
	}
	_, _, err := g.tokens.Update(ctx, g.token.Name, rest.DefaultUpdatedObjectInfo(nil, use), nil, nil, false, &metav1.UpdateOptions{})
	switch {
	case apierrors.IsNotFound(err):
		return errDeleted
	case err != nil && !apierrors.IsUnauthorized(err):
		return unavailable(err)
	}
	return err
}
