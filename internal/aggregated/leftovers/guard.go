// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package leftovers

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	corev1listers "k8s.io/client-go/listers/core/v1"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// This file keeps the objects that have outlived their namespace from the users of the next namespace of that name.
//
// An object belongs to its namespace if it was created after that namespace, and after its database came to this cluster. Any
// other object is a leftover, which only users with cluster-wide access can read or change. The creation time is the only state
// in an object, because no client can set it, and the stored bytes remain those of kube-apiserver. Keeping a leftover renews that
// time. See docs/adr/0032-readiness-in-a-host.md.

// Host is what a guard needs from the cluster.
type Host struct {
	// Cache has the namespaces, and Client reads those that it lacks or that may have been replaced.
	Cache  corev1listers.NamespaceLister
	Client corev1client.NamespaceInterface
	// Authorizer decides who has cluster-wide access.
	Authorizer authorizer.UnconditionalAuthorizer
	// ClockOffset returns how far kube-apiserver's clock is ahead of the local one.
	ClockOffset func() time.Duration
}

func (h Host) now() time.Time { return time.Now().Add(h.ClockOffset()) }

// activeNamespace returns a namespace from the cache, or nil if it is missing there or may have a successor by now.
func (h Host) activeNamespace(name string) *corev1.Namespace {
	namespace, err := h.Cache.Get(name)
	if err != nil || namespace.DeletionTimestamp != nil {
		return nil
	}
	return namespace
}

// namespace returns nil if the namespace does not exist.
func (h Host) namespace(ctx context.Context, name string) (*corev1.Namespace, error) {
	if namespace := h.activeNamespace(name); namespace != nil {
		return namespace, nil
	}
	return GetNamespace(ctx, h.Client, name)
}

// Guard protects the objects of one database.
type Guard struct {
	Host
	// Record is nil for a store outside etcd.
	Record *ClusterRecord
}

// earliest returns the earliest creation time of the objects that belong to a namespace. With nil, it returns the time that applies
// to every namespace.
func (g Guard) earliest(ctx context.Context, namespace *corev1.Namespace) (earliest time.Time, err error) {
	if g.Record != nil {
		if earliest, err = g.Record.arrival(ctx, g.Host); err != nil {
			return time.Time{}, unavailable(err)
		}
	}
	if namespace != nil {
		earliest = later(earliest, Earliest(namespace))
	}
	return earliest, nil
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// unavailable leaves the error about an unreachable etcd as it is, so that all requests report an outage alike.
func unavailable(err error) error {
	if apierrors.IsServiceUnavailable(err) {
		return err
	}
	return apierrors.NewServiceUnavailable(fmt.Sprintf("checking whether an object has outlived its namespace: %v", err))
}

// access decides which objects one request may reach. It is not safe for concurrent use. For an object that belongs to its
// namespace, it needs only caches.
type access struct {
	guard Guard
	ctx   context.Context
	// earliest is zero, and clusterWide is nil, until it is needed.
	earliest    time.Time
	clusterWide *bool
}

// accessOf returns nil for a request that may reach every object: one for all namespaces, or the server's own.
func (g Guard) accessOf(ctx context.Context) *access {
	info, isRequest := request.RequestInfoFrom(ctx)
	if !isRequest || info.Namespace == "" || request.NamespaceValue(ctx) == "" || requestctx.HasServerUser(ctx) {
		return nil
	}
	return &access{guard: g, ctx: ctx}
}

// hides reports whether an object of this creation time is out of the request's reach.
func (a *access) hides(created time.Time) (bool, error) {
	// The objects of a custom server's own store may have no times.
	if created.IsZero() {
		return false, nil
	}
	name := request.NamespaceValue(a.ctx)
	if a.earliest.IsZero() && a.clusterWide == nil {
		if cached := a.guard.activeNamespace(name); cached != nil {
			a.earliest, _ = a.guard.earliest(a.ctx, cached) // an error must not affect cluster-wide users, and recurs below for others
		}
	}
	if !a.earliest.IsZero() && !created.Before(a.earliest) {
		return false, nil
	}
	// Asking this first spares the namespace controller a read of its terminating namespace for each object.
	if allowed, err := a.isClusterWide(); allowed || err != nil {
		return false, err
	}
	if a.earliest.IsZero() {
		namespace, err := a.guard.namespace(a.ctx, name)
		if err != nil {
			return false, unavailable(err)
		}
		if namespace == nil {
			return true, nil
		}
		if a.earliest, err = a.guard.earliest(a.ctx, namespace); err != nil {
			return false, err
		}
	}
	return created.Before(a.earliest), nil
}

// isClusterWide reports whether the user may make the same request in all namespaces.
func (a *access) isClusterWide() (bool, error) {
	if a.clusterWide != nil {
		return *a.clusterWide, nil
	}
	info, _ := request.RequestInfoFrom(a.ctx)
	user, _ := request.UserFrom(a.ctx)
	decision, _, err := a.guard.Authorizer.Authorize(a.ctx, authorizer.AttributesRecord{
		User: user, Verb: info.Verb, ResourceRequest: true,
		APIGroup: info.APIGroup, APIVersion: info.APIVersion, Resource: info.Resource, Subresource: info.Subresource, Name: info.Name,
	})
	allowed := decision == authorizer.DecisionAllow
	// Taking an error for a denial would let the namespace controller overlook objects.
	if !allowed && err != nil {
		return false, unavailable(err)
	}
	a.clusterWide = &allowed
	return allowed, nil
}
