// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/discovery/aggregated"
	genericapifilters "k8s.io/apiserver/pkg/endpoints/filters"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/filters"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/apiserver/pkg/util/notfoundhandler"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	basecompatibility "k8s.io/component-base/compatibility"
	"k8s.io/component-base/metrics/prometheus/compatversion"
	"k8s.io/component-base/tracing"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/endpoints"
	"github.com/pinnace-io/pinnace/internal/endpoints/openapi"
	"github.com/pinnace-io/pinnace/internal/endpoints/watchhandler"
	"github.com/pinnace-io/pinnace/pkg/controllers/systemnamespaces"
	"github.com/pinnace-io/pinnace/pkg/etcd"
	"github.com/pinnace-io/pinnace/pkg/server/options"
	"github.com/pinnace-io/pinnace/pkg/version"
)

// etcdDir is the embedded etcd's part of the data directory.
const etcdDir = "etcd"

// openBackend starts the embedded etcd, or connects to the external one, and returns when it answers.
func openBackend(ctx context.Context, o options.CompletedOptions) (etcd.Backend, error) {
	config := o.Etcd.StorageConfig
	// To the library zero means no compaction; to the backends it means their default.
	compaction := config.CompactionInterval
	if compaction == 0 {
		compaction = -1
	}
	if o.Embedded() {
		embedded, err := etcd.Start(ctx, etcd.EmbeddedConfig{
			DataDir:            filepath.Join(o.DataDir, etcdDir),
			Prefix:             config.Prefix,
			QuotaBackendBytes:  o.QuotaBytes,
			CompactionInterval: compaction,
		})
		if err != nil {
			return nil, err
		}
		return embedded, nil
	}
	external, err := etcd.Connect(ctx, etcd.ExternalConfig{
		Endpoints:          config.Transport.ServerList,
		CertFile:           config.Transport.CertFile,
		KeyFile:            config.Transport.KeyFile,
		CAFile:             config.Transport.TrustedCAFile,
		Prefix:             config.Prefix,
		CompactionInterval: compaction,
	})
	if err != nil {
		return nil, err
	}
	if err := awaitExternal(ctx, external, o.ServerRun.StorageInitializationTimeout); err != nil {
		return nil, errors.Join(err, holdings{backend: external}.release(ctx))
	}
	return external, nil
}

// awaitPeriod is how often a wait for an external etcd is logged.
const awaitPeriod = 10 * time.Second

// awaitExternal waits until the cluster answers, and says meanwhile what it waits for: no storage can be built before.
func awaitExternal(ctx context.Context, external *etcd.External, timeout time.Duration) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if timeout > 0 { // 0 is no limit
		ctx, cancel = context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no answer within %s (--storage-initialization-timeout)", timeout))
		defer cancel()
	}
	waited := time.NewTicker(awaitPeriod)
	defer waited.Stop()
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-waited.C:
				klog.FromContext(ctx).Error(external.Pending(), "Still waiting for etcd", "etcd", external.String())
			}
		}
	}()
	return etcd.WaitReady(ctx, external)
}

// listen takes the port, so that no other process can; port 0 takes a free one.
func listen(ctx context.Context, serving *genericoptions.SecureServingOptions) (net.Listener, error) {
	address := net.JoinHostPort(serving.BindAddress.String(), strconv.Itoa(serving.BindPort))
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("%s is in use by another process: choose another --secure-port, or 0 for a free one", address)
	case err != nil:
		return nil, fmt.Errorf("could not listen, see --bind-address and --secure-port: %w", err)
	}
	return listener, nil
}

// genericConfig applies the options to the library's configuration.
func (c *Config) genericConfig(ctx context.Context) (*genericapiserver.Config, error) {
	o := c.options
	config := genericapiserver.NewConfig(c.Scheme.Codecs)
	if err := o.ServerRun.ApplyTo(config); err != nil {
		return nil, err
	}
	config.EffectiveVersion = version.Effective(config.EffectiveVersion)
	compatversion.RecordCompatVersionInfo(ctx, basecompatibility.DefaultKubeComponent, config.EffectiveVersion.BinaryVersion().String(),
		config.EffectiveVersion.EmulationVersion().String(), config.EffectiveVersion.MinCompatibilityVersion().String())
	// Those of kube-apiserver, which are answered 404 here but are requests all the same.
	config.LongRunningFunc = filters.BasicLongRunningRequestCheck(
		sets.NewString("watch", "proxy"), sets.NewString("attach", "exec", "proxy", "log", "portforward"))

	serving := *o.SecureServing.SecureServingOptions
	serving.Listener = c.listener
	switch {
	case serving.ServerCert.CertKey.CertFile != "":
	case c.certificate != nil:
		serving.ServerCert.GeneratedCert = c.certificate
	default:
		serving.ServerCert.CertKey = genericoptions.CertKey{CertFile: c.identity.bundle.ServingCertFile, KeyFile: c.identity.bundle.ServingKeyFile}
	}
	if err := serving.WithLoopback().ApplyToConfig(config); err != nil {
		return nil, err
	}
	if c.cluster != nil && !serving.DisableHTTP2Serving {
		c.goaway, config.GoawayChance = new(config.GoawayChance), 0
	}
	config.PublicAddress = publicAddress(serving.BindAddress)
	config.LoopbackClientConfig.ContentType = runtime.ContentTypeProtobuf
	config.LoopbackClientConfig.DisableCompression = true

	openapi.Apply(config, c.Scheme, c.Served, openapi.Definitions(c.Groups))
	core := c.coreConfig(config)
	client, err := c.coreClient(core)
	if err != nil {
		return nil, err
	}
	if err := c.applyTrust(ctx, config, client); err != nil {
		return nil, err
	}
	if err := c.applyAdmission(ctx, config, core, client); err != nil {
		return nil, err
	}
	if err := o.Features.ApplyTo(config, client, c.Informers); err != nil {
		return nil, err
	}
	if err := o.Tracing.ApplyTo(nil, config); err != nil {
		return nil, fmt.Errorf("--tracing-config-file: %w", err)
	}
	if err := applyAudit(*o.Audit, config); err != nil {
		return nil, err
	}
	config.AggregatedDiscoveryGroupManager = aggregated.NewResourceManager("apis")
	config.BuildHandlerChainFunc = func(apis http.Handler, config *genericapiserver.Config) http.Handler {
		apis = watchhandler.WithRoutes(c.writes.track(apis), c.watches)
		apis = endpoints.WithDiscovery(apis, endpoints.DiscoveryConfig{Scheme: c.Scheme, Served: c.Served, Proxied: c.cluster != nil}, config.AggregatedDiscoveryGroupManager)
		apis = withMetadataView(apis, c.Scheme.Requests)
		if c.cluster != nil {
			apis = leaveCacheControl(apis)
		}
		all := withLeave(markProxied(genericapiserver.DefaultBuildHandlerChain(apis, config)), config.ShutdownInitiatedNotify())
		return noteRequests(all, config.Serializer)
	}
	return config, c.applyStorage(config)
}

