// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"crypto/x509"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	restclient "k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/acme"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	pkicontrollers "github.com/pinnace-io/pinnace/internal/pki/controllers"
	"github.com/pinnace-io/pinnace/internal/pki/grants"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	"github.com/pinnace-io/pinnace/internal/pki/keyprogram"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/server"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// services holds what the endpoints, the signers and authentication share on every replica.
type services struct {
	config Config
	core   *server.Core
	groups groups
	state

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
	grants        *grantstate.Inventory
	// enforcer and enrollment are nil in aggregated mode.
	enforcer   *revocation.Enforcer
	enrollment *grants.Service
	// signers is nil if this server does not run the signing controller.
	signers *issuance.Signers
	// updateAuthorities makes the leader update the status of the CAs.
	updateAuthorities func()
	// checkCAFiles is nil if signers is. It reads from authorities.
	checkCAFiles func(context.Context, pkicontrollers.StoredStatus) error
	authorities  rest.Getter
}

func newServices(c Config, core *server.Core, groups groups, state state) (*services, error) {
	s := &services{config: c, core: core, groups: groups, state: state, catalog: &cacontroller.Catalog{}, updateAuthorities: func() {}}
	s.revocations = revocation.NewMirror(core.Settings.Embedded())
	s.grants = &grantstate.Inventory{Server: &grantstate.Server{Catalog: s.catalog, Revocations: s.revocations, Hold: s.hold, Clock: core.Settings.Clock}}
	if !core.Settings.Embedded() {
		s.revocations.BeforeRelist = core.Rollback.BeforeRelist(s.hold.DetectRestore)
	}
	client, err := s.client("certificate-records")
	if err != nil {
		return nil, err
	}
	s.records = certrecords.Client{API: client.IssuedCertificates()}
	s.csrRecords = csrRecords{IssuedCertificateInterface: s.records.API, stale: core.Rollback.Stale}
	s.index = revocation.NewIndex(s.records, core.Settings.Embedded())
	s.crls = &revocation.CRLs{Catalog: s.catalog, Mirror: s.revocations, Clock: core.Settings.Clock, Lifetime: c.CRLLifetime}
	s.checker = &grants.Checker{Catalog: s.catalog, Revocations: s.revocations, CRLLifetime: c.CRLLifetime, Clock: core.Settings.Clock}
	s.cleaner = certrecords.Cleaner{
		Records: s.records, Revocations: s.revocations, RevocationsAPI: client.CertificateRevocations(), Scan: s.index.Scan,
		Retention: c.Retention, ShortenRenewed: c.ShortenRenewed, GracePeriod: s.gracePeriod, Clock: s.steadyClock,
	}
	s.intermediates = cacontroller.Intermediates{
		Group: s.groups.pki.Group, Catalog: s.catalog, Programs: keyprogram.New(c.KeyProgramDir), Clock: core.Settings.Clock,
	}
	s.acme, err = s.newACME()
	s.grants.Listers = append(s.grants.Listers, s.acme.ListCredentials)
	return s, err
}

func (s *services) client(userAgent string) (pkiclient.Interface, error) {
	return pkiclient.New(restclient.AddUserAgent(s.core.ClientConfig(), userAgent), s.groups.pki.Group)
}

// authoritiesConfig returns the configuration that the signing controllers need to expose their CAs in the pki.pinnace.dev API.
func (s *services) authoritiesConfig() pkicontrollers.AuthoritiesConfig {
	return pkicontrollers.AuthoritiesConfig{
		Catalog: s.catalog, Client: s.client, Recorder: s.recorder(), Serve: func(signers *issuance.Signers) { s.signers = signers },
		Programs: s.intermediates.Programs, Manage: func(store cacontroller.Store, update func()) {
			s.intermediates.Store, s.updateAuthorities = store, update
		},
		AtStartup:    func(check func(context.Context, pkicontrollers.StoredStatus) error) { s.checkCAFiles = check },
		TryListeners: s.acme.TryAuthority, ListenerProblem: s.listenerProblem, LastUse: s.lastUse, SteadyClock: s.steadyClock,
	}
}

// checkChangedCAFiles checks the CA files that have changed while no server ran.
func (s *services) checkChangedCAFiles(ctx context.Context) error {
	if s.checkCAFiles == nil {
		return nil
	}
	err := s.checkCAFiles(ctx, func(ctx context.Context, name string) (pkiv1alpha1.CertificateAuthorityStatus, error) {
		stored, err := s.authorities.Get(requestctx.WithServerUser(ctx), name, &metav1.GetOptions{})
		if authority, ok := stored.(*pkiv1alpha1.CertificateAuthority); ok && err == nil {
			return authority.Status, nil
		}
		if apierrors.IsNotFound(err) || revocation.IsUnreadable(err) { // only a running server can delete a corrupt object
			err = nil
		}
		return pkiv1alpha1.CertificateAuthorityStatus{}, err
	})
	if err != nil {
		return fmt.Errorf("--signers-config: %w", err)
	}
	return nil
}

func (s *services) recorder() certrecords.Recorder {
	return certrecords.Recorder{Records: s.records, CheckKey: s.revocations.CheckKey, SelfRenewal: func(name string) (time.Duration, bool) {
		if signer := s.findSigner(name); signer != nil {
			return signer.Lifetime(nil), signer.SelfRenewal()
		}
		return 0, false
	}}
}

func (s *services) lastUse(ctx context.Context, ca *x509.Certificate) (time.Time, error) {
	return certrecords.LastUse(s.index.Scan(ctx), ca, func(signer string) time.Duration {
		if period, known := s.gracePeriod(signer); known {
			return period
		}
		return signers.MaxRenewalGracePeriod // the signer may come back
	})
}

func (s *services) grantsLogins(chain []*x509.Certificate) bool { return s.signers.GrantsLogins(chain) }

// findSigner returns nil if this server does not run the named signer.
func (s *services) findSigner(name string) *signing.Signer { return s.signers.Find(name) }

func (s *services) gracePeriod(name string) (_ time.Duration, known bool) {
	signer := s.findSigner(name)
	return signer.RenewalGracePeriod(), signer != nil
}

func (s *services) hasCA(name string) bool {
	_, loaded := s.catalog.Get(name)
	return loaded
}

// loadRevocations starts mirroring and enforcing revocations, and waits until they are loaded. The hook's context is not canceled
// until requests have drained, so new revocations still take effect during shutdown.
func (s *services) loadRevocations(ctx genericapiserver.PostStartHookContext) error {
	go s.revocations.Run(ctx)
	go s.index.Run(ctx)
	go s.grants.ExportMetrics(ctx)
	if s.enforcer != nil {
		go s.enforcer.Run(ctx)
	}
	s.revocations.WaitLoaded(ctx)
	return nil
}
