// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/apiserver/storage/capacity"
)

// storesNothing reports whether the selected groups need neither etcd nor a data directory. Standalone mode always stores its
// Namespaces and RBAC objects.
func (c *Config) storesNothing() bool {
	return c.Settings.Aggregated != nil && !slices.ContainsFunc(c.Groups, Stores)
}

// skipEtcd leaves c.Backend nil.
func (c *Config) skipEtcd(ctx context.Context) {
	c.capacity = capacity.New(capacity.Config{}) // still limits the memory of requests
	if !c.Settings.Embedded() {
		LogIgnoredFlag(ctx, "--etcd-servers")
	}
	if c.Settings.Etcd.EncryptionProviderConfigFilepath != "" {
		LogIgnoredFlag(ctx, "--encryption-provider-config")
	}
}

// LogIgnoredFlag reports a flag that has no effect in a server without a Backend.
func LogIgnoredFlag(ctx context.Context, flag string) {
	klog.FromContext(ctx).Error(nil, "Ignoring a flag, because this server stores nothing", "flag", flag)
}

// noStorage is the RESTOptionsGetter of a server without etcd.
type noStorage struct{}

// GetRESTOptions implements generic.RESTOptionsGetter.
func (noStorage) GetRESTOptions(resource schema.GroupResource, _ runtime.Object) (generic.RESTOptions, error) {
	return generic.RESTOptions{}, fmt.Errorf("the server has no etcd for %s: list it in the group's Resources, with NewList", resource)
}
