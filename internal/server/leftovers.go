// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"slices"

	"k8s.io/apiserver/pkg/registry/generic"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/aggregated/leftovers"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// leftoverGuard guards the objects of one API group that have outlived their namespace. The zero value guards nothing.
type leftoverGuard struct {
	guard   leftovers.Guard
	plurals map[string]bool
}

// leftoverGuardFor returns the zero value in standalone mode, where no namespace is deleted without its objects.
func (c *Config) leftoverGuardFor(group scheme.Served) (leftoverGuard, error) {
	plurals := map[string]bool{}
	for _, r := range group.Resources {
		// A read-only store shows data that no user of a namespace has written.
		if r.Namespaced && (r.Stored() || slices.Contains(r.Verbs, "create") || slices.Contains(r.Verbs, "delete")) {
			plurals[r.Plural] = true
		}
	}
	m, aggregated := c.mode.(aggregatedMode)
	if !aggregated || len(plurals) == 0 {
		return leftoverGuard{}, nil
	}
	config := rest.CopyConfig(c.HostConfig)
	config.QPS = -1 // the requests in flight bound the rate
	client, err := corev1client.NewForConfig(config)
	if err != nil {
		return leftoverGuard{}, fmt.Errorf("--kubeconfig: %w", err)
	}
	guard := leftovers.Guard{
		Cache:       c.Informers.Core().V1().Namespaces().Lister(), // admission has the same informer
		Client:      client.Namespaces(),
		Authorizer:  c.Generic.Authorization.Authorizer,
		ClockOffset: m.clusterClock.Offset,
	}
	if c.Backend != nil {
		guard.Record = leftovers.NewClusterRecord(c.Backend.KV(), c.Backend.HealthChecks(), c.Settings.EtcdPrefix(), group.As.Group)
	}
	return leftoverGuard{guard: guard, plurals: plurals}, nil
}

func (l leftoverGuard) decorate(d generic.StorageDecorator) generic.StorageDecorator {
	return l.guard.Decorate(d, l.plurals)
}

// decorateOwnStore leaves out the record of the cluster, which describes only what etcd stores.
func (l leftoverGuard) decorateOwnStore(d generic.StorageDecorator) generic.StorageDecorator {
	return leftovers.Guard{Host: l.guard.Host}.Decorate(d, l.plurals)
}
