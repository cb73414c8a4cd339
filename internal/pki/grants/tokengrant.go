// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// The write that uses up a token is attempted up to commitAttempts times, for commitTimeout each.
const (
	commitAttempts = 3
	commitTimeout  = 5 * time.Second
	commitPause    = 500 * time.Millisecond
)

// tokenGrant yields the one certificate of an EnrollmentToken.
type tokenGrant struct {
	*Service
	token *pkiv1alpha1.EnrollmentToken
}

func (g *tokenGrant) Requester() pkiv1alpha1.Requester { return g.token.Status.Creator }

func (*tokenGrant) Approved() bool { return false }

// Previous accepts a used token only for the key of its certificate, which lets a machine recover from a lost response.
func (g *tokenGrant) Previous(ctx context.Context, repeated *pkiv1alpha1.CertificateIssuance) (*pkiv1alpha1.IssuedCertificate, []byte, error) {
	if g.token.Status.UseTime == nil {
		return nil, nil, nil
	}
	record, certificate, err := g.certificateOf(ctx, g.token)
	if err != nil {
		return nil, nil, err
	}
	request, err := certificates.ParseRequest(repeated.Spec.Request)
	_, key, trusted := g.Catalog.Issuer(certificate)
	if err != nil || !trusted || repeated.Spec.SignerName != g.token.Spec.SignerName || g.checkTokenNames(request, g.token) != nil ||
		!bytes.Equal(certificate.RawSubjectPublicKeyInfo, request.RawSubjectPublicKeyInfo) {
		return nil, nil, errUsed(g.token)
	}
	intermediates := slices.DeleteFunc(slices.Clone(key.Chain), func(ca *x509.Certificate) bool { return ca.CheckSignatureFrom(ca) == nil })
	return record, userfile.EncodeCertificates(slices.Insert(intermediates, 0, certificate)...), nil
}

// certificateOf returns the certificate of a used token. The token is valid only as long as that certificate is.
func (s *Service) certificateOf(ctx context.Context, token *pkiv1alpha1.EnrollmentToken) (*pkiv1alpha1.IssuedCertificate, *x509.Certificate, error) {
	record, err := s.Records.API.Get(ctx, token.Status.SerialNumber, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil, errUsed(token)
	} else if err == nil {
		err = s.Revocations.Confirm(ctx)
	}
	if err != nil {
		return nil, nil, unavailable(err)
	}
	certificate, err := certs.ParseStored(record.Spec.Certificate)
	if err != nil || s.checkCertificate(certificate, record) != nil {
		return nil, nil, errUsed(token)
	}
	return record, certificate, nil
}

func errUsed(token *pkiv1alpha1.EnrollmentToken) error {
	return unauthorized("the enrollment token was already used at %s, for certificate %s", printable.Time(token.Status.UseTime.Time), token.Status.SerialNumber)
}

func (g *tokenGrant) LimitLifetime(_ context.Context, requested *int32) *int32 {
	if limit := g.token.Spec.ExpirationSeconds; limit != nil {
		return atMost(requested, *limit)
	}
	return requested
}

func (g *tokenGrant) Check(ctx context.Context, spec certificatesv1.CertificateSigningRequestSpec) error {
	allowed := g.token.Spec
	if spec.SignerName != allowed.SignerName {
		return g.forbidden("the token is for signer %q", allowed.SignerName)
	}
	if !isSubset(spec.Usages, allowed.Usages) {
		return g.forbidden("the token allows only the usages %q", allowed.Usages)
	}
	facts, err := g.allTokenFacts(ctx, g.token, g.permissions())
	if err != nil {
		return err
	}
	if err := g.check(g.State.Cached(), facts); err != nil {
		return err
	}
	request, err := certificates.ParseRequest(spec.Request)
	if err != nil {
		return g.forbidden("parsing spec.request: %v", err)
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

func (g *tokenGrant) Complete(signed issuance.Signed) error {
	certificate, allowed := signed.Certificate, g.token.Spec
	switch limit := allowed.ExpirationSeconds; {
	case certificate.IsCA || len(requestedExtensions(signed)) > 0:
		return g.forbidden("a token yields neither a CA certificate nor requested extensions")
	case !isSubset(allowed.Usages, signed.CSR.Spec.Usages) && (certificate.KeyUsage == 0 || len(certificate.ExtKeyUsage) == 0):
		return g.forbidden("the certificate would be valid for any usage; request the usages %q", allowed.Usages)
	case limit != nil && certificate.NotAfter.Sub(certificate.NotBefore)-certs.Backdate > seconds(*limit):
		return g.forbidden("the signer's minDuration exceeds the lifetime that the token allows, %s", seconds(*limit))
	}
	if allowed.SelfRenewal {
		certrecords.AllowSelfRenewal(signed.Record, certificate, signed.CSR, signed.Signer.Lifetime(nil))
		signed.Record.Spec.SelfRenewal.Token = g.token.Name
	}
	return nil
}

// Commit uses up the token. A write that fails may still have been applied, so it is repeated until its outcome is
// known. That continues if the client goes away.
func (g *tokenGrant) Commit(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) (err error) {
	// The check of the certificate's key has just confirmed the revocations.
	if err := g.check(g.State.Cached(), tokenFacts(g.token)); err != nil {
		return err
	}
	for attempt := range commitAttempts {
		err = g.use(context.WithoutCancel(requestctx.WithServerUser(ctx)), record.Spec.SerialNumber)
		if err == nil || apierrors.IsUnauthorized(err) {
			return err
		}
		if status, ok := errors.AsType[*apierrors.StatusError](err); ok && attempt == 0 && status.Status().Code == http.StatusInsufficientStorage {
			return status // refused, so not applied
		}
		time.Sleep(commitPause)
	}
	return fmt.Errorf("using up the token: %v: %w", err, certrecords.ErrOutcomeUnknown) //nolint:errorlint // it must not become the response
}

// use marks the token as used, unless it already is for this certificate. etcd's compare-and-swap lets only one request
// of all replicas succeed.
func (g *tokenGrant) use(ctx context.Context, serial string) error {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	errDeleted := unauthorized("the enrollment token was deleted")
	mark := func(_ context.Context, _, stored runtime.Object) (runtime.Object, error) {
		token := stored.(*pkiv1alpha1.EnrollmentToken).DeepCopy()
		switch {
		case token.UID != g.token.UID:
			return nil, errDeleted
		case token.Status.SerialNumber == serial:
			return token, nil
		case token.Status.UseTime != nil:
			g.token = token // for Previous
			return nil, errUsed(token)
		}
		token.Status.UseTime, token.Status.SerialNumber = new(metav1.NewTime(g.Clock.Now())), serial
		return token, g.check(g.State.Cached(), tokenFacts(token))
	}
	_, _, err := g.tokens.Update(ctx, g.token.Name, rest.DefaultUpdatedObjectInfo(nil, mark), nil, nil, false, &metav1.UpdateOptions{})
	if apierrors.IsNotFound(err) {
		return errDeleted
	}
	return err
}
