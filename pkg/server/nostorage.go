// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/apiserver/storage/capacity"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// storesNothing reports whether the selected groups need neither etcd nor a data directory. Standalone mode always stores its
// Namespaces and RBAC objects.
func (c *Config) storesNothing() bool {
	return c.options.Cluster != nil && options.Extension{Groups: c.Groups, OmitBuiltinAPIs: true}.StoresNothing()
}

// skipEtcd replaces openEtcd if the server stores nothing. It leaves c.backend nil.
func (c *Config) skipEtcd(ctx context.Context) {
	c.capacity = capacity.New(capacity.Config{}) // still limits the memory of requests
	o := c.options
	for _, flag := range []struct {
		name string
		set  bool
	}{
		{"--etcd-servers", !o.Embedded()},
		{"--backup-dir", o.Backup.Dir != ""},
		{"--encryption-provider-config", o.Etcd.EncryptionProviderConfigFilepath != ""},
	} {
		if flag.set {
			klog.FromContext(ctx).Error(nil, "Ignoring a flag, because this server stores nothing", "flag", flag.name)
		}
	}
}

// noStorage is the RESTOptionsGetter of a server without etcd.
type noStorage struct{}

// GetRESTOptions implements generic.RESTOptionsGetter.
func (noStorage) GetRESTOptions(resource schema.GroupResource, _ runtime.Object) (generic.RESTOptions, error) {
	return generic.RESTOptions{}, fmt.Errorf("the server has no etcd for %s: list it in the group's Resources, with NewList", resource)
}
