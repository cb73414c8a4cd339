// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package grants lets machines without a login get certificates from a standalone server: the first one with an EnrollmentToken,
// and later ones with the key of the previous certificate. Package enrollauth defines their credentials.
package grants

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/time/rate"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/utils/clock"
	"k8s.io/utils/lru"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	tokenstorage "github.com/pinnace-io/pinnace/internal/pki/registry/pki/enrollmenttoken/storage"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

// The resources of the pki.pinnace.dev group.
const (
	tokensResource      = "enrollmenttokens"
	issuancesResource   = "certificateissuances"
	recordsResource     = "issuedcertificates"
	authoritiesResource = "certificateauthorities"
)

// Revocations is this replica's copy of the revocations.
type Revocations interface {
	// Confirm waits until the copy has every revocation that was acknowledged before the call.
	Confirm(ctx context.Context) error
	Compromised(key crypto.PublicKey) bool
	Lookup(certificate *x509.Certificate) *pkiv1alpha1.CertificateRevocation
	OriginRevoked(origin string) bool
}

// Config configures a Service. All fields are required.
type Config struct {
	// Group and CSRGroup are the names under which pki.pinnace.dev and certificates.k8s.io are served.
	Group, CSRGroup string
	Catalog         *cacontroller.Catalog
	Records         certrecords.Client
	// RecordsWithName returns up to limit records that have one of the names.
	RecordsWithName func(_ context.Context, subject string, sans []string, limit int) ([]*pkiv1alpha1.IssuedCertificate, error)
	RecordsWithKey  func(context.Context, *x509.Certificate) ([]*pkiv1alpha1.IssuedCertificate, error)
	Revocations     Revocations
	// EndWhen cancels a watch once invalid returns true or the revocations are out of date, until stop is called.
	EndWhen func(ctx context.Context, invalid func() bool) (_ context.Context, stop func())
	State   *grantstate.Server
	// GrantsLogins reports whether client certificates from the CA with a chain may log in.
	GrantsLogins func(chain []*x509.Certificate) bool
	// FindSigner returns nil for a signer that this server does not run.
	FindSigner func(name string) *signing.Signer
	// SingleReplica is true if no other process can change a CA.
	SingleReplica bool
	// SteadyClock decides when expired tokens are deleted.
	Clock, SteadyClock clock.PassiveClock
}

// Service authenticates and authorizes the holders of tokens and certificates, and limits what they are issued.
type Service struct {
	Config
	// Endpoint sets authorizer, tokens and authorities.
	authorizer  authorizer.Authorizer
	tokens      *tokenstorage.REST
	authorities rest.Getter
	// uncachedLookups limits the reads from etcd that unknown tokens can cause.
	uncachedLookups *rate.Limiter
	// unknownIssuerLookups does the same for certificates of unknown CAs.
	unknownIssuerLookups *rate.Limiter
	// invalidCertificates holds the hashes of the certificates that such a lookup has found to be invalid.
	invalidCertificates *lru.Cache
	renewals            renewalLimits
}

// New returns a Service. The caller must install Authenticator, Authorizer, Filter, WithRoots and Admission, call Endpoint, and start Run.
func New(c Config) *Service {
	return &Service{
		Config: c, renewals: newRenewalLimits(), invalidCertificates: lru.New(maxInvalidCertificates),
		uncachedLookups: rate.NewLimiter(20, 100), unknownIssuerLookups: rate.NewLimiter(20, 100),
	}
}

// Endpoint returns the endpoint of EnrollmentTokens.
func (s *Service) Endpoint(generated *tokenstorage.REST, authorities, records rest.Getter, config *genericapiserver.Config) rest.Storage {
	if records != nil {
		s.Records.API = directRecords{s.Records.API, records}
	}
	s.tokens, s.authorities, s.authorizer = generated, authorities, config.Authorization.Authorizer
	return &tokenEndpoint{REST: generated, check: s.checkNewToken, setStates: s.setStates}
}

// directRecords reads a record from its storage, which saves a request for each request of a holder.
type directRecords struct {
	typed.IssuedCertificateInterface
	storage rest.Getter
}

func (d directRecords) Get(ctx context.Context, name string, options metav1.GetOptions) (*pkiv1alpha1.IssuedCertificate, error) {
	record, err := d.storage.Get(requestctx.WithServerUser(ctx), name, &options)
	if err != nil {
		return nil, err
	}
	return record.(*pkiv1alpha1.IssuedCertificate), nil
}

// Find implements issuance.Grants.
func (s *Service) Find(ctx context.Context) (issuance.Grant, error) {
	switch h := holderFrom(ctx); {
	case h == nil:
		return nil, nil
	case h.token != nil:
		return &tokenGrant{Service: s, token: h.token}, nil
	case h.record != nil:
		return &renewalGrant{Service: s, old: h.certificate, record: h.record, issuer: h.issuer}, nil
	}
	return nil, errors.New("the credential has not been checked")
}

// Admission applies a grant's limit to a CertificateIssuance, so that the plugins after it see the lifetime that will be signed.
// The endpoint enforces the limit.
func (s *Service) Admission() admission.Interface { return lifetimePlugin{s} }

type lifetimePlugin struct{ *Service }

func (lifetimePlugin) Handles(operation admission.Operation) bool {
	return operation == admission.Create
}

func (p lifetimePlugin) Admit(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	requested, ok := a.GetObject().(*pkiv1alpha1.CertificateIssuance)
	if !ok {
		return nil
	}
	grant, err := p.Find(ctx)
	if grant != nil {
		requested.Spec.ExpirationSeconds = grant.LimitLifetime(ctx, requested.Spec.ExpirationSeconds)
	}
	return err
}

// WithRoots serves the roots of a CA to a client that knows the fingerprint of one. It runs before authentication, because the
// client may send its token only after it has verified the server. Other requests go to next.
func (s *Service) WithRoots(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fingerprint, found := strings.CutPrefix(r.URL.Path, enrollauth.RootsPath); found && r.Method == http.MethodGet {
			for _, authority := range s.Catalog.All() {
				roots := authority.Ring.Roots()
				if slices.ContainsFunc(roots, func(root *x509.Certificate) bool { return enrollauth.Fingerprint(root) == fingerprint }) {
					w.Header().Set("Content-Type", "application/x-pem-file")
					w.Header().Set("Cache-Control", "no-cache, private")
					w.Header().Set("Connection", "close")                 // as for anonymous HTTP/2 clients
					_, _ = w.Write(userfile.EncodeCertificates(roots...)) // fails only if the client is gone
					return
				}
			}
		}
		next.ServeHTTP(w, r)
	})
}

// forbidden refuses an issuance that goes beyond its grant.
func (s *Service) forbidden(format string, args ...any) error {
	return apierrors.NewForbidden(schema.GroupResource{Group: s.Group, Resource: issuancesResource}, "", fmt.Errorf(format, args...))
}

// unauthorized tells a client that has proven its credential why that is no longer valid.
func unauthorized(format string, args ...any) error {
	return apierrors.NewUnauthorized(fmt.Sprintf(format, args...))
}

func unavailable(err error) error {
	return apierrors.NewServiceUnavailable("the credential cannot be checked now: " + err.Error())
}
