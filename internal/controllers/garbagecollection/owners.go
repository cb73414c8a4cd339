// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/controllers/metadatalist"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
)

const (
	// maxOwnerGets is a threshold for the number of owner references. Up to this number, the collector sends one GET per owner.
	// Above it, the collector may list the owners instead, because thousands of GETs would delay other work.
	maxOwnerGets = 20
	// listedPerGet is roughly how many objects the server can list in the time of one GET.
	listedPerGet = 20
	// assumedUnwatchedCount is the assumed number of objects of an unwatched kind, used to estimate the cost of a list.
	assumedUnwatchedCount = 10_000
)

// errUnresolvable means that the existence of an owner cannot be determined.
var errUnresolvable = errors.New("owner reference cannot be resolved")

type ownerResolver struct {
	collector *Collector
	dependent *metav1.PartialObjectMetadata
	// lists caches the objects of each listed kind. A nil entry means that the kind's owners are read individually.
	lists map[*kind]map[types.UID]*metav1.PartialObjectMetadata
}

func (c *Collector) newOwners(dependent *metav1.PartialObjectMetadata) *ownerResolver {
	return &ownerResolver{collector: c, dependent: dependent, lists: map[*kind]map[types.UID]*metav1.PartialObjectMetadata{}}
}

// find returns an owner, or nil if it does not exist.
func (o *ownerResolver) find(ctx context.Context, reference metav1.OwnerReference) (*object, error) {
	// Validation accepts any name in a reference, and the metadata client would join it into the path unchecked.
	if len(rest.IsValidPathSegmentName(reference.Name)) > 0 {
		return nil, errUnresolvable
	}
	kind := o.collector.kindOf(reference)
	if kind == nil {
		return nil, o.collector.checkUnservedOwner(ctx, reference, o.dependent.Namespace)
	}
	found, err := o.read(ctx, kind, reference)
	switch {
	case found != nil:
		return newObject(kind, found), nil
	case err == nil && (kind.proxied() || (kind.Group == kubegroups.PKI && o.collector.catalog.Proxies())):
		return nil, o.collector.confirmServer(ctx, kind)
	case err == nil && kind.definition != nil:
		return nil, o.collector.confirmDefinition(ctx, kind)
	}
	return nil, err
}

func (o *ownerResolver) read(ctx context.Context, kind *kind, reference metav1.OwnerReference) (*metav1.PartialObjectMetadata, error) {
	namespace := o.dependent.Namespace
	if kind.namespaced && namespace == "" {
		return nil, errUnresolvable
	}
	if !kind.namespaced {
		namespace = ""
	}
	list, decided := o.lists[kind]
	if !decided {
		var err error
		if list, err = o.list(ctx, kind, namespace); err != nil {
			return nil, err
		}
		o.lists[kind] = list
	}
	if list == nil {
		return o.collector.read(ctx, &object{kind: kind, namespace: namespace, name: reference.Name, uid: reference.UID})
	}
	if found := list[reference.UID]; found != nil && found.Name == reference.Name {
		return found, nil
	}
	return nil, nil // nil means that the owner does not exist
}

func (o *ownerResolver) list(ctx context.Context, kind *kind, namespace string) (map[types.UID]*metav1.PartialObjectMetadata, error) {
	references := len(o.dependent.OwnerReferences)
	if references <= maxOwnerGets {
		return nil, nil // nil means that listing is not worthwhile
	}
	total := assumedUnwatchedCount
	if kind.watched {
		total = o.collector.graph.count(kind)
	}
	if total > references*listedPerGet {
		return nil, nil // nil means that listing is not worthwhile
	}
	list, err := metadatalist.List(ctx, o.collector.resource(&object{kind: kind, namespace: namespace}))
	if err != nil {
		return nil, err
	}
	all := make(map[types.UID]*metav1.PartialObjectMetadata, len(list.Items))
	for i := range list.Items {
		all[list.Items[i].UID] = &list.Items[i]
	}
	return all, nil
}
