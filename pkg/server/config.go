// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/discovery/aggregated"
	"k8s.io/apiserver/pkg/features"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	basecompatibility "k8s.io/component-base/compatibility"
	"k8s.io/component-base/metrics/prometheus/compatversion"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/aggregated/crdimport"
	"github.com/pinnace-io/pinnace/internal/aggregated/hostapi"
	"github.com/pinnace-io/pinnace/internal/aggregated/projection"
	"github.com/pinnace-io/pinnace/internal/apiserver/audit"
	"github.com/pinnace-io/pinnace/internal/apiserver/configfiles"
	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints/openapi"
	"github.com/pinnace-io/pinnace/internal/apiserver/filters"
	"github.com/pinnace-io/pinnace/internal/apiserver/policyparams"
	"github.com/pinnace-io/pinnace/internal/apiserver/readiness"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving/loopback"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage/capacity"
	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	etcdrollback "github.com/pinnace-io/pinnace/internal/etcd/rollback"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/kube/authoradmission"
	"github.com/pinnace-io/pinnace/internal/kube/privileged"
	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
	"github.com/pinnace-io/pinnace/internal/pki/grants"
	"github.com/pinnace-io/pinnace/internal/pki/privateca"
	"github.com/pinnace-io/pinnace/internal/version"
	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const informerResync = 10 * time.Minute

const (
	etcdDir = datadir.EtcdDir
	pkiDir  = datadir.PKIDir
	// signerCADir holds the CAs that are generated for signers.
	signerCADir = pkiDir + "/" + localca.AuthoritiesDir
)

// Config is the configuration of a server. Its fields may be changed until Complete is called.
//
// A Config holds open resources. Pass it to New, which takes ownership of them, or call Close.
type Config struct {
	// Generic is the k8s.io/apiserver configuration.
	Generic *genericapiserver.Config
	// Scheme holds the types of the served groups.
	Scheme *scheme.Scheme
	// Groups are the API groups to serve. Served[i] gives the name under which Groups[i] is served.
	Groups []registry.Group
	Served []scheme.Served
	// Informers is the shared informer factory, which the server starts. It watches this server in standalone mode, and the host
	// cluster in aggregated mode.
	Informers informers.SharedInformerFactory
	// Clock is the time source of the registry strategies. It defaults to the real clock.
	Clock clock.PassiveClock

	options   options.CompletedOptions
	mode      mode
	watches   endpoints.WatchRoutes
	writes    filters.InFlightWrites
	failover  readiness.Failover
	inProcess loopback.Router
	capacity  *capacity.Guard
	importers []*crdimport.Importer
	// certificates is nil if the server does not serve CSRs.
	certificates *privateca.Services
	// enrollment is nil in aggregated mode, and if certificates is.
	enrollment *grants.Service
	// steadyClock is nil if certificates is.
	steadyClock clock.PassiveClock
	delegation  delegation
	// The fields of these are nil in a server without the feature.
	testKinds  testkinds.Parts
	projection projection.Parts
	components
	resources
}

// mode implements the steps of NewConfig that differ between standalone and aggregated mode. The methods are listed in the order
// in which they are called.
type mode interface {
	// selectGroups sets Config.Groups and Config.Served.
	selectGroups(ctx context.Context, available []registry.Group) error
	// prepareCertificates returns the serving certificate: the one from --tls-cert-file, or a generated one.
	prepareCertificates(ctx context.Context) (genericoptions.GeneratableKeyCert, error)
	// coreClientConfig returns a client config for the server that stores Namespaces and the other objects that admission reads.
	coreClientConfig() *rest.Config
	// configure sets up authentication, authorization and the mode's components. The client is built from coreClientConfig.
	configure(ctx context.Context, client kubernetes.Interface) error
	// leaderElection returns the Lease settings for the named controllers, or nil if the server cannot have other replicas.
	leaderElection(name string) *controllers.LeaderElectionConfig
}

// components holds the settings, hooks and tasks that a mode adds to the server. Every field is optional.
type components struct {
	// proxied is true if clients reach the server through kube-aggregator. Responses are then adapted for proxying.
	proxied bool
	// failFast makes the server respond with 503 instead of waiting while etcd is unreachable.
	failFast bool
	serving  serving.Config
	// ruleResolver serves SelfSubjectRulesReviews.
	ruleResolver authorizer.RuleResolver
	// pki issues the admin kubeconfig.
	pki *localca.Manager
	// handlers delays closing the dependencies.
	handlers *runningHandlers
	// rollback stops the server if external etcd goes back in time.
	rollback *etcdrollback.Monitor

	// postStartHooks is a slice, and not a map as in k8s.io/apiserver, so that /readyz lists the hooks in a stable order.
	postStartHooks   []postStartHook
	preShutdownHooks []preShutdownHook
	// tasks are functions that run in the background while the server runs. They must return when their context is done.
	tasks []func(context.Context)
	// servingTasks are like tasks, but requests depend on them, so they also run during the shutdown delay.
	servingTasks []func(context.Context)
}

