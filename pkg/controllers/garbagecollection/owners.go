// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/pkg/controllers/internal/metadatalist"
)

const (
	// fewOwners are looked up one by one. Who names thousands would keep the collector from others' garbage.
	fewOwners = 20
	// listed is how many objects a server lists in the time in which it reads one.
	listed = 20
	// unwatched is how many objects are taken for granted of a kind that isn't in the graph.
	unwatched = 10_000
)

// errNoAnswer means that nobody can say whether an owner is there.
var errNoAnswer = errors.New("owner reference cannot be resolved")

// owners looks up what one object refers to.
type owners struct {
	collector *Collector
	dependent *metav1.PartialObjectMetadata
	// lists are kinds that are listed rather than looked up one by one; nil for others.
	lists map[*kind]map[types.UID]*metav1.PartialObjectMetadata
}

func (c *Collector) newOwners(dependent *metav1.PartialObjectMetadata) *owners {
	return &owners{collector: c, dependent: dependent, lists: map[*kind]map[types.UID]*metav1.PartialObjectMetadata{}}
}

// find returns an owner, or nil when it isn't there.
func (o *owners) find(ctx context.Context, reference metav1.OwnerReference) (*metav1.PartialObjectMetadata, error) {
	kind, namespace := o.collector.kinds.named(reference), o.dependent.Namespace
	if kind == nil || kind.namespaced && namespace == "" {
		return nil, errNoAnswer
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
	return nil, nil //nolint:nilnil // as with one that is read
}

// list returns all objects of a kind, or nil when it's less work to look up some.
func (o *owners) list(ctx context.Context, kind *kind, namespace string) (map[types.UID]*metav1.PartialObjectMetadata, error) {
	references := len(o.dependent.OwnerReferences)
	if references <= fewOwners {
		return nil, nil //nolint:nilnil // as above
	}
	there := unwatched
	if kind.watched {
		there = o.collector.graph.count(kind)
	}
	if there > references*listed {
		return nil, nil //nolint:nilnil // as above
	}
	list, err := metadatalist.List(ctx, o.collector.metadata.Resource(kind.resource).Namespace(namespace))
	if err != nil {
		return nil, err
	}
	all := make(map[types.UID]*metav1.PartialObjectMetadata, len(list.Items))
	for i := range list.Items {
		all[list.Items[i].UID] = &list.Items[i]
	}
	return all, nil
}
