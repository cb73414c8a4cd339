// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
)

// change records the write or deletion of an object at one revision.
type change struct {
	Object
	deleted bool
}

// index merges all observations into one sequence of changes. The sequence contains every acknowledged create and update. Other
// changes can be missing, but only at revisions that no watch covered, such as just before a crash.
type index struct {
	*History
	changes     []change // sorted by revision
	byRevision  map[int64]change
	first, last map[types.UID]change
	final       map[types.UID]Object
	watches     []Watch // sorted by starting revision
}

func newIndex(h *History) *index {
	x := &index{
		History: h, byRevision: map[int64]change{},
		first: map[types.UID]change{}, last: map[types.UID]change{}, final: map[types.UID]Object{},
	}
	for _, c := range h.observations() {
		if _, found := x.byRevision[c.Revision]; !found {
			x.byRevision[c.Revision] = c
		}
	}
	for _, revision := range slices.Sorted(maps.Keys(x.byRevision)) {
		c := x.byRevision[revision]
		x.changes = append(x.changes, c)
		if _, found := x.first[c.UID]; !found {
			x.first[c.UID] = c
		}
		x.last[c.UID] = c
	}
	for _, list := range h.Final {
		for _, item := range list.Items {
			x.final[item.UID] = item
		}
	}
	x.watches = slices.SortedFunc(slices.Values(h.Watches), func(a, b Watch) int { return cmp.Compare(a.From, b.From) })
	return x
}

func (h *History) observations() []change {
	var all []change
	for _, object := range h.Responses {
		all = append(all, change{Object: object})
	}
	for _, w := range h.Watches {
		for _, event := range w.Events {
			if event.Type != watch.Bookmark {
				all = append(all, change{event.Object, event.Type == watch.Deleted})
			}
		}
	}
	lists := slices.Concat(h.Lists, h.Final)
	for _, backup := range h.Backups {
		lists = append(lists, backup.Lists...)
	}
	for _, list := range lists {
		for _, item := range list.Items {
			all = append(all, change{Object: item})
		}
	}
	return all
}

// between returns the known changes whose revision is in the half-open interval (from, to].
func (x *index) between(from, to int64) []change {
	after := func(revision int64) int {
		i, _ := slices.BinarySearchFunc(x.changes, revision+1, func(c change, r int64) int { return cmp.Compare(c.Revision, r) })
		return i
	}
	return x.changes[after(from):after(max(from, to))]
}

// watched reports whether watches of the resource covered every revision in the half-open interval (from, to].
func (x *index) watched(resource Resource, from, to int64) bool {
	for _, w := range x.watches {
		if w.Resource == resource && w.From <= from {
			from = max(from, w.End())
		}
	}
	return from >= to
}

// vanished reports whether the given version of an object was deleted without any watch reporting the deletion.
func (x *index) vanished(object Object) bool {
	_, exists := x.final[object.UID]
	return !exists && x.last[object.UID] == change{Object: object}
}
