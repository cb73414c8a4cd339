// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/server/healthz"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/apiserver/configfiles"
	"github.com/pinnace-io/pinnace/internal/apiserver/flowcontrol"
	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/controllers/roleaggregation"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
	pkicontrollers "github.com/pinnace-io/pinnace/internal/pki/controllers"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/standalone"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// standaloneMode configures a self-contained server, with its own CA, authentication, RBAC and controllers.
type standaloneMode struct{ *Config }

func (m standaloneMode) selectGroups(_ context.Context, available []registry.Group) error {
	if m.options.TestKinds() != nil { // the test kinds have ServiceAccounts, with tokens
		available = standalone.WithoutServiceAccounts(available)
	}
	if m.options.CustomResources {
		available = append(available, standalone.WebhookGroup())
	}
	m.Groups = available
	for _, group := range available {
		m.Served = append(m.Served, scheme.Served{Group: group.Group, As: group.GroupVersion()})
	}
	return nil
}

// prepareCertificates loads or generates the CA and its certificates in the data directory.
func (m standaloneMode) prepareCertificates(ctx context.Context) (_ genericoptions.GeneratableKeyCert, err error) {
	servingCert := m.options.SecureServing.ServerCert
	config := localca.Config{
		Dir:             filepath.Join(m.options.DataDir, pkiDir),
		BindAddress:     m.options.SecureServing.BindAddress,
		ServingNames:    m.options.ServingNames,
		ServingCertFile: servingCert.CertKey.CertFile,
	}
	if pods := m.options.PodLogins; pods.Service != "" && !slices.Contains(config.ServingNames, pods.Host()) {
		config.ServingNames = slices.Concat(config.ServingNames, []string{pods.Host()})
	}
	if external, ok := m.backend.(*etcd.External); ok {
		config.Etcd, config.EtcdPrefix = external.KV(), m.options.Etcd.StorageConfig.Prefix
	}
	dir := binding.DataDir(m.options.DataDir)
	err = dir.OpenOwnCA(ctx, m.newBinding(dir), func() (_ keyring.Ring, err error) {
		if m.pki, err = localca.New(ctx, config); err != nil {
			return keyring.Ring{}, err
		}
		return m.pki.Ring(), nil
	})
	if errors.Is(err, binding.ErrOtherDatabase) && config.Etcd != nil && datadir.HasDatabase(m.options.DataDir) {
		err = fmt.Errorf("%w, and %s has an embedded one: add %s to move it to this etcd, or remove --etcd-servers",
			binding.ErrOtherDatabase, m.options.DataDir, datadir.MoveFlag)
	}
	if err != nil {
		return servingCert, err
	}
	m.servingTasks = append(m.servingTasks, m.pki.Run)
	if servingCert.CertKey.CertFile == "" {
		bundle := m.pki.Bundle()
		servingCert.CertKey = genericoptions.CertKey{CertFile: bundle.ServingCertFile, KeyFile: bundle.ServingKeyFile}
	}
	return servingCert, nil
}

func (m standaloneMode) coreClientConfig() *rest.Config { return m.controllerClientConfig() }

func (m standaloneMode) configure(ctx context.Context, client kubernetes.Interface) error {
	now := func() time.Time { return m.Clock.Now() } // callers may replace m.Clock until they call Complete
	m.Generic.AddReadyzChecks(m.pki.Monitor(m.Generic.SecureServing.Cert, now))

	// Bursts of loopback requests leave connections that were dialed but never used. Unless they are closed, they
	// delay shutdown by five seconds. All loopback clients share this transport.
	transport, err := rest.TransportFor(m.loopbackConfig())
	if err != nil {
		return err
	}
	closeIdle := func() { utilnet.CloseIdleConnectionsFor(transport) }
	m.preShutdownHooks = append(m.preShutdownHooks, preShutdownHook{"close-idle-connections", func() error {
		closeIdle()
		return nil
	}})

	m.failFast = !m.options.Embedded()
	m.applyFlowControl()
	if err := m.applyAuthentication(ctx, client); err != nil {
		return err
	}
	if err := m.applyAuthorization(); err != nil {
		return err
	}
	if m.certificates != nil {
		m.enrollment = m.certificates.EnableEnrollment(m.Generic)
		m.tasks = append(m.tasks, m.enrollment.Run)
	}
	if err := m.addBootstrapHooks(client, closeIdle); err != nil {
		return err
	}
	return m.addControllers(ctx, closeIdle)
}

