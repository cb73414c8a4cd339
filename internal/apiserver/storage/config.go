// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package storage connects the registries to etcd: keys, encodings, encryption, storage decorators and metrics.
package storage

import (
	"context"
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/healthz"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	"k8s.io/apiserver/pkg/storage/etcd3/metrics"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// Config configures the storage of all served resources.
type Config struct {
	Etcd    genericoptions.EtcdOptions
	Scheme  *scheme.Scheme
	Served  []scheme.Served
	Backend etcd.Backend
	// Embedded is true if etcd runs in this process.
	Embedded bool
	// QuotaBytes is the quota for ordinary writes to embedded etcd. The quota of etcd itself is higher, because it adds a
	// reserve.
	QuotaBytes int64
	// Cached creates storage with a watch cache. Uncached creates storage without one; see HasWatchCache.
	Cached, Uncached generic.StorageDecorator
}

// ApplyTo configures each resource to be stored in its storage version, under the same keys as in kube-apiserver.
func (c Config) ApplyTo(config *genericapiserver.Config) (Applied, error) {
	encoding := serverstorage.NewDefaultResourceEncodingConfig(c.Scheme.Scheme)
	enabled := serverstorage.NewResourceConfig()
	for _, group := range c.Served {
		enabled.EnableVersions(group.GroupVersions()...)
		hub := schema.GroupVersion{Group: group.As.Group, Version: runtime.APIVersionInternal}
		for _, resource := range group.Resources {
			stored := c.Scheme.StorageKind(group, resource).GroupVersion()
			encoding.SetResourceEncoding(schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}, stored, hub)
		}
	}
	config.MergedResourceConfig = enabled

	etcdOptions := c.etcdOptions(config)
	// Skip the default etcd health checks, because the backend has its own. This also skips the KMS checks, so they are added
	// below.
	etcdOptions.SkipHealthEndpoints = true
	factory := serverstorage.NewDefaultStorageFactory(
		etcdOptions.StorageConfig, etcdOptions.DefaultStorageMediaType, c.Scheme.Storage, encoding, enabled, c.groupKeyPrefixes())
	c.shareStorage(factory)
	c.storeAsJSON(factory)
	if err := applyEncryption(etcdOptions, config); err != nil {
		return Applied{}, fmt.Errorf("--encryption-provider-config: %w", err)
	}
	if err := etcdOptions.ApplyWithStorageFactoryTo(factory, config); err != nil {
		return Applied{}, err
	}
	if reloading, ok := config.ResourceTransformers.(healthz.HealthChecker); ok {
		addEncryptionChecks(config, reloading)
	}
	config.RESTOptionsGetter = restOptionsGetter{
		RESTOptionsGetter: config.RESTOptionsGetter,
		cached:            c.Cached, uncached: c.Uncached, withoutCache: c.withoutCache(), etcd: &c.Etcd,
	}
	config.AddHealthChecks(c.Backend.HealthChecks()...)
	config.AddReadyzChecks(c.Backend.ReadyChecks()...)
	// Use the backend's monitors. The default monitors connect over the network, but embedded etcd has no client listener.
	monitors := c.Backend.Monitors()
	metrics.SetStorageMonitorGetter(func() ([]metrics.Monitor, error) { return monitors, nil })
	quotaOf := c.Backend.Quota
	if c.Embedded {
		quotaOf = func(context.Context) (int64, error) { return c.QuotaBytes, nil }
		registerEtcdMetrics()
	}
	registeredQuota().source.Store(&quotaOf)
	external, _ := c.Backend.(*etcd.External)
	registeredEndpoints().external.Store(external)
	return Applied{c}, nil
}

func (c Config) etcdOptions(config *genericapiserver.Config) genericoptions.EtcdOptions {
	o := c.Etcd
	o.StorageConfig.StorageObjectCountTracker = config.StorageObjectCountTracker
	o.StorageConfig.Transport.TracerProvider = config.TracerProvider
	return o
}

