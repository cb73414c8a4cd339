// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/registry/generic"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/healthz"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/server/options/encryptionconfig"
	encryptionmetrics "k8s.io/apiserver/pkg/server/options/encryptionconfig/metrics"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3/metrics"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/pkg/server/sharedwatch"
)

// applyStorage says how and where each resource is stored: in the served version, under kube-apiserver's keys, by the
// backend.
func (c *Config) applyStorage(config *genericapiserver.Config) error {
	encoding := serverstorage.NewDefaultResourceEncodingConfig(c.Scheme.Scheme)
	enabled := serverstorage.NewResourceConfig()
	for _, group := range c.Served {
		enabled.EnableVersions(group.As)
		hub := schema.GroupVersion{Group: group.As.Group, Version: runtime.APIVersionInternal}
		for _, resource := range group.Resources {
			encoding.SetResourceEncoding(schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}, group.As, hub)
		}
	}
	config.MergedResourceConfig = enabled

	etcdOptions := *c.options.Etcd
	// The backend has checks of its own. The library's option also leaves out those of the encryption, see applyEncryption.
	etcdOptions.SkipHealthEndpoints = true
	etcdOptions.StorageConfig.StorageObjectCountTracker = config.StorageObjectCountTracker
	etcdOptions.StorageConfig.Transport.TracerProvider = config.TracerProvider
	factory := serverstorage.NewDefaultStorageFactory(
		etcdOptions.StorageConfig, etcdOptions.DefaultStorageMediaType, c.Scheme.Storage, encoding, enabled, c.prefixesOfOthers())
	c.shareStorage(factory)
	c.storeAsJSON(factory)
	if err := applyEncryption(etcdOptions, config); err != nil {
		return fmt.Errorf("--encryption-provider-config: %w", err)
	}
	if err := etcdOptions.ApplyWithStorageFactoryTo(factory, config); err != nil {
		return err
	}
	if reloading, ok := config.ResourceTransformers.(healthz.HealthChecker); ok {
		addEncryptionChecks(config, reloading)
	}
	decorate := func(storages generic.StorageDecorator) generic.StorageDecorator {
		storages = withPatchLimit(withSelecting(storages))
		if c.cluster != nil {
			storages = impatiently(storages, c.backend.HealthChecks())
		}
		return storages
	}
	config.RESTOptionsGetter = decorated{
		RESTOptionsGetter: config.RESTOptionsGetter,
		cached:            withSharing(decorate(c.backend.Decorator())), uncached: decorate(c.backend.Uncached()), transient: c.transient(),
	}
	config.AddHealthChecks(c.backend.HealthChecks()...)
	config.AddReadyzChecks(c.backend.ReadyChecks()...)
	// The library's own monitors would dial an etcd that the embedded one does not listen as.
	monitors := c.backend.Monitors()
	metrics.SetStorageMonitorGetter(func() ([]metrics.Monitor, error) { return monitors, nil })
	quotaOf := c.backend.Quota
	shownQuota().ask.Store(&quotaOf)
	if c.options.Embedded() {
		showEtcd()
	}
	return nil
}

// transient returns the resources whose objects go away by themselves.
func (c *Config) transient() map[schema.GroupResource]bool {
	resources := map[schema.GroupResource]bool{}
	for _, group := range c.Served {
		for _, resource := range group.Resources {
			resources[schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}] = resource.Transient
		}
	}
	return resources
}

// ofKubernetes tells whether a group is one of kube-apiserver's, with its name.
func ofKubernetes(group string) bool { return group == "" || slices.Contains(kubeGroups(), group) }