// applyFlowControl enables API Priority and Fairness with the built-in configuration.
func (m standaloneMode) applyFlowControl() {
	if !m.options.Features.EnablePriorityAndFairness {
		return
	}
	var config flowcontrol.Config
	if memory.HasLimit() {
		config.MemoryUsage = memory.Usage
	}
	hook := config.ApplyTo(m.Generic)
	// Name the hook max-in-flight-filter, because probes may refer to the health check of that name. k8s.io/apiserver registers
	// that check only if API Priority and Fairness is off.
	m.postStartHooks = append(m.postStartHooks, postStartHook{"max-in-flight-filter", hook})
}

// applyAuthentication accepts client certificates from the local CA, and the credentials that the options enable.
func (m standaloneMode) applyAuthentication(ctx context.Context, client kubernetes.Interface) error {
	o, config := m.options.Authentication, m.Generic
	localCA, err := m.pki.ClientCA(ctx)
	if err != nil {
		return err
	}
	clientCAs := []dynamiccertificates.CAContentProvider{localCA}
	extraCA, err := configfiles.ClientCA(ctx, o.ClientCert)
	if err != nil {
		return fmt.Errorf("--client-ca-file: %w", err)
	}
	if extraCA != nil {
		clientCAs = append(clientCAs, extraCA)
	}
	frontProxy, err := configfiles.RequestHeader(ctx, o.RequestHeader)
	if err != nil {
		return fmt.Errorf("--requestheader-client-ca-file: %w", err)
	}
	if m.testKinds.SetClientCAs != nil {
		m.testKinds.SetClientCAs(clientCAs)
	}
	handshakeCAs := slices.Clone(clientCAs)
	if frontProxy != nil {
		handshakeCAs = append(handshakeCAs, frontProxy.CAContentProvider)
	}
	for _, ca := range handshakeCAs {
		if err := config.Authentication.ApplyClientCert(ca, config.SecureServing); err != nil {
			return err
		}
	}
	audiences := o.APIAudiences
	if len(audiences) == 0 {
		audiences = m.testKinds.Audiences
	}
	issuer, err := m.options.OIDC.Load()
	if err != nil {
		return err
	}
	webhook, err := m.options.TokenWebhook.Load(ctx)
	if err != nil {
		return err
	}
	pods, err := m.podLogins(ctx)
	if err != nil {
		return err
	}
	m.authenticator, err = authn.New(ctx, authn.Config{
		ClientCAs:            clientCAs,
		FrontProxy:           frontProxy,
		TokenFile:            o.TokenFile,
		KubeTokens:           m.options.Test.KubeFiles,
		BootstrapTokens:      m.bootstrapTokens(client),
		ServiceAccountTokens: m.testKinds.Tokens,
		PodLogins:            pods,
		ConfigurationFile:    o.ConfigurationFile,
		OIDC:                 issuer,
		Webhook:              webhook,
		Anonymous:            o.Anonymous,
		Audiences:            audiences,
		ServerID:             config.APIServerID,
	})
	if err != nil {
		return fmt.Errorf("configuring authentication: %w", err)
	}
	config.Authentication.Authenticator = m.authenticator
	config.Authentication.APIAudiences = audiences
	config.Authentication.RequestHeaderConfig = frontProxy
	m.tasks = append(m.tasks, m.authenticator.Run)
	if m.certificates != nil {
		m.tasks = append(m.tasks, m.certificates.Enforce(config, m.pki, extraCA))
	}
	return nil
}

// applyAuthorization gives system:masters full access. Other users are authorized by RBAC and optional webhooks.
func (m standaloneMode) applyAuthorization() error {
	chain, err := authz.New(authz.Config{
		RBAC:     rbac.New(m.Informers.Rbac().V1()),
		NewNode:  m.testKinds.NewNodeAuthorizer,
		Modes:    m.options.Test.Authorizers,
		File:     m.options.AuthorizationConfigFile,
		ServerID: m.Generic.APIServerID,
	})
	if err != nil {
		return fmt.Errorf("--authorization-config: %w", err)
	}
	m.Generic.Authorization.Authorizer, m.ruleResolver = chain, chain
	m.tasks = append(m.tasks, chain.Run)
	return nil
}

// addBootstrapHooks adds two startup hooks, which create the bootstrap roles and the system namespaces. Readiness waits for both.
func (m standaloneMode) addBootstrapHooks(client kubernetes.Interface, closeIdle func()) error {
	policy, err := rbac.NewPolicy()
	if err != nil {
		return err
	}
	m.addNodeBindings(policy)
	m.addTestRoles(policy)
	roles := controllers.BootstrapRoles{
		Policy:             policy,
		Client:             client.RbacV1(),
		Informers:          m.Informers.Rbac().V1(),
		WaitForAggregation: m.options.RunsController(roleaggregation.Name),
	}
	if m.options.CustomResources {
		policy.ClusterRoles = append(policy.ClusterRoles, standalone.Roles()...)
	} else {
		roles.Obsolete = standalone.Roles()
	}
	bootstrapRoles := func(ctx genericapiserver.PostStartHookContext) error {
		defer closeIdle()
		roles.Ensure(ctx)
		return nil
	}
	m.postStartHooks = append(m.postStartHooks,
		postStartHook{"rbac/bootstrap-roles", bootstrapRoles},
		postStartHook{"start-system-namespaces-controller", controllers.SystemNamespacesHook(client, m.Informers)},
	)
	return nil
}

