// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"k8s.io/apiserver/pkg/registry/generic"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/patch"
	"github.com/pinnace-io/pinnace/internal/storage"
)

// applyStorage connects the registries to etcd.
func (c *Config) applyStorage(config *genericapiserver.Config) error {
	decorate := func(d generic.StorageDecorator) generic.StorageDecorator {
		d = storage.WithShardSelectorErrors(d)
		d = patch.WithCostLimit(d)
		if c.cluster != nil {
			d = storage.WithFailFast(d, c.backend.HealthChecks())
		}
		return d
	}
	return storage.Config{
		Etcd: *c.options.Etcd, Scheme: c.Scheme, Served: c.Served, Backend: c.backend, Embedded: c.options.Embedded(),
		Cached: storage.WithSharedWatches(decorate(c.backend.Decorator())), Uncached: decorate(c.backend.Uncached()),
	}.ApplyTo(config)
}
