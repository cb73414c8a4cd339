// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// newBinding ties the CA keys to the database. It returns nil for a test server, whose keys and data come and go separately.
func (c *Config) newBinding(claims binding.ClaimStore) *binding.Binding {
	o := c.options
	if o.Test.IgnoreLosses || c.backend == nil {
		return nil
	}
	database := binding.Database{Hold: c.hold(), Prefix: o.Etcd.StorageConfig.Prefix, Group: pkiv1alpha1.GroupName, Evidence: "namespaces"}
	if o.Cluster == nil {
		return &binding.Binding{Database: database, Claims: claims}
	}
	database.Group = kubegroups.WithSuffix(database.Group, o.Cluster.GroupSuffix)
	database.Evidence = database.Group
	namespace, service := o.Cluster.ServiceName()
	return &binding.Binding{Database: database, Claims: claims, Service: namespace + "/" + service}
}
