// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"crypto/x509"
	"fmt"
	"path/filepath"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/apiserver/configfiles"
	"github.com/pinnace-io/pinnace/internal/apiserver/flowcontrol"
	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/authn/bootstraptoken"
	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/controllers/roleaggregation"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
)

// standaloneMode configures a self-contained server, with its own CA, authentication, RBAC and controllers.
type standaloneMode struct{ *Config }

func (m standaloneMode) selectGroups(context.Context) error {
	for _, group := range m.Settings.Available {
		m.serve(group, group.GroupVersion())
	}
	return nil
}

// prepareCertificates loads or generates the CA and its certificates in the data directory.
func (m standaloneMode) prepareCertificates(ctx context.Context, features []Feature) (genericoptions.GeneratableKeyCert, error) {
	servingCert := m.Settings.SecureServing.ServerCert
	config := localca.Config{
		Dir:             filepath.Join(m.Settings.DataDir, datadir.PKIDir),
		BindAddress:     m.Settings.SecureServing.BindAddress,
		ServingNames:    m.Settings.ServingNames,
		ServingCertFile: servingCert.CertKey.CertFile,
	}
	if !m.Settings.Embedded() {
		config.Etcd, config.EtcdPrefix = m.Backend.KV(), m.Settings.EtcdPrefix()
	}
	if err := m.openOwnCA(ctx, config, features); err != nil {
		return servingCert, err
	}
	m.servingTasks = append(m.servingTasks, m.OwnCA.Run)
	if servingCert.CertKey.CertFile == "" {
		bundle := m.OwnCA.Bundle()
		servingCert.CertKey = genericoptions.CertKey{CertFile: bundle.ServingCertFile, KeyFile: bundle.ServingKeyFile}
	}
	return servingCert, nil
}

// openOwnCA sets OwnCA, inside the AroundOwnCA of each feature.
func (m standaloneMode) openOwnCA(ctx context.Context, config localca.Config, features []Feature) (err error) {
	for i, feature := range slices.Backward(features) {
		if feature.AroundOwnCA != nil {
			return feature.AroundOwnCA(ctx, m.Database, func() (keyring.Ring, error) {
				if err := m.openOwnCA(ctx, config, features[:i]); err != nil {
					return keyring.Ring{}, err
				}
				return m.OwnCA.Ring(), nil
			})
		}
	}
	m.OwnCA, err = localca.New(ctx, config)
	return err
}

// connect trusts the server's own CA, and those of --client-ca-file and --requestheader-client-ca-file.
func (m standaloneMode) connect(ctx context.Context) error {
	config := m.Generic
	m.HostConfig = m.ClientConfig()
	own, err := m.OwnCA.ClientCA(ctx)
	if err != nil {
		return err
	}
	m.ClientCAs = []dynamiccertificates.CAContentProvider{own}
	if m.ExtraCA, err = configfiles.ClientCA(ctx, m.Settings.Standalone.ClientCert); err != nil {
		return fmt.Errorf("--client-ca-file: %w", err)
	} else if m.ExtraCA != nil {
		m.ClientCAs = append(m.ClientCAs, m.ExtraCA)
	}
	handshakeCAs := slices.Clone(m.ClientCAs)
	frontProxy, err := configfiles.RequestHeader(ctx, m.Settings.Standalone.RequestHeader)
	if err != nil {
		return fmt.Errorf("--requestheader-client-ca-file: %w", err)
	} else if frontProxy != nil {
		handshakeCAs = append(handshakeCAs, frontProxy.CAContentProvider)
	}
	for _, ca := range handshakeCAs {
		if err := config.Authentication.ApplyClientCert(ca, config.SecureServing); err != nil {
			return err
		}
	}
	config.Authentication.RequestHeaderConfig = frontProxy
	m.TrustedCAs = func(context.Context) (func() []*x509.Certificate, error) { return m.trustedCAs, nil }
	return nil
}

func (m standaloneMode) trustedCAs() []*x509.Certificate {
	// Ignore the error, because the client CA providers have already validated their bundles.
	cas, _ := cert.ParseCertsPEM(m.Generic.SecureServing.ClientCA.CurrentCABundleContent())
	return cas
}

func (m standaloneMode) configure(ctx context.Context) error {
	m.Generic.AddReadyzChecks(m.OwnCA.Monitor(m.Generic.SecureServing.Cert, m.Settings.Clock.Now))
	m.preShutdownHooks = append(m.preShutdownHooks, preShutdownHook{"close-idle-connections", func() error {
		m.closeIdle()
		return nil
	}})

	m.applyFlowControl()
	if err := m.applyAuthentication(ctx); err != nil {
		return fmt.Errorf("configuring authentication: %w", err)
	}
	if err := m.applyAuthorization(); err != nil {
		return fmt.Errorf("--authorization-config: %w", err)
	}
	if err := m.addBootstrapHooks(); err != nil {
		return err
	}
	return m.addControllers()
}

