// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/client-go/dynamic"

	"github.com/pinnace-io/pinnace/internal/aggregated/crdimport"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// importsCRDs reports whether --import-crds names the group.
func (c *Config) importsCRDs(group registry.Group) bool {
	return c.options.Cluster != nil && slices.Contains(c.options.ImportCRDs, group.Name)
}

// addImporter returns nil unless --import-crds names the group.
func (c *Config) addImporter(group registry.Group) (*crdimport.Importer, error) {
	if !c.importsCRDs(group) {
		return nil, nil
	}
	config := c.mode.coreClientConfig()
	config.QPS = -1 // the import sends one request at a time
	host, err := dynamic.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig: %w", err)
	}
	importer := &crdimport.Importer{
		Group: group.Group, Scheme: c.Scheme, Host: host, Uncached: c.backend.Uncached(),
		KV: c.backend.KV(), EtcdPrefix: c.options.Etcd.StorageConfig.Prefix,
	}
	c.importers = append(c.importers, importer)
	return importer, nil
}

// importCRDs must run after the storage is created, and before it is served.
func (c *Config) importCRDs(ctx context.Context) error {
	for _, importer := range c.importers {
		if err := importer.Run(ctx); err != nil {
			return fmt.Errorf("--import-crds=%s: %w", importer.Group.Name, err)
		}
	}
	return nil
}
