// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/discovery/aggregated"
	apiserverfeatures "k8s.io/apiserver/pkg/features"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	basecompatibility "k8s.io/component-base/compatibility"
	"k8s.io/component-base/metrics/prometheus/compatversion"

	"github.com/pinnace-io/pinnace/internal/apiserver/audit"
	"github.com/pinnace-io/pinnace/internal/apiserver/configfiles"
	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints/openapi"
	"github.com/pinnace-io/pinnace/internal/apiserver/filters"
	"github.com/pinnace-io/pinnace/internal/apiserver/readiness"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving/loopback"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage/capacity"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/version"
	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

const informerResync = 10 * time.Minute

// Config is a server that has no routes yet. It holds open resources: pass it to New, which takes them over, or call Close.
type Config struct {
	Core
	// Serving configures the HTTP server.
	Serving serving.Config

	mode     mode
	features features
	single   singles
	requestPath
	lifecycle
	resources
}

// mode implements the steps of NewConfig that differ between standalone and aggregated mode, in the order of their calls.
type mode interface {
	// selectGroups sets Groups and Served.
	selectGroups(ctx context.Context) error
	// prepareCertificates returns the serving certificate: the one from --tls-cert-file, or a generated one.
	prepareCertificates(ctx context.Context, features []Feature) (genericoptions.GeneratableKeyCert, error)
	// connect sets HostConfig, and decides whom the server trusts: its client CAs, or in aggregated mode the host.
	connect(ctx context.Context) error
	// configure completes authentication and authorization, and adds the mode's own components.
	configure(ctx context.Context) error
	// leaderElection returns the Lease settings for the named controllers, or nil if the server cannot have other replicas.
	leaderElection(name string) *controllers.LeaderElectionConfig
}

// requestPath holds the state that filters, storage and routes share.
type requestPath struct {
	// rules serves SelfSubjectRulesReviews.
	rules    authorizer.RuleResolver
	watches  endpoints.WatchRoutes
	writes   filters.InFlightWrites
	failover readiness.Failover
	handlers *runningHandlers
	capacity *capacity.Guard
	storage  storage.Applied
}

