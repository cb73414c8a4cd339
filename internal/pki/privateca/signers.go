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
func (s *services) newSigners(ctx context.Context, keyChecks []healthz.HealthChecker) (*server.Signers, error) {
	cluster := s.core.Settings.Aggregated
	if cluster != nil && cluster.GroupSuffix == "" {
		klog.FromContext(ctx).Error(nil, "A takeover ends with Kubernetes 1.38, which does not start with the takeover flags; "+
			"move to renamed groups with nativeRequests before you upgrade", "group", certificatesv1.GroupName, "steps", "docs/operations/takeover.md")
	}
	if cluster != nil && s.config.SignersFile == "" {
		return nil, nil
	}
	clientCAs, err := s.core.TrustedCAs(ctx)
	if err != nil {
		return nil, fmt.Errorf("--signers-config: %w", err)
	}
	options := signing.Options{ClientCAs: clientCAs, Clock: clock.RealClock{}, Compromised: s.revocations.Compromised}
	if cluster != nil {
		return s.newAggregatedSigners(ctx, options)
	}
	return s.newStandaloneSigners(ctx, options, keyChecks)
}

func (s *services) newStandaloneSigners(ctx context.Context, options signing.Options, keyChecks []healthz.HealthChecker) (*server.Signers, error) {
	core := s.core
	options.Dir = filepath.Join(core.Settings.DataDir, datadir.PKIDir, localca.AuthoritiesDir)
	csr, err := pkicontrollers.NewStandalone(ctx, pkicontrollers.StandaloneConfig{
		ClientConfig:          core.ClientConfig(),
		Informers:             core.Informers,
		Enabled:               core.Settings.Standalone.RunsController,
		Authorizer:            func() authorizer.Authorizer { return core.Generic.Authorization.Authorizer }, // set later, and callers may replace it
		Replicated:            !core.Settings.Embedded(),
		SignersFile:           s.config.SignersFile,
		ApproveNodes:          s.config.ApproveNodes,
		OnlyKubernetesSigners: s.config.OnlyKubernetesSigners,
		CAs:                   core.OwnCA.Authorities(),
		Binding:               s.config.newBinding(core.Database, binding.DataDir(core.Settings.DataDir)),
		Signing:               options,
		Authorities:           s.authoritiesConfig(),
	})
	if err != nil {
		return nil, fmt.Errorf("configuring controllers: %w", err)
	} else if csr == nil {
		return nil, nil
	}
	if core.Settings.Standalone.RunsController(signer.Name) {
		datadir.WarnIfCAsUnused(klog.FromContext(ctx), core.Settings.DataDir, s.hasCA)
	}
	return &server.Signers{Lead: csr.Lead, Run: csr.Run, KeyChecks: keyChecks}, nil
}

func (s *services) newAggregatedSigners(ctx context.Context, options signing.Options) (*server.Signers, error) {
	core := s.core
	csr, err := pkicontrollers.NewAggregated(ctx, pkicontrollers.AggregatedConfig{
		Host:         core.HostConfig,
		Namespace:    core.Settings.Aggregated.Namespace,
		Service:      core.Settings.Aggregated.Service,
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
	// The CAs that were just loaded can be those of a former takeover, whose revocations are in another group.
	if err := revocation.CheckFormerGroup(ctx, core.Backend.KV(), core.Settings.EtcdPrefix(), s.groups.pki.Group, s.catalog.All()); err != nil {
		return nil, err
	}
	return &server.Signers{Lead: csr.Lead, Run: csr.Run}, nil
}
