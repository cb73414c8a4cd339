// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// clusterKey is the Service that kube-apiserver always creates. Of Pinnace's servers, only those with the test kinds have it.
const clusterKey = options.StoragePrefix + "/services/specs/default/kubernetes"

// checkNotClusterEtcd keeps a standalone server's controllers away from the objects of a cluster, which has the same default
// prefix. Call it before anything is written.
func (c *Config) checkNotClusterEtcd(ctx context.Context, external *etcd.External) error {
	o := c.options
	if o.Cluster != nil || o.TestKinds() != nil || o.EtcdPrefixSet || o.Etcd.StorageConfig.Prefix != options.StoragePrefix {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, o.ServerRun.RequestTimeout)
	defer cancel()
	found, err := external.KV().Get(ctx, clusterKey, clientv3.WithCountOnly())
	if err != nil {
		return fmt.Errorf("looking for a Kubernetes cluster in %s: %w", external, err)
	}
	if found.Count > 0 {
		return fmt.Errorf("%s holds a Kubernetes cluster under %[2]s, whose CSRs this server would sign and whose objects it would delete: "+
			"set --etcd-prefix=/pinnace to keep the two apart, or --etcd-prefix=%[2]s to share those objects", external, options.StoragePrefix)
	}
	return nil
}

// checkNoUnservedObjects fails if a forgotten --enable-custom-resources would hide stored objects, or bypass stored webhooks.
func (c *Config) checkNoUnservedObjects(ctx context.Context) error {
	o := c.options
	if o.Cluster != nil || o.CustomResources || o.CustomResourcesSet {
		return nil
	}
	catalog, err := c.newCustomKinds()
	if err != nil || catalog == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, o.ServerRun.RequestTimeout)
	defer cancel()
	for _, resource := range customkinds.OptionalResources() {
		if slices.ContainsFunc(c.Served, func(served scheme.Served) bool { return served.As.Group == resource.Group }) {
			continue // a custom server has compiled it in
		}
		count, err := catalog.Count(ctx, resource, "")
		if err != nil {
			return fmt.Errorf("looking for stored %s: %w", resource.Resource, err)
		}
		if count > 0 {
			return fmt.Errorf("the database has %s: set --enable-custom-resources, or --enable-custom-resources=false "+
				"to run without serving custom resources or calling webhooks", resource.Resource)
		}
	}
	return nil
}

func (c *Config) checkTLS(ctx context.Context, info *genericapiserver.SecureServingInfo) error {
	if err := serving.CheckTLS12(ctx, info, info.Cert); err != nil || c.options.Certificates.ACME.URL == "" {
		return err
	}
	// The ACME listener has no certificate yet. The loopback certificate, which comes first, has the same type of key.
	if err := serving.CheckTLS12(ctx, info, info.SNICerts[0]); err != nil {
		return fmt.Errorf("--acme-url: %w", err)
	}
	return nil
}