// NewConfig locks the data directory, starts or connects to etcd, loads certificates, binds the port, and builds the features
// and the server's own components. On error it releases what it has opened.
func NewConfig(ctx context.Context, settings Settings, features ...Feature) (_ *Config, err error) {
	for _, feature := range features {
		if feature.Configure == nil {
			continue
		}
		if err := feature.Configure(&settings); err != nil {
			return nil, err
		}
	}
	c := &Config{}
	c.Settings, c.watches = settings, endpoints.NewWatchRoutes()
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close(ctx))
		}
	}()

	// A server can allow privileged containers for its own requests, but cannot refuse them if the whole process allows them.
	if !c.Settings.AllowPrivileged {
		if err := podtemplate.AllowPrivileged(false); err != nil {
			return nil, err
		}
	}
	if c.mode, err = newMode(c); err != nil {
		return nil, err
	}
	if err := c.mode.selectGroups(ctx); err != nil {
		return nil, err
	}
	cbor := utilfeature.DefaultFeatureGate.Enabled(apiserverfeatures.CBORServingAndStorage)
	if c.Scheme, err = scheme.New(c.Served, scheme.Options{CBOR: cbor}); err != nil {
		return nil, err
	}

	// Lock the data directory first, to protect both the database and the certificates from a second process.
	if err := c.openDataDir(ctx, features); err != nil {
		return nil, err
	}
	if err := c.openDependencies(ctx); err != nil {
		return nil, err
	}
	if err := c.openDatabase(ctx, features); err != nil {
		return nil, err
	}
	servingCert, err := c.mode.prepareCertificates(ctx, features)
	if err != nil {
		return nil, err
	}
	if c.listener, err = serving.Listen(ctx, c.Settings.SecureServing); err != nil {
		return nil, err
	}
	if c.Generic, err = c.newGenericConfig(ctx, servingCert); err != nil {
		return nil, err
	}
	if err := c.connect(ctx); err != nil {
		return nil, err
	}
	if err := c.buildFeatures(ctx, features); err != nil {
		return nil, err
	}
	if err := c.applyComponents(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

func newMode(c *Config) (mode, error) {
	if c.Settings.Aggregated == nil {
		return standaloneMode{c}, nil
	}
	return newAggregatedMode(c)
}

func (c *Config) newGenericConfig(ctx context.Context, servingCert genericoptions.GeneratableKeyCert) (*genericapiserver.Config, error) {
	config := genericapiserver.NewConfig(c.Scheme.Codecs)
	if err := c.Settings.ServerRun.ApplyTo(config); err != nil {
		return nil, err
	}
	effective := version.Effective(config.EffectiveVersion)
	config.EffectiveVersion = effective
	compatversion.RecordCompatVersionInfo(ctx, basecompatibility.DefaultKubeComponent,
		effective.BinaryVersion().String(), effective.EmulationVersion().String(), effective.MinCompatibilityVersion().String())

	secureServing := *c.Settings.SecureServing
	secureServing.Listener, secureServing.ServerCert = c.listener, servingCert
	if err := configfiles.ApplyServing(ctx, secureServing, config); err != nil {
		return nil, err
	}
	if err := serving.CheckTLS12(ctx, config.SecureServing, config.SecureServing.Cert); err != nil {
		return nil, err
	}
	config.PublicAddress = serving.PublicAddress(secureServing.BindAddress)
	config.LoopbackClientConfig.DisableCompression = true
	if c.Settings.LoopbackHTTP2 {
		config.LoopbackClientConfig.Wrap(loopback.DialOnce())
	}
	if c.Settings.DisconnectAtShutdown {
		c.Serving.Disconnect = config.DrainedNotify()
	}

	openapi.Apply(config, c.Scheme, c.Served, openapi.Definitions(c.Settings.Definitions, c.Groups))
	config.AggregatedDiscoveryGroupManager = aggregated.NewResourceManager("apis")
	config.BuildHandlerChainFunc = c.buildHandlerChain
	config.LongRunningFunc = endpoints.LongRunning(c.Served)
	return config, nil
}

// connect completes the Core with its clients.
func (c *Config) connect(ctx context.Context) error {
	// All loopback clients share this transport, which the wrapper for tracing would hide.
	transport, err := rest.TransportFor(c.loopbackConfig())
	if err != nil {
		return err
	}
	c.closeIdle = func() { utilnet.CloseIdleConnectionsFor(transport) }
	if err := c.Settings.Tracing.ApplyTo(nil, c.Generic); err != nil {
		return fmt.Errorf("--tracing-config-file: %w", err)
	}
	if err := c.mode.connect(ctx); err != nil {
		return err
	}
	if c.HostClient, err = kubernetes.NewForConfig(c.HostConfig); err != nil {
		return err
	}
	c.Informers = informers.NewSharedInformerFactory(c.HostClient, informerResync)
	return c.provideClientConfig()
}

func (c *Config) buildFeatures(ctx context.Context, features []Feature) error {
	for _, feature := range features {
		if feature.New == nil {
			continue
		}
		parts, err := feature.New(ctx, &c.Core)
		if err != nil {
			return err
		}
		c.features = append(c.features, parts)
		c.Serving.Listeners = append(c.Serving.Listeners, parts.Listeners...)
		c.postStartHooks = append(c.postStartHooks, parts.PostStartHooks...)
		c.tasks, c.servingTasks = append(c.tasks, parts.Tasks...), append(c.servingTasks, parts.ServingTasks...)
		if err := c.single.add(parts); err != nil {
			return err
		}
	}
	return nil
}

// applyComponents adds authentication, authorization, admission, flow control, audit and storage to c.Generic.
func (c *Config) applyComponents(ctx context.Context) error {
	config := c.Generic
	if err := c.mode.configure(ctx); err != nil {
		return err
	}
	for _, parts := range c.features {
		if parts.WrapAuthenticator != nil {
			config.Authentication.Authenticator = parts.WrapAuthenticator(config.Authentication.Authenticator)
		}
		if parts.WrapAuthorizer != nil {
			config.Authorization.Authorizer = parts.WrapAuthorizer(config.Authorization.Authorizer)
		}
		config.AddReadyzChecks(parts.ReadyChecks...)
		for _, controller := range parts.Controllers {
			if err := c.addLeaderElected(controller.Name, controllers.Elected{Lead: controller.Lead}); err != nil {
				return err
			}
		}
	}
	if err := c.applyAdmission(); err != nil {
		return fmt.Errorf("configuring admission: %w", err)
	}
	featureOptions := *c.Settings.FeatureOptions
	if config.FlowControl != nil { // keep ApplyTo from replacing the flow control that the mode has set up
		featureOptions.EnablePriorityAndFairness = false
	}
	// Readiness does not wait for the host's flow control configuration, because the built-in priority levels apply until it is read.
	flowControlInformers := informers.NewSharedInformerFactory(c.HostClient, informerResync)
	if err := featureOptions.ApplyTo(config, c.HostClient, flowControlInformers); err != nil {
		return err
	}
	c.servingTasks = append(c.servingTasks, flowControlInformers.StartWithContext)
	if err := (audit.Config{Options: *c.Settings.Audit, StayReady: c.Settings.Aggregated != nil}).ApplyTo(ctx, config); err != nil {
		return err
	}
	return c.applyStorage()
}