// Applied stores further resources, with the encryption configuration that ApplyTo has loaded.
type Applied struct{ Config }

// WithCodec returns the options of resources that are not in c.Scheme. They are stored under <group>/<resource> with a watch cache.
func (c Applied) WithCodec(config *genericapiserver.Config, codec runtime.Codec, versioner runtime.GroupVersioner) generic.RESTOptionsGetter {
	o := c.etcdOptions(config)
	o.StorageConfig.Codec, o.StorageConfig.EncodeVersioner = codec, versioner
	factory := &genericoptions.SimpleStorageFactory{StorageConfig: o.StorageConfig}
	return restOptionsGetter{
		RESTOptionsGetter: o.CreateRESTOptionsGetter(factory, config.ResourceTransformers),
		cached:            c.Cached, uncached: c.Uncached, etcd: &o,
	}
}

// Foreign is the storage of kinds that bring their own keys and encodings.
type Foreign struct {
	Etcd genericoptions.EtcdOptions
	// RESTOptions adds encryption and the watch cache to the keys and encodings of a factory.
	RESTOptions func(serverstorage.StorageFactory) generic.RESTOptionsGetter
}

// Foreign returns that storage, with decorators of its own.
func (c Applied) Foreign(config *genericapiserver.Config, cached, uncached generic.StorageDecorator) Foreign {
	o := c.etcdOptions(config)
	return Foreign{Etcd: o, RESTOptions: func(factory serverstorage.StorageFactory) generic.RESTOptionsGetter {
		return restOptionsGetter{
			RESTOptionsGetter: o.CreateRESTOptionsGetter(factory, config.ResourceTransformers),
			cached:            cached, uncached: uncached, etcd: &o,
		}
	}}
}

// withoutCache returns the resources that get no watch cache.
func (c Config) withoutCache() map[schema.GroupResource]bool {
	resources := map[schema.GroupResource]bool{}
	for _, group := range c.Served {
		for _, resource := range group.Resources {
			resources[schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}] = !HasWatchCache(resource)
		}
	}
	return resources
}

// HasWatchCache reports whether a stored resource is kept in memory. Objects with a TTL are too numerous for that.
func HasWatchCache(r resource.Resource) bool {
	return !r.Transient && !storagetraits.Of(r.New()).NoWatchCache
}

// shareStorage makes Kubernetes resources that have the same Go type use the same etcd keys. An example is Events in the core and
// events.k8s.io groups. The first such group determines the storage version.
func (c Config) shareStorage(factory *serverstorage.DefaultStorageFactory) {
	first := map[reflect.Type]schema.GroupResource{}
	for _, group := range c.Served {
		for _, resource := range group.Resources {
			if !resource.Stored() || !kubegroups.Contains(group.As.Group) {
				continue
			}
			this, hub := schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}, reflect.TypeOf(resource.New())
			if other, ok := first[hub]; ok {
				factory.AddCohabitatingResources(other, this)
			} else {
				first[hub] = this
			}
		}
	}
}

// storeAsJSON selects JSON as the storage format for types that do not support protobuf, as for custom resources.
func (c Config) storeAsJSON(factory *serverstorage.DefaultStorageFactory) {
	for _, group := range c.Served {
		for _, resource := range group.Resources {
			if !c.Scheme.SupportsProtobuf(c.Scheme.StorageKind(group, resource)) {
				factory.SetSerializer(schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}, runtime.ContentTypeJSON, nil)
			}
		}
	}
}

// groupKeyPrefixes returns the key prefixes for renamed and out-of-tree API groups. They include the group, as for custom
// resources, so that resources with the same name can share an etcd.
func (c Config) groupKeyPrefixes() map[schema.GroupResource]string {
	prefixes := map[schema.GroupResource]string{}
	for _, group := range c.Served {
		if kubegroups.Contains(group.As.Group) {
			continue
		}
		for _, resource := range group.Resources {
			prefixes[schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}] = group.As.Group + "/" + resource.Plural
		}
	}
	return prefixes
}