// shareStorage lets resources of Kubernetes with one Go type share their keys, as Events of two groups do. The first one's group names the
// stored version.
func (c *Config) shareStorage(factory *serverstorage.DefaultStorageFactory) {
	first := map[reflect.Type]schema.GroupResource{}
	for _, group := range c.Served {
		for _, resource := range group.Resources {
			if !resource.Stored() || !ofKubernetes(group.As.Group) {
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

// storeAsJSON has objects without protobuf stored as custom resources are.
func (c *Config) storeAsJSON(factory *serverstorage.DefaultStorageFactory) {
	for _, group := range c.Served {
		for _, resource := range group.Resources {
			if !resource.Protobuf() {
				factory.SetSerializer(schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}, runtime.ContentTypeJSON, nil)
			}
		}
	}
}

// prefixesOfOthers are the keys of resources whose group isn't one of kube-apiserver's, be it another name of one or somebody's own. They have
// the group in them, as those of custom resources do: one etcd can hold resources of one name.
func (c *Config) prefixesOfOthers() map[schema.GroupResource]string {
	prefixes := map[schema.GroupResource]string{}
	for _, group := range c.Served {
		if ofKubernetes(group.As.Group) {
			continue
		}
		for _, resource := range group.Resources {
			prefixes[schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}] = group.As.Group + "/" + resource.Plural
		}
	}
	return prefixes
}

// applyEncryption loads an encryption configuration that is not reloaded: its checks are to be had from whoever loads it.
// One that is reloaded is loaded by the library, whose transformers are their own check.
func applyEncryption(o genericoptions.EtcdOptions, config *genericapiserver.Config) (err error) {
	if o.EncryptionProviderConfigFilepath == "" || o.EncryptionProviderConfigAutomaticReload {
		return nil
	}
	// The connections to the plugins last as long as the server does.
	ctx, cancel := context.WithCancel(wait.ContextForChannel(config.DrainedNotify()))
	defer func() {
		if err != nil {
			cancel()
		}
	}()
	loaded, err := encryptionconfig.LoadEncryptionConfig(ctx, o.EncryptionProviderConfigFilepath, false, config.APIServerID)
	if err != nil {
		return err
	}
	encryptionmetrics.RecordEncryptionConfigLastConfigInfo(config.APIServerID, loaded.EncryptionFileContentHash)
	config.ResourceTransformers = encryptionconfig.StaticTransformers(loaded.Transformers)
	addEncryptionChecks(config, loaded.HealthChecks...)
	return nil
}

// addEncryptionChecks spares /livez: a restart revives no plugin.
func addEncryptionChecks(config *genericapiserver.Config, checks ...healthz.HealthChecker) {
	config.HealthzChecks = append(config.HealthzChecks, checks...)
	config.ReadyzChecks = append(config.ReadyzChecks, checks...)
}

// decorated are the library's REST options with the backend's storage.
type decorated struct {
	generic.RESTOptionsGetter
	cached, uncached generic.StorageDecorator
	// transient are the resources that have no watch cache.
	transient map[schema.GroupResource]bool
}

// GetRESTOptions returns the options of one resource.
func (d decorated) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	options, err := d.RESTOptionsGetter.GetRESTOptions(resource, example)
	if err != nil {
		return generic.RESTOptions{}, err
	}
	options.Decorator = d.cached
	if d.transient[resource] {
		options.Decorator = d.uncached
	}
	return options, nil
}

// withSharing has the storages of a decorator share watches.
func withSharing(decorate generic.StorageDecorator) generic.StorageDecorator {
	return wrappedFor(decorate, sharedwatch.NewStorage)
}

// wrapped puts wrap around each storage of a decorator.
func wrapped(decorate generic.StorageDecorator, wrap func(storage.Interface) storage.Interface) generic.StorageDecorator {
	return wrappedFor(decorate, func(s storage.Interface, _ schema.GroupResource, _ func() runtime.Object) storage.Interface {
		return wrap(s)
	})
}

// wrappedFor is wrapped for those who need to know the resource, and how its objects are made.
func wrappedFor[S storage.Interface](
	decorate generic.StorageDecorator, wrap func(storage.Interface, schema.GroupResource, func() runtime.Object) S,
) generic.StorageDecorator {
	return func(
		config *storagebackend.ConfigForResource, prefix string, key func(runtime.Object) (string, error),
		newFunc, newListFunc func() runtime.Object, attributes storage.AttrFunc, triggers storage.IndexerFuncs, indexers *cache.Indexers,
	) (storage.Interface, factory.DestroyFunc, error) {
		s, destroy, err := decorate(config, prefix, key, newFunc, newListFunc, attributes, triggers, indexers)
		if err != nil {
			return nil, nil, err
		}
		return wrap(s, config.GroupResource, newFunc), destroy, nil
	}
}