// applyFlowControl enables API Priority and Fairness with the built-in configuration.
func (m standaloneMode) applyFlowControl() {
	if !m.Settings.FeatureOptions.EnablePriorityAndFairness {
		return
	}
	var config flowcontrol.Config
	if memory.HasLimit() {
		config.MemoryUsage = memory.Usage
	}
	hook := config.ApplyTo(m.Generic)
	// Name the hook max-in-flight-filter, because probes may refer to the health check of that name. k8s.io/apiserver registers
	// that check only if API Priority and Fairness is off.
	m.postStartHooks = append(m.postStartHooks, PostStartHook{"max-in-flight-filter", hook})
}

// applyAuthentication accepts client certificates, and the tokens that the settings enable.
func (m standaloneMode) applyAuthentication(ctx context.Context) (err error) {
	config := m.Settings.Standalone.Authentication
	config.ClientCAs, config.FrontProxy = m.ClientCAs, m.Generic.Authentication.RequestHeaderConfig
	config.ServiceAccountTokens, config.ServerID = m.single.foreign().Tokens, m.Generic.APIServerID
	if len(config.Audiences) == 0 {
		config.Audiences = m.single.foreign().Audiences
	}
	if m.Settings.Standalone.BootstrapTokens {
		config.BootstrapTokens = bootstraptoken.NewAuthenticator(m.HostClient.CoreV1(), m.single.tokens().Check)
	}
	if m.authenticator, err = authn.New(ctx, config); err != nil {
		return err
	}
	m.Generic.Authentication.Authenticator, m.Generic.Authentication.APIAudiences = m.authenticator, config.Audiences
	m.tasks = append(m.tasks, m.authenticator.Run)
	return nil
}

// applyAuthorization gives system:masters full access. Other users are authorized by RBAC and optional webhooks.
func (m standaloneMode) applyAuthorization() error {
	config := m.Settings.Standalone.Authorization
	config.RBAC, config.NewNode, config.ServerID = rbac.New(m.Informers.Rbac().V1()), m.single.foreign().NewNodeAuthorizer, m.Generic.APIServerID
	chain, err := authz.New(config)
	if err != nil {
		return err
	}
	m.Generic.Authorization.Authorizer, m.rules = chain, chain
	m.tasks = append(m.tasks, chain.Run)
	return nil
}

// addBootstrapHooks adds two startup hooks, which create the bootstrap roles and the system namespaces. Readiness waits for both.
func (m standaloneMode) addBootstrapHooks() error {
	policy, err := rbac.NewPolicy()
	if err != nil {
		return err
	}
	// Other servers do not get the bindings for kubelets, because their static tokens or certificates may use the same groups.
	if m.Settings.Standalone.BootstrapTokens {
		policy.ClusterRoleBindings = append(policy.ClusterRoleBindings, bootstraptoken.NodeBindings()...)
	}
	roles := controllers.BootstrapRoles{
		Policy:             policy,
		Client:             m.HostClient.RbacV1(),
		Informers:          m.Informers.Rbac().V1(),
		WaitForAggregation: m.Settings.Standalone.RunsController(roleaggregation.Name),
	}
	for _, parts := range m.features {
		if parts.ChangeRoles != nil {
			parts.ChangeRoles(&roles)
		}
	}
	bootstrapRoles := func(ctx genericapiserver.PostStartHookContext) error {
		defer m.closeIdle()
		roles.Ensure(ctx)
		return nil
	}
	m.postStartHooks = append(m.postStartHooks,
		PostStartHook{"rbac/bootstrap-roles", bootstrapRoles},
		PostStartHook{"start-system-namespaces-controller", controllers.SystemNamespacesHook(m.HostClient, m.Informers)},
	)
	return nil
}

// leaderElection uses a Lease in this server's kube-system namespace. With embedded etcd there is only one replica, so it returns
// nil.
func (m standaloneMode) leaderElection(name string) *controllers.LeaderElectionConfig {
	if m.Settings.Embedded() {
		return nil
	}
	return &controllers.LeaderElectionConfig{ClientConfig: m.loopbackConfig(), Namespace: metav1.NamespaceSystem, Name: "pinnace-" + name}
}

// addControllers runs what kube-controller-manager would: the controllers for namespaces, garbage, roles, tokens and CSRs.
func (m standaloneMode) addControllers() error {
	config := controllers.Config{
		ClientConfig: m.HostConfig, Informers: m.Informers, Enabled: m.runsController,
		CustomKinds: m.newCustomKinds(), Changes: m.Backend.Changes(), SteadyClock: m.single.tokens().Clock,
	}
	election := m.leaderElection(signersLease)
	if election == nil {
		config.WaitForWrites, config.NamespaceDelay = m.writes.Wait, m.single.foreign().NamespaceDelay
	} else if m.single.signers != nil {
		election.CAFingerprint, election.StorageChecks = m.OwnCA.Ring().Origin, m.single.signers.KeyChecks
	}
	if m.single.signers != nil {
		config.CSR, config.LeaderElection = &m.single.signers.Elected, election
	}
	manager, err := controllers.New(config)
	if err != nil {
		return fmt.Errorf("configuring controllers: %w", err)
	}
	if !manager.Empty() {
		m.addManager("start-controllers", "release-leader-lease", manager)
	}
	return nil
}

func (m standaloneMode) runsController(name string) bool {
	if name == bootstraptoken.CleanerName {
		return m.Settings.Standalone.BootstrapTokens
	}
	return m.Settings.Standalone.RunsController(name)
}
