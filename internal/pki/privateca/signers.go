// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"fmt"
	"path/filepath"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
	pkicontrollers "github.com/pinnace-io/pinnace/internal/pki/controllers"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/server"
)

// newSigners returns the controllers that approve, sign and delete CSRs, or nil if the server runs none.
func (s *services) newSigners(ctx context.Context) (*server.Signers, error) {
	if s.core.Aggregated != nil && s.config.SignersFile == "" {
		return nil, nil
	}
	clientCAs, err := s.core.TrustedCAs(ctx)
	if err != nil {
		return nil, fmt.Errorf("--signers-config: %w", err)
	}
	options := signing.Options{ClientCAs: clientCAs, Clock: clock.RealClock{}, Compromised: s.revocations.Compromised}
	if s.core.Aggregated != nil {
		return s.newAggregatedSigners(ctx, options)
	}
	return s.newStandaloneSigners(ctx, options)
}

func (s *services) newStandaloneSigners(ctx context.Context, options signing.Options) (*server.Signers, error) {
	core := s.core
	options.Dir = filepath.Join(core.DataDir, datadir.PKIDir, localca.AuthoritiesDir)
	csr, err := pkicontrollers.NewStandalone(ctx, pkicontrollers.StandaloneConfig{
		ClientConfig:          core.ClientConfig(),
		Informers:             core.Informers,
		Enabled:               core.Standalone.RunsController,
		Authorizer:            func() authorizer.Authorizer { return core.Generic.Authorization.Authorizer }, // set later, and callers may replace it
		Replicated:            !core.Embedded(),
		SignersFile:           s.config.SignersFile,
		ApproveNodes:          s.config.ApproveNodes,
		OnlyKubernetesSigners: s.config.OnlyKubernetesSigners,
		CAs:                   core.OwnCA.Authorities(),
		Binding:               s.config.newBinding(core.Database, binding.DataDir(core.DataDir)),
		Signing:               options,
		Authorities:           s.authoritiesConfig(),
	})
	if err != nil {
		return nil, fmt.Errorf("configuring controllers: %w", err)
	} else if csr == nil {
		return nil, nil
	}
	if core.Standalone.RunsController(signer.Name) {
		datadir.WarnIfCAsUnused(klog.FromContext(ctx), core.DataDir, s.hasCA)
	}
	// The leader must not sign with a key whose retirement it may have missed.
	checks := []healthz.HealthChecker{s.enforcer.ReadyCheck()}
	return &server.Signers{Elected: controllers.Elected{Lead: csr.Lead, Run: csr.Run}, KeyChecks: checks}, nil
}

func (s *services) newAggregatedSigners(ctx context.Context, options signing.Options) (*server.Signers, error) {
	core := s.core
	csr, err := pkicontrollers.NewAggregated(ctx, pkicontrollers.AggregatedConfig{
		Host:         core.HostConfig,
		Namespace:    core.Aggregated.Namespace,
		Service:      core.Aggregated.Service,
		GroupVersion: s.groups.csr,
		CSRClient: func(userAgent string) (rest.Interface, error) {
			config := rest.AddUserAgent(core.ClientConfig(), userAgent)
			config.ContentType = runtime.ContentTypeProtobuf
			return kubegroups.NewRenamedClient(config, core.Scheme.Codecs, certificatesv1.SchemeGroupVersion, s.groups.csr)
		},
		SignersFile: s.config.SignersFile,
		Signing:     options,
		Authorities: s.authoritiesConfig(),
		Bind:        func(claims binding.ClaimStore) *binding.Binding { return s.config.newBinding(core.Database, claims) },
	})
	if err != nil {
		return nil, err
	}
	return &server.Signers{Elected: controllers.Elected{Lead: csr.Lead, Run: csr.Run}}, nil
}

// checkTakeover warns if the server has taken over certificates.k8s.io. With renamed groups, it fails if the signers would use the
// CAs of a former takeover without their revocations.
func (s *services) checkTakeover(ctx context.Context) error {
	switch cluster := s.core.Aggregated; {
	case cluster == nil:
		return nil
	case cluster.GroupSuffix == "":
		klog.FromContext(ctx).Error(nil, "A takeover ends with Kubernetes 1.38, which does not start with the takeover flags; "+
			"move to renamed groups with nativeRequests before you upgrade", "group", certificatesv1.GroupName, "steps", "docs/operations/takeover.md")
		return nil
	}
	return revocation.CheckFormerGroup(ctx, s.core.Backend.KV(), s.core.EtcdPrefix(), s.groups.pki.Group, s.catalog.All())
}
