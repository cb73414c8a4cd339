// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"errors"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/pinnace-io/pinnace/internal/controllers/metadatalist"
)

// proxiedListTimeout is how long a deletion waits for a group whose extension API server does not respond.
const proxiedListTimeout = 5 * time.Second

// currentDependents returns an owner's dependents. The result is at least as recent as the owner's resourceVersion, except
// for unavailable extension API servers. A kind whose watch cannot be shown to be that recent is listed from the server.
func (c *Collector) currentDependents(ctx context.Context, owner *object) (map[types.UID]*object, error) {
	c.awaitWatches(ctx, owner)
	dependents := map[types.UID]*object{}
	for _, source := range c.sources {
		if err := c.addListedDependents(ctx, source, owner, dependents); err != nil {
			return nil, err
		}
	}
	if err := c.addProxiedDependents(ctx, owner, dependents); err != nil {
		return nil, err
	}
	synced, err := c.addCustomDependents(ctx, owner, dependents)
	if err != nil {
		return nil, err
	}
	// Read the graph only after the loop. Otherwise a watch could catch up between the read and hasSeen: its kind would not
	// be listed, and its new dependents would be missed.
	for _, dependent := range c.graph.dependentsOf(owner.uid) {
		if dependents[dependent.uid] == nil {
			dependents[dependent.uid] = dependent
		}
	}
	if slices.ContainsFunc(synced, func(k *kind) bool { return k.retired.Load() }) {
		return nil, staleGraphError(owner) // the objects of that kind may have left the graph before it was read
	}
	return dependents, nil
}

// awaitWatches gives the watches a quarter of a second to be shown current. That normally takes one round trip to etcd, while a
// list takes time for every unrelated object.
func (c *Collector) awaitWatches(ctx context.Context, owner *object) {
	if !c.isInEtcd(owner.kind) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, slowAfter) // a progress request blocks while etcd is unreachable
	defer cancel()
	behind := slices.DeleteFunc(append(c.custom.all(), c.sources...), func(s *source) bool {
		return !c.isInEtcd(s.kind) || !owner.kind.canOwn(s.kind)
	})
	backoff := wait.Backoff{Duration: 250 * time.Microsecond, Factor: 2, Steps: 11}
	_ = wait.ExponentialBackoffWithContext(ctx, backoff, func(ctx context.Context) (bool, error) { // the caller lists the rest
		behind = slices.DeleteFunc(behind, func(s *source) bool {
			return c.hasSeen(s, owner) || !c.changes.RequestProgress(ctx, s.kind.resource.GroupResource())
		})
		return len(behind) == 0, nil
	})
}

// isInEtcd reports whether a kind is known to be in the server's etcd. An own store or an extension API server has other versions.
func (c *Collector) isInEtcd(k *kind) bool {
	return !k.proxied() && c.changes.Tracks(k.resource.GroupResource())
}

// hasSeen reports whether the graph contains every change to a source's kind up to an owner's resourceVersion.
func (c *Collector) hasSeen(s *source, owner *object) bool {
	if !c.isInEtcd(s.kind) || !c.isInEtcd(owner.kind) {
		return false // the versions of two databases cannot be compared
	}
	seen := s.reflector.LastSyncResourceVersion()
	order, err := resourceversion.CompareResourceVersion(seen, owner.version)
	return err == nil && (order >= 0 || c.changes.Unchanged(s.kind.resource.GroupResource(), seen, owner.version))
}

func (c *Collector) addListedDependents(ctx context.Context, source *source, owner *object, dependents map[types.UID]*object) error {
	if !owner.kind.canOwn(source.kind) || c.hasSeen(source, owner) {
		return nil
	}
	list, err := metadatalist.List(ctx, c.metadata.Resource(source.kind.resource).Namespace(owner.namespace))
	if err != nil {
		return err
	}
	for i := range list.Items {
		if dependent := newObject(source.kind, &list.Items[i]); dependent.refersTo(owner.uid) {
			dependents[dependent.uid] = dependent
		}
	}
	return nil
}

// addProxiedDependents skips an extension API server that is unavailable. As in Kubernetes, its outage then delays only the owners
// of the objects that the graph has seen.
func (c *Collector) addProxiedDependents(ctx context.Context, owner *object, dependents map[types.UID]*object) error {
	unavailable := map[string]bool{}
	for _, source := range c.custom.all() {
		if !source.kind.proxied() || unavailable[source.kind.Group] {
			continue
		}
		listing, cancel := context.WithTimeout(ctx, proxiedListTimeout)
		err := c.addListedDependents(listing, source, owner, dependents)
		cancel()
		switch {
		case apierrors.IsServiceUnavailable(err), errors.Is(err, context.DeadlineExceeded):
			unavailable[source.kind.Group] = true
		case err != nil && !apierrors.IsNotFound(err):
			return err
		}
	}
	return nil
}
