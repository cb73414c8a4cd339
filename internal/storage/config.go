// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package storage connects the registries to etcd: keys, encodings, encryption, storage decorators and metrics.
package storage

import (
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

	"github.com/pinnace-io/pinnace/internal/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/etcd"
)

// Config configures the storage of all served resources.
type Config struct {
	Etcd    genericoptions.EtcdOptions
	Scheme  *scheme.Scheme
	Served  []scheme.Served
	Backend etcd.Backend
	// Embedded is true if etcd runs in this process.
	Embedded bool
	// Cached creates storage with a watch cache. Uncached is used for transient resources such as Events.
	Cached, Uncached generic.StorageDecorator
}

// ApplyTo says how and where each resource is stored: in the served version, under kube-apiserver's keys, by the
// backend.
func (c Config) ApplyTo(config *genericapiserver.Config) error {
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

	etcdOptions := c.Etcd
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
	config.RESTOptionsGetter = decorated{
		RESTOptionsGetter: config.RESTOptionsGetter,
		cached:            c.Cached, uncached: c.Uncached, transient: c.transient(),
	}
	config.AddHealthChecks(c.Backend.HealthChecks()...)
	config.AddReadyzChecks(c.Backend.ReadyChecks()...)
	// The library's own monitors would dial an etcd that the embedded one does not listen as.
	monitors := c.Backend.Monitors()
	metrics.SetStorageMonitorGetter(func() ([]metrics.Monitor, error) { return monitors, nil })
	quotaOf := c.Backend.Quota
	shownQuota().ask.Store(&quotaOf)
	if c.Embedded {
		showEtcd()
	}
	return nil
}

// transient returns the resources whose objects go away by themselves.
func (c Config) transient() map[schema.GroupResource]bool {
	resources := map[schema.GroupResource]bool{}
	for _, group := range c.Served {
		for _, resource := range group.Resources {
			resources[schema.GroupResource{Group: group.As.Group, Resource: resource.Plural}] = resource.Transient
		}
	}
	return resources
}

// shareStorage lets resources of Kubernetes with one Go type share their keys, as Events of two groups do. The first one's group names the
// stored version.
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

// storeAsJSON has objects without protobuf stored as custom resources are.
func (c Config) storeAsJSON(factory *serverstorage.DefaultStorageFactory) {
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
func (c Config) prefixesOfOthers() map[schema.GroupResource]string {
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
