// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"

	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager/apply"
	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage/capacity"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
)

// decorateStorage lists the decorators between a registry and the watch cache, which comes from internal/etcd. Each line wraps the ones
// above it, so a call passes through them from bottom to top. Before that, it passes through those of groupOptions. Views and custom
// resources add one more on top, in pkg/registry/view and internal/apiserver/customresources.
func (c *Config) decorateStorage(d generic.StorageDecorator, hasWatchCache bool) generic.StorageDecorator {
	d = c.capacity.Decorate(d)
	d = storage.WithShardSelectorErrors(d)
	d = patch.WithCostLimit(d)
	d = c.features.decorate(func(p Parts) Decorator { return p.NearEtcd }, d)
	// Respond with 503 while etcd is unreachable. In aggregated mode, a hanging request would stall the cluster's controllers
	// that list every resource, such as the namespace controller.
	if c.Settings.Aggregated != nil || !c.Settings.Embedded() {
		d = storage.WithFailFast(d, c.Backend.HealthChecks())
	}
	if hasWatchCache {
		d = storage.WithSharedWatches(d)
		d = storage.WithNameTrigger(d)
	}
	d = c.features.decorate(func(p Parts) Decorator { return p.NearRegistry }, d)
	return apply.WithoutNeedlessPruning(d)
}

// groupOptions is the RESTOptionsGetter of one API group. See handlers.StoreConfig for its other methods.
type groupOptions struct {
	generic.RESTOptionsGetter
	*capacity.Guard
	maxBytes int64
	group    string
	builtin  bool
	features features
	// readOnlyLists maps a resource to the version in which no code of its author sees the objects of a list.
	readOnlyLists map[string]string
	leftovers     leftoverGuard
}

// GetRESTOptions adds the decorators for out-of-tree groups, and the guard of objects that have outlived their namespace.
func (g groupOptions) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	o, err := g.RESTOptionsGetter.GetRESTOptions(resource, example)
	if !g.builtin {
		o.Decorator = storage.WithCopies(o.Decorator, g.readOnlyLists[resource.Resource])
	}
	if !g.builtin && !kubegroups.Contains(g.group) {
		o.Decorator = storage.WithSizeErrors(o.Decorator)
	}
	o.Decorator = g.features.decorate(func(p Parts) Decorator { return p.ForGroup[g.group] }, o.Decorator)
	o.Decorator = g.leftovers.decorate(o.Decorator)
	return o, err
}

// LimitStore replaces all of the above for an author's own store, which needs only the limits that do not depend on etcd.
func (g groupOptions) LimitStore(d generic.StorageDecorator) (_ generic.StorageDecorator, maxBytes int64) {
	return g.leftovers.decorateOwnStore(patch.WithCostLimit(storage.WithShardSelectorErrors(d))), g.maxBytes
}