// publicAddress is the address that discovery tells clients: the one that the server listens on or, when that is all of
// them, the host's own.
func publicAddress(bind net.IP) net.IP {
	if !bind.IsUnspecified() {
		return bind
	}
	address, err := utilnet.ResolveBindAddress(bind)
	if err != nil {
		// A host without a network is reached by its own programs alone.
		return net.IPv4(127, 0, 0, 1)
	}
	return address
}

// applyTrust sets who requests come from and what they may do.
func (c *Config) applyTrust(ctx context.Context, config *genericapiserver.Config, client kubernetes.Interface) error {
	if c.cluster != nil {
		if c.certificate == nil { // one of ours tells by itself
			c.showExpiry(config)
		}
		return c.applyDelegation(ctx, config)
	}
	if err := c.applyAuthentication(ctx, config); err != nil {
		return err
	}
	c.showExpiry(config)
	return c.applyRoles(config, client)
}

// informerResync is how often informers go over what they hold.
const informerResync = 10 * time.Minute

// coreConfig is the way to the core API: that of the cluster, or the server's own through the loopback connection.
func (c *Config) coreConfig(config *genericapiserver.Config) *rest.Config {
	if c.cluster != nil {
		core := rest.CopyConfig(c.cluster)
		core.Wrap(tracing.WrapperFor(config.TracerProvider))
		return core
	}
	core := rest.CopyConfig(config.LoopbackClientConfig)
	// A client that is idle when HTTP/2 takes leave of it doesn't close its connection, and a stop would wait for that for a second.
	core.NextProtos = []string{"http/1.1"}
	core.Wrap(newUnhurried)
	return core
}

// coreClient returns a client of the core API and of its neighbours, and sets the informers that share it.
func (c *Config) coreClient(core *rest.Config) (kubernetes.Interface, error) {
	core = rest.CopyConfig(core)
	core.ContentType = runtime.ContentTypeProtobuf
	client, err := kubernetes.NewForConfig(core)
	if err != nil {
		return nil, err
	}
	c.Informers = informers.NewSharedInformerFactory(client, informerResync)
	return client, nil
}

// applyAdmission builds the admission plugins.
func (c *Config) applyAdmission(ctx context.Context, config *genericapiserver.Config, core *rest.Config, client kubernetes.Interface) error {
	untyped, err := dynamic.NewForConfig(core)
	if err != nil {
		return err
	}
	err = c.options.Admission.ApplyTo(config, c.Informers, client, untyped, utilfeature.DefaultFeatureGate, config.EffectiveVersion)
	if err != nil {
		return fmt.Errorf("could not build the admission plugins: %w", err)
	}
	if c.cluster == nil {
		c.systemNamespaces = c.keepSystemNamespaces(client)
		if c.controllers, err = c.newControllers(ctx, core); err != nil {
			return fmt.Errorf("could not build the controllers: %w", err)
		}
	}
	return nil
}

// keepSystemNamespaces returns the hook that makes the namespaces which every cluster has.
func (c *Config) keepSystemNamespaces(client kubernetes.Interface) genericapiserver.PostStartHookFunc {
	namespaces := c.Informers.Core().V1().Namespaces()
	synced := namespaces.Informer().HasSyncedChecker()
	return func(hook genericapiserver.PostStartHookContext) error {
		if !cache.WaitFor(hook, "", synced) {
			return nil // the server stops
		}
		if err := systemnamespaces.Run(hook, client.CoreV1().Namespaces(), namespaces.Lister()); err != nil && hook.Err() == nil {
			// The next round may do better, and what is served is served without them.
			klog.FromContext(hook).Error(err, "Could not make the system namespaces")
		}
		return nil
	}
}

// delegate answers what no route answers, as kube-apiserver does.
func delegate(c CompletedConfig) genericapiserver.DelegationTarget {
	return genericapiserver.NewEmptyDelegateWithCustomHandler(
		notfoundhandler.New(c.Generic.Serializer, genericapifilters.NoMuxAndDiscoveryIncompleteKey))
}