// leaderElection uses a Lease in this server's kube-system namespace. With embedded etcd there is only one replica, so it returns
// nil.
func (m standaloneMode) leaderElection(name string) *controllers.LeaderElectionConfig {
	if m.options.Embedded() {
		return nil
	}
	return &controllers.LeaderElectionConfig{ClientConfig: m.loopbackConfig(), Namespace: metav1.NamespaceSystem, Name: "pinnace-" + name}
}

// newCSRControllers returns the CSR controllers that --controllers enables, or nil if it enables none.
func (m standaloneMode) newCSRControllers(ctx context.Context) (*pkicontrollers.Controllers, error) {
	config := pkicontrollers.StandaloneConfig{
		ClientConfig: m.coreClientConfig(),
		Informers:    m.Informers,
		Enabled:      m.options.RunsController,
		Authorizer:   func() authorizer.Authorizer { return m.Generic.Authorization.Authorizer }, // callers may replace the authorizer
		Replicated:   !m.options.Embedded(),
		SignersFile:  m.options.SignersConfigFile,
		ApproveNodes: m.options.TestKinds() != nil,
		CAs:          m.pki.Authorities(),
		Binding:      m.newBinding(binding.DataDir(m.options.DataDir)),
		Signing:      signing.Options{Dir: filepath.Join(m.options.DataDir, signerCADir), ClientCAs: m.trustedCAs, Clock: m.Clock},
	}
	if kinds := m.options.TestKinds(); kinds != nil && kinds.Aggregated() != nil {
		config.SignersFile = "" // it is for the aggregated server
		config.OnlyKubernetesSigners = true
	}
	if s := m.certificates; s != nil {
		config.Authorities, config.Signing.Compromised = s.Authorities(), s.Compromised
	}
	return pkicontrollers.NewStandalone(ctx, config)
}

func (m standaloneMode) addControllers(ctx context.Context, closeIdle func()) error {
	csr, err := m.newCSRControllers(ctx)
	if err != nil {
		return fmt.Errorf("configuring controllers: %w", err)
	}
	config := controllers.Config{
		ClientConfig: m.coreClientConfig(), Informers: m.Informers, Enabled: m.runsController,
		LeaderElection: m.leaderElection("certificates"), SteadyClock: m.steadyClock,
	}
	if csr != nil {
		config.CSR = &controllers.Elected{Lead: csr.Lead, Run: csr.Run}
	}
	if config.CustomKinds, err = m.newCustomKinds(); err != nil {
		return fmt.Errorf("configuring controllers: %w", err)
	}
	if m.backend != nil {
		config.Changes = m.backend.Changes()
	}
	if election := config.LeaderElection; election == nil {
		config.WaitForWrites, config.NamespaceDelay = m.writes.Wait, m.testKinds.NamespaceDelay
	} else {
		election.CAFingerprint = m.pki.Ring().Origin
		// Make the leader step down while it may have missed the retirement of a CA key, so that it does not sign with that key.
		if m.certificates != nil {
			election.StorageChecks = []healthz.HealthChecker{m.certificates.ReadyCheck()}
		}
	}
	manager, err := controllers.New(config)
	if err != nil {
		return fmt.Errorf("configuring controllers: %w", err)
	}
	if manager.Empty() {
		return nil
	}
	if m.certificates != nil && m.options.RunsController(signer.Name) {
		datadir.WarnIfCAsUnused(klog.FromContext(ctx), m.options.DataDir, m.certificates.HasCA)
	}
	m.postStartHooks = append(m.postStartHooks, postStartHook{"start-controllers", manager.PostStartHook})
	m.preShutdownHooks = append(m.preShutdownHooks, preShutdownHook{"release-leader-lease", manager.PreShutdownHook})
	m.serving.PreShutdownTimeout = controllers.LeaseReleaseTimeout
	m.tasks = append(m.tasks, func(ctx context.Context) {
		defer closeIdle()
		manager.Run(ctx)
	})
	return nil
}

// trustedCAs returns the CAs that currently authenticate clients and front proxies.
func (m standaloneMode) trustedCAs() []*x509.Certificate {
	// Ignore the error, because the client CA providers have already validated their bundles.
	cas, _ := cert.ParseCertsPEM(m.Generic.SecureServing.ClientCA.CurrentCABundleContent())
	return cas
}
