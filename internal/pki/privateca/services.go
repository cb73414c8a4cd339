// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package privateca assembles the components that back the pki.pinnace.dev API on every replica: issuance, records,
// revocations and CRLs. Package controllers has the components that run only on the leader.
package privateca

import (
	"context"
	"crypto"
	"crypto/x509"
	"net"
	"net/http"
	"net/url"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/server/healthz"
	restclient "k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	etcdrollback "github.com/pinnace-io/pinnace/internal/etcd/rollback"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/acme"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	pkicontrollers "github.com/pinnace-io/pinnace/internal/pki/controllers"
	"github.com/pinnace-io/pinnace/internal/pki/grants"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	"github.com/pinnace-io/pinnace/internal/pki/keyprogram"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// Config configures Services. All fields are required.
type Config struct {
	// Group and CSRGroup are the names under which pki.pinnace.dev and certificates.k8s.io are served.
	Group, CSRGroup string
	// ClientConfig returns a new loopback client config.
	ClientConfig func() *restclient.Config
	Etcd         revocation.Etcd
	// EmbeddedEtcd is true if no other process writes to Etcd.
	EmbeddedEtcd bool
	// Retention is how long records and revocations are kept after their certificate expires.
	Retention time.Duration
	// ShortenRenewed is passed to the cleaner.
	ShortenRenewed bool
	CRLLifetime    time.Duration
	// ACMEURL is nil if ACME is off. ACMEServingSigner issues the certificate of its listener.
	ACMEURL           *url.URL
	ACMEServingSigner string
	// KeyProgramDir holds the programs that sign with external keys. It may be empty.
	KeyProgramDir string
	EtcdPrefix    string
	Hold          rollback.Hold
	// SteadyClock decides when expired objects and retiring keys are removed.
	Clock, SteadyClock clock.PassiveClock
	Scheme             *scheme.Scheme
	// Rollback is nil for embedded etcd.
	Rollback *etcdrollback.Monitor
}

// Services holds the state that the endpoints, the signers and authentication share.
type Services struct {
	config        Config
	catalog       *cacontroller.Catalog
	records       certrecords.Client
	csrRecords    csrRecords
	revocations   *revocation.Mirror
	index         *revocation.Index
	crls          *revocation.CRLs
	cleaner       certrecords.Cleaner
	checker       *grants.Checker
	acme          *acme.Server
	intermediates cacontroller.Intermediates
	// enforcer and clientCA are set by the Enforce method, in standalone mode only. In aggregated mode, kube-apiserver
	// authenticates clients.
	enforcer *revocation.Enforcer
	clientCA dynamiccertificates.CAContentProvider
	// logins is nil unless GuardLogins was called.
	logins *rollback.LoginGuard
	// signers is nil if this server does not run the signing controller.
	signers *issuance.Signers
	// enrollment is nil in aggregated mode.
	enrollment *grants.Service
	// bootstrapTokens is nil unless the server accepts those.
	bootstrapTokens *grantstate.BootstrapTokens
	grants          *grantstate.Inventory
	// updateAuthorities makes the leader update the status of the CAs.
	updateAuthorities func()
	// checkCAFiles is nil if signers is. It reads from authorities.
	checkCAFiles func(context.Context, pkicontrollers.StoredStatus) error
	authorities  rest.Getter
}

// New creates the services. The caller must also call ExtendEndpoints, register PostStartHook and start RunCleaner.
func New(c Config) (*Services, error) {
	s := &Services{config: c, catalog: &cacontroller.Catalog{}, revocations: revocation.NewMirror(c.EmbeddedEtcd)}
	s.updateAuthorities = func() {}
	s.grants = &grantstate.Inventory{Server: &grantstate.Server{Catalog: s.catalog, Revocations: s.revocations, Hold: c.Hold, Clock: c.Clock}}
	if !c.EmbeddedEtcd {
		s.revocations.BeforeRelist = c.Rollback.BeforeRelist(c.Hold.DetectRestore)
	}
	client, err := s.client("certificate-records")
	if err != nil {
		return nil, err
	}
	s.records = certrecords.Client{API: client.IssuedCertificates()}
	s.csrRecords = csrRecords{IssuedCertificateInterface: s.records.API, stale: c.Rollback.Stale}
	s.index = revocation.NewIndex(s.records, c.EmbeddedEtcd)
	s.crls = &revocation.CRLs{Catalog: s.catalog, Mirror: s.revocations, Clock: c.Clock, Lifetime: c.CRLLifetime}
	s.checker = &grants.Checker{Catalog: s.catalog, Revocations: s.revocations, CRLLifetime: c.CRLLifetime, Clock: c.Clock}
	s.cleaner = certrecords.Cleaner{
		Records: s.records, Revocations: s.revocations, RevocationsAPI: client.CertificateRevocations(), Scan: s.index.Scan,
		Retention: c.Retention, ShortenRenewed: c.ShortenRenewed, GracePeriod: s.gracePeriod, Clock: c.SteadyClock,
	}
	s.intermediates = cacontroller.Intermediates{
		Group: c.Group, Catalog: s.catalog, Programs: keyprogram.New(c.KeyProgramDir), Clock: c.Clock,
	}
	s.acme, err = s.newACME()
	s.grants.Listers = append(s.grants.Listers, s.acme.ListCredentials)
	return s, err
}

func (s *Services) client(userAgent string) (pkiclient.Interface, error) {
	return pkiclient.New(restclient.AddUserAgent(s.config.ClientConfig(), userAgent), s.config.Group)
}

// Authorities returns the configuration that the signing controllers need to expose their CAs in the pki.pinnace.dev API.
func (s *Services) Authorities() pkicontrollers.AuthoritiesConfig {
	return pkicontrollers.AuthoritiesConfig{
		Catalog: s.catalog, Client: s.client, Recorder: s.recorder(), Serve: func(signers *issuance.Signers) { s.signers = signers },
		Programs: s.intermediates.Programs, Manage: func(store cacontroller.Store, update func()) {
			s.intermediates.Store, s.updateAuthorities = store, update
		},
		AtStartup:    func(check func(context.Context, pkicontrollers.StoredStatus) error) { s.checkCAFiles = check },
		TryListeners: s.acme.TryAuthority, ListenerProblem: s.listenerProblem, LastUse: s.lastUse, SteadyClock: s.config.SteadyClock,
	}
}

// CheckCAFiles checks the CA files that have changed while no server ran. Call it after ExtendEndpoints, and before serving.
func (s *Services) CheckCAFiles(ctx context.Context) error {
	if s.checkCAFiles == nil {
		return nil
	}
	return s.checkCAFiles(ctx, func(ctx context.Context, name string) (pkiv1alpha1.CertificateAuthorityStatus, error) {
		stored, err := s.authorities.Get(requestctx.WithServerUser(ctx), name, &metav1.GetOptions{})
		if authority, ok := stored.(*pkiv1alpha1.CertificateAuthority); ok && err == nil {
			return authority.Status, nil
		}
		if apierrors.IsNotFound(err) || revocation.IsUnreadable(err) { // only a running server can delete a corrupt object
			err = nil
		}
		return pkiv1alpha1.CertificateAuthorityStatus{}, err
	})
}

func (s *Services) recorder() certrecords.Recorder {
	return certrecords.Recorder{Records: s.records, CheckKey: s.revocations.CheckKey, SelfRenewal: func(name string) (time.Duration, bool) {
		if signer := s.findSigner(name); signer != nil {
			return signer.Lifetime(nil), signer.SelfRenewal()
		}
		return 0, false
	}}
}

func (s *Services) lastUse(ctx context.Context, ca *x509.Certificate) (time.Time, error) {
	return certrecords.LastUse(s.index.Scan(ctx), ca, func(signer string) time.Duration {
		if period, known := s.gracePeriod(signer); known {
			return period
		}
		return signers.MaxRenewalGracePeriod // the signer may come back
	})
}

func (s *Services) grantsLogins(chain []*x509.Certificate) bool { return s.signers.GrantsLogins(chain) }

// findSigner returns nil if this server does not run the named signer.
func (s *Services) findSigner(name string) *signing.Signer { return s.signers.Find(name) }

func (s *Services) gracePeriod(name string) (_ time.Duration, known bool) {
	signer := s.findSigner(name)
	return signer.RenewalGracePeriod(), signer != nil
}

// HasCA reports whether the named CA is loaded.
func (s *Services) HasCA(name string) bool {
	_, loaded := s.catalog.Get(name)
	return loaded
}

// Compromised reports whether a key was revoked for keyCompromise, in which case the signers must refuse it.
func (s *Services) Compromised(key crypto.PublicKey) bool { return s.revocations.Compromised(key) }

// Enforce makes a standalone server reject revoked client certificates. Call it after authentication is configured.
// extraCA is the CA from --client-ca-file, or nil. The returned task replaces the admin certificate if it is revoked.
func (s *Services) Enforce(config *genericapiserver.Config, ca *localca.Manager, extraCA dynamiccertificates.CAContentProvider) (task func(context.Context)) {
	s.catalog.Own, s.clientCA = ca.Ring, extraCA
	s.enforcer = revocation.NewEnforcer(s.revocations, config.SecureServing.ClientCA)
	s.enforcer.KeysConfirmedAt, s.enforcer.FindRecord = ca.KeysConfirmedAt, s.index.SeriesRecord
	s.enforcer.IsOwn = s.isOwn
	if s.logins != nil {
		s.enforcer.CheckRestore = s.logins.Check
	}
	config.Authentication.Authenticator = s.enforcer.Authenticator(config.Authentication.Authenticator)
	config.AddReadyzChecks(s.ReadyCheck())
	return func(ctx context.Context) { ca.ReplaceRevokedAdmin(ctx, s.revocations) }
}

// ReadyCheck returns a check that fails while this replica may have missed a revocation or the retirement of a CA key. Call
// Enforce first.
func (s *Services) ReadyCheck() healthz.HealthChecker { return s.enforcer.ReadyCheck() }

// Filter adds the revocation check and the routes for grants, if Enforce was called. It must run after authorization.
func (s *Services) Filter(handler http.Handler, config *genericapiserver.Config) http.Handler {
	if s.enforcer == nil {
		return handler
	}
	handler = s.grants.Filter(s.config.Hold.WithEndpoint(handler, config.Serializer))
	if s.bootstrapTokens != nil {
		handler = s.bootstrapTokens.Filter(handler, s.enforcer.EndWhen)
	}
	return s.enforcer.Filter(handler, config.Serializer, config.LongRunningFunc)
}

// PostStartHook starts mirroring and enforcing revocations, and waits until they are loaded. The hook's context is not canceled
// until requests have drained, so new revocations still take effect during shutdown.
func (s *Services) PostStartHook(ctx genericapiserver.PostStartHookContext) error {
	go s.revocations.Run(ctx)
	go s.index.Run(ctx)
	go s.grants.ExportMetrics(ctx)
	if s.enforcer != nil {
		go s.enforcer.Run(ctx)
	}
	s.revocations.WaitLoaded(ctx)
	return nil
}

// RunCleaner deletes expired records and revocations until ctx is done.
func (s *Services) RunCleaner(ctx context.Context) { s.cleaner.Run(ctx) }

// CRLListener returns the listener that serves the CRLs over plain HTTP.
func (s *Services) CRLListener(listener net.Listener) serving.Listener {
	return s.crls.Listener(listener)
}