type postStartHook struct {
	name string
	run  genericapiserver.PostStartHookFunc
}

type preShutdownHook struct {
	name string
	run  genericapiserver.PreShutdownHookFunc
}

// NewConfig locks the data directory, opens a custom server's dependencies, starts or connects to etcd, loads certificates,
// binds the port and configures all components. On error it releases what it has opened.
func NewConfig(ctx context.Context, o options.CompletedOptions) (_ *Config, err error) {
	o, files, err := o.OpenFiles(ctx)
	if err != nil {
		return nil, err
	}
	c := &Config{options: o, Clock: clock.RealClock{}, watches: endpoints.NewWatchRoutes(), resources: resources{files: files}}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close(ctx))
		}
	}()

	// A server can allow privileged containers for its own requests, but cannot refuse them if the whole process allows them.
	if !o.AllowPrivileged {
		if err := podtemplate.AllowPrivileged(false); err != nil {
			return nil, err
		}
	}
	if c.mode, err = newMode(c); err != nil {
		return nil, err
	}
	if err := c.mode.selectGroups(ctx, o.Extension().AllGroups()); err != nil {
		return nil, err
	}
	cbor := utilfeature.DefaultFeatureGate.Enabled(features.CBORServingAndStorage)
	if c.Scheme, err = scheme.New(c.Served, scheme.Options{CBOR: cbor}); err != nil {
		return nil, err
	}

	// Lock the data directory first, to protect both the database and the certificates from a second process.
	if o.NeedsDataDir() && !c.storesNothing() {
		if err := c.openDataDir(ctx); err != nil {
			return nil, err
		}
	}
	if c.dependencies, err = o.OpenDependencies(c.withPrivileges(ctx), c.host()); err != nil {
		return nil, err
	}
	c.handlers = c.newRunningHandlers()
	if c.storesNothing() {
		c.skipEtcd(ctx)
	} else if err := c.openEtcd(ctx); err != nil {
		return nil, err
	}
	if err := c.checkNoUnservedObjects(ctx); err != nil {
		return nil, err
	}
	servingCert, err := c.mode.prepareCertificates(ctx)
	if err != nil {
		return nil, err
	}
	if c.listener, err = serving.Listen(ctx, o.SecureServing.SecureServingOptions); err != nil {
		return nil, err
	}

	if c.Generic, err = c.newGenericConfig(ctx, servingCert); err != nil {
		return nil, err
	}
	if err := c.applyComponents(ctx); err != nil {
		return nil, err
	}
	if err := c.checkTakeover(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// withPrivileges applies --allow-privileged to work outside a request. The handler chain does that for requests.
func (c *Config) withPrivileges(ctx context.Context) context.Context {
	if c.options.AllowPrivileged {
		return privileged.Allow(ctx)
	}
	return ctx
}

func newMode(c *Config) (mode, error) {
	if c.options.Cluster == nil {
		return standaloneMode{c}, nil
	}
	return newAggregatedMode(c)
}

func (c *Config) newGenericConfig(ctx context.Context, servingCert genericoptions.GeneratableKeyCert) (*genericapiserver.Config, error) {
	config := genericapiserver.NewConfig(c.Scheme.Codecs)
	if err := c.options.ServerRun.ApplyTo(config); err != nil {
		return nil, err
	}
	effective := version.Effective(config.EffectiveVersion)
	config.EffectiveVersion = effective
	compatversion.RecordCompatVersionInfo(ctx, basecompatibility.DefaultKubeComponent,
		effective.BinaryVersion().String(), effective.EmulationVersion().String(), effective.MinCompatibilityVersion().String())

	secureServing := *c.options.SecureServing.SecureServingOptions
	secureServing.Listener, secureServing.ServerCert = c.listener, servingCert
	if err := configfiles.ApplyServing(ctx, secureServing, config); err != nil {
		return nil, err
	}
	if err := c.checkTLS(ctx, config.SecureServing); err != nil {
		return nil, err
	}
	config.PublicAddress = serving.PublicAddress(secureServing.BindAddress)
	config.LoopbackClientConfig.DisableCompression = true
	if c.options.LoopbackHTTP2 {
		config.LoopbackClientConfig.Wrap(loopback.DialOnce())
	}
	if c.options.TestKinds() != nil {
		// An idle HTTP/2 connection would delay the end of each test by a second.
		c.serving.Disconnect = config.DrainedNotify()
	}

	openapi.Apply(config, c.Scheme, c.Served, openapi.Definitions(builtingroups.Definitions, c.Groups))
	config.AggregatedDiscoveryGroupManager = aggregated.NewResourceManager("apis")
	config.BuildHandlerChainFunc = c.buildHandlerChain
	config.LongRunningFunc = endpoints.LongRunning(c.Served)
	return config, nil
}

// applyComponents adds the mode's components, admission, flow control, tracing, audit and storage to c.Generic.
func (c *Config) applyComponents(ctx context.Context) error {
	o, config := c.options, c.Generic
	clientConfig := c.mode.coreClientConfig()
	client, err := kubernetes.NewForConfig(clientConfig)
	if err != nil {
		return err
	}
	// Admission reads policy parameters and quotas with this client while a request waits, so the requests in flight bound its rate.
	unlimited := rest.CopyConfig(clientConfig)
	unlimited.QPS = -1
	dynamicClient, err := dynamic.NewForConfig(unlimited)
	if err != nil {
		return err
	}
	c.Informers = informers.NewSharedInformerFactory(client, informerResync)

	if err := c.provideClientConfig(); err != nil {
		return err
	}
	if err := c.applyCertificateServices(ctx); err != nil {
		return err
	}
	if err := c.applyTestKinds(); err != nil {
		return err
	}
	if err := c.mode.configure(ctx, client); err != nil {
		return err
	}
	hostapi.RegisterAdmissionInformers(c.Informers, o.Admission)
	parameters := policyparams.NewInitializer(c.Informers, client, dynamicClient, config.DrainedNotify())
	quota, err := c.newQuotaInitializer(unlimited)
	if err != nil {
		return err
	}
	webhooks := c.webhookSettings()
	var clusterPlugins authoradmission.Plugins
	err = c.admissionOptions().ApplyTo(config, c.Informers, client, dynamicClient, utilfeature.DefaultFeatureGate,
		config.EffectiveVersion, parameters, quota, &clusterPlugins, loopbackInitializer{c}, webhooks.Initializer, c.testKinds.Initializers)
	if err == nil {
		err = c.setWebhookTransform(webhooks.Transform)
	}
	if err != nil {
		return fmt.Errorf("configuring admission: %w", err)
	}
	featureOptions := *o.Features
	if config.FlowControl != nil { // keep ApplyTo from replacing the flow control that mode.configure set up
		featureOptions.EnablePriorityAndFairness = false
	}
	// Readiness does not wait for the host's flow control configuration, because the built-in priority levels apply until it is read.
	flowControlInformers := informers.NewSharedInformerFactory(client, informerResync)
	if err := featureOptions.ApplyTo(config, client, flowControlInformers); err != nil {
		return err
	}
	c.servingTasks = append(c.servingTasks, flowControlInformers.StartWithContext)
	if err := o.Tracing.ApplyTo(nil, config); err != nil {
		return fmt.Errorf("--tracing-config-file: %w", err)
	}
	if err := (audit.Config{Options: *o.Audit, StayReady: c.proxied}).ApplyTo(ctx, config); err != nil {
		return err
	}
	if err := c.applyExtension(); err != nil {
		return err
	}
	c.applyBackup(ctx, o.Backup)
	author, err := c.newAuthorAdmission(clusterPlugins, parameters, webhooks.Transform)
	if err != nil {
		return fmt.Errorf("configuring admission: %w", err)
	}
	if err := c.applyProjection(ctx, clientConfig, author); err != nil {
		return err
	}
	config.AdmissionControl = c.buildAdmissionChain(parameters.Step(c.isPKIRequest), config.AdmissionControl, quota.Step())
	return c.applyStorage()
}

// Close releases the resources of a Config that was not passed to New. It waits a bounded time for etcd to stop,
// even if ctx is done.
func (c *Config) Close(ctx context.Context) error { return c.release(ctx) }

type completedConfig struct {
	*Config
	generic genericapiserver.CompletedConfig
}

// CompletedConfig is the input of New. It can only be obtained from Complete.
type CompletedConfig struct {
	*completedConfig
}

// Complete fills in the fields that are derived from others.
func (c *Config) Complete() CompletedConfig {
	return CompletedConfig{&completedConfig{Config: c, generic: c.Generic.Complete(c.Informers)}}
}

// DefaultAuditPolicy returns the YAML policy that applies when audit logging is enabled without a policy file.
func DefaultAuditPolicy() string { return audit.DefaultPolicy() }
