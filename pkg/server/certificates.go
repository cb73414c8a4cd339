// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"crypto"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	restclient "k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/controllermanager"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
	revocationstorage "github.com/pinnace-io/pinnace/pkg/registry/pki/certificaterevocation/storage"
)

// certificateServices are the components behind the pki.pinnace.dev API: records, revocation and CRLs.
type certificateServices struct {
	// group and csrGroup are the served names of that API and of the CSRs.
	group, csrGroup string
	catalog         *cacontroller.Catalog
	etcd            revocation.Etcd
	records         certrecords.Client
	revocations     *revocation.Mirror
	crls            *revocation.CRLs
	// enforcer and clientCA are set in standalone mode. In aggregated mode, kube-apiserver authenticates clients.
	enforcer *revocation.Enforcer
	clientCA dynamiccertificates.CAContentProvider
}

// configClock follows Config.Clock, which may be replaced until Complete.
type configClock struct{ config *Config }

func (c configClock) Now() time.Time                  { return c.config.Clock.Now() }
func (c configClock) Since(t time.Time) time.Duration { return c.config.Clock.Since(t) }

// applyCertificateServices sets c.certificates if the server serves CSRs.
func (c *Config) applyCertificateServices(ctx context.Context) error {
	o := c.options.Certificates
	served, err := c.servedAs(schema.GroupVersion(pkiv1alpha1.GroupVersion))
	csrs, csrErr := c.servedAs(certificatesv1.SchemeGroupVersion)
	if err != nil || csrErr != nil {
		if o.CRLAddress != "" {
			return errors.New("--crl-address: this server does not serve CSRs")
		}
		return nil
	}
	s := &certificateServices{group: served.Group, csrGroup: csrs.Group, catalog: &cacontroller.Catalog{}, revocations: revocation.NewMirror(c.options.Embedded())}
	s.etcd = c.backend.(revocation.Etcd) // both backends implement it
	c.certificates = s
	client, err := c.pkiClient("certificate-records")
	if err != nil {
		return err
	}
	s.records = certrecords.Client{API: client.IssuedCertificates()}
	s.crls = &revocation.CRLs{Catalog: s.catalog, Mirror: s.revocations, Clock: configClock{c}}

	// A hook's context lasts until requests have drained, so revocations keep taking effect during shutdown.
	c.postStartHooks = append(c.postStartHooks, postStartHook{"load-certificate-revocations", func(ctx genericapiserver.PostStartHookContext) error {
		go s.revocations.Run(ctx)
		if s.enforcer != nil {
			go s.enforcer.Run(ctx)
		}
		s.revocations.WaitLoaded(ctx)
		return nil
	}})
	c.tasks = append(c.tasks, certrecords.Cleaner{
		Records: s.records, Revocations: s.revocations, RevocationsAPI: client.CertificateRevocations(), Retention: o.RecordRetention, Clock: configClock{c},
	}.Run)

	if o.CRLAddress != "" {
		if c.crlListener, err = new(net.ListenConfig).Listen(ctx, "tcp", o.CRLAddress); err != nil {
			return fmt.Errorf("--crl-address: %w", err)
		}
		c.tasks = append(c.tasks, func(ctx context.Context) { s.crls.Serve(ctx, c.crlListener) })
	}
	return nil
}

// pkiClient connects an in-process component to the pki.pinnace.dev API of this server.
func (c *Config) pkiClient(userAgent string) (pkiclient.Interface, error) {
	return pkiclient.New(restclient.AddUserAgent(c.controllerClientConfig(), userAgent), c.certificates.group)
}

func (c *Config) authoritiesConfig() controllermanager.AuthoritiesConfig {
	if c.certificates == nil {
		return controllermanager.AuthoritiesConfig{}
	}
	return controllermanager.AuthoritiesConfig{Catalog: c.certificates.catalog, Client: c.pkiClient}
}

// compromisedKeys returns the keys that the signers must refuse.
func (c *Config) compromisedKeys() func(crypto.PublicKey) bool {
	if c.certificates == nil {
		return nil
	}
	return c.certificates.revocations.Compromised
}

// extendCertificateEndpoints adds what needs I/O, and so cannot be in a strategy, to the generated endpoints of a group.
func (c *Config) extendCertificateEndpoints(storage map[string]rest.Storage) error {
	const status, revocations = "certificatesigningrequests/status", "certificaterevocations"
	s := c.certificates
	if s == nil {
		return nil
	}
	if endpoint, ok := storage[status].(certificatesigningrequest.StatusEndpoint); ok {
		storage[status] = certificatesigningrequest.CountIssued(certrecords.WithRecording(endpoint, s.records, s.revocations.CheckKey))
	}
	if endpoint, ok := storage[revocations].(*revocationstorage.REST); ok {
		options, err := c.Generic.RESTOptionsGetter.GetRESTOptions(schema.GroupResource{Group: s.group, Resource: revocations}, endpoint.New())
		if err != nil {
			return err
		}
		s.revocations.Open(s.etcd, options)
		storage[revocations] = revocation.Config{
			Group: s.group, CSRGroup: s.csrGroup, Catalog: s.catalog, Records: s.records, Mirror: s.revocations,
			ClientCA: s.clientCA, Authorizer: c.Generic.Authorization.Authorizer, Clock: c.Clock,
		}.Endpoint(endpoint)
		storage["certificateauthorities/crl"] = s.crls.Subresource(s.group)
	}
	return nil
}

// withRevocationCheck adds the enforcer's filter, if there is one.
func (c *Config) withRevocationCheck(handler http.Handler, config *genericapiserver.Config) http.Handler {
	if c.certificates == nil || c.certificates.enforcer == nil {
		return handler
	}
	return c.certificates.enforcer.Filter(handler, config.Serializer, config.LongRunningFunc)
}
