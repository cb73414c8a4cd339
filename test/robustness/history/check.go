// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"fmt"
	"math"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/watch"
)

// Property is a guarantee of the server. docs/development/testing.md#robustness-tests defines each one.
type Property string

// The properties that Check verifies.
const (
	Linearizability Property = "linearizability"
	Revisions       Property = "revisions"
	Durability      Property = "durability"
	Watches         Property = "watches"
	Lists           Property = "lists"
	Certificates    Property = "certificates"
	Convergence     Property = "convergence"
	Backups         Property = "backups"
)

type reportFunc func(format string, args ...any)

// Check returns the violations that it finds in the history, grouped by property.
func (h *History) Check() map[Property][]string {
	x, violations := newIndex(h), map[Property][]string{}
	for property, check := range map[Property]func(reportFunc){
		Linearizability: x.checkLinearizability,
		Revisions:       x.checkRevisions,
		Durability:      x.checkDurability,
		Watches:         x.checkWatches,
		Lists:           x.checkLists,
		Certificates:    x.checkCertificates,
		Convergence:     h.checkConvergence,
		Backups:         x.checkBackups,
	} {
		check(func(format string, args ...any) {
			violations[property] = append(violations[property], fmt.Sprintf(format, args...))
		})
	}
	return violations
}

// Converged reports whether the controllers have finished all their work in the final state.
func (h *History) Converged() bool {
	converged := true
	h.checkConvergence(func(string, ...any) { converged = false })
	return converged
}

func (h *History) checkConvergence(report reportFunc) {
	deleted := sets.New[types.UID]()
	for _, deletion := range h.Deletions {
		if deletion.Acknowledged {
			deleted.Insert(deletion.UID)
		}
	}
	for _, list := range h.Final {
		for _, item := range list.Items {
			if deleted.Has(item.UID) {
				report("%s should have been deleted", item)
			}
			if item.Approved && item.Certificate == "" {
				report("%s is approved but has no certificate", item)
			}
		}
	}
}

func (x *index) checkRevisions(report reportFunc) {
	for _, c := range x.observations() {
		if other := x.byRevision[c.Revision]; other != c {
			report("revision %d is both %#v and %#v", c.Revision, other, c)
		}
	}
}

// checkDurability reports lost writes, and objects that a controller wrongly deleted. To a client, both look the same.
func (x *index) checkDurability(report reportFunc) {
	deletable := sets.New[types.UID]()
	for _, deletion := range x.Deletions {
		deletable.Insert(deletion.UID)
	}
	for uid, last := range x.last {
		switch final, exists := x.final[uid]; {
		case !exists && !deletable.Has(uid):
			report("%s is gone, but no client deleted it, its owners or its namespace", last)
		case exists && final.Revision < last.Revision:
			report("%s reverted to revision %d", last, final.Revision)
		}
	}
}

func (x *index) checkWatches(report reportFunc) {
	for _, w := range x.Watches {
		reached, received := w.From, sets.New[int64]()
		for _, event := range w.Events {
			revision := event.Object.Revision
			if revision < reached || (revision == reached && event.Type != watch.Bookmark) {
				report("watch from %d got %s %s after revision %d", w.From, event.Type, event.Object, reached)
			}
			reached = max(reached, revision)
			if event.Type == watch.Bookmark {
				continue
			}
			received.Insert(revision)
			if first := x.first[event.Object.UID]; (event.Type == watch.Added) != (first.Revision == revision) {
				report("watch from %d got %s %s, but the first version is %s", w.From, event.Type, event.Object, first)
			}
		}
		for _, c := range x.between(w.From, reached) {
			if c.Resource == w.Resource && !received.Has(c.Revision) {
				report("watch from %d to %d missed %s", w.From, reached, c)
			}
		}
	}
	// Delete responses carry no revision. If no watch reported a deletion, it can be detected only when the name is reused.
	latest := map[Key]change{}
	for _, c := range x.changes {
		if old, found := latest[c.Key]; found && !old.deleted && old.UID != c.UID && x.watched(c.Resource, old.Revision, c.Revision) {
			report("all watches missed the deletion of %s before %s", old, c)
		}
		latest[c.Key] = c
	}
}

func (x *index) checkLists(report reportFunc) {
	for _, list := range slices.Concat(x.Lists, x.Final) {
		if list.Revision < list.MinRevision || (list.Exact && list.Revision != list.MinRevision) {
			report("list of %s asked for revision %d and got %d", list.Resource, list.MinRevision, list.Revision)
		}
		if err := x.compareWithState(list.Revision, list); err != nil {
			report("list at revision %d %v", list.Revision, err)
		}
	}
}

// compareWithState compares each list with the known state at the given revision, and returns the first difference as an error.
func (x *index) compareWithState(revision int64, lists ...List) error {
	for _, list := range lists {
		state := map[Key]change{}
		for _, c := range x.between(0, revision) {
			if c.Resource == list.Resource {
				state[c.Key] = c
			}
		}
		for _, item := range list.Items {
			if state[item.Key] != (change{Object: item}) {
				return fmt.Errorf("has %s, which is a duplicate or not the version at that revision", item)
			}
			delete(state, item.Key)
		}
		for _, c := range state {
			deletedUnwatched := x.vanished(c.Object) && !x.watched(c.Resource, c.Revision, revision)
			if !c.deleted && !deletedUnwatched {
				return fmt.Errorf("lacks %s", c)
			}
		}
	}
	return nil
}

func (x *index) checkCertificates(report reportFunc) {
	issued := map[types.UID]change{}
	for _, c := range x.changes {
		if first, found := issued[c.UID]; found && first.Certificate != c.Certificate {
			report("%s does not have the certificate of %s", c, first)
		} else if !found && c.Certificate != "" {
			issued[c.UID] = c
		}
		if c.Certificate != "" && !c.Approved {
			report("%s has a certificate but is not approved", c)
		}
	}
}

// checkBackups checks that each backup matches the state at some revision. A restored backup does not reveal its revision, so the
// check infers it. The revision must be that of the newest object in the backup, or that of a later deletion.
func (x *index) checkBackups(report reportFunc) {
	for _, backup := range x.Backups {
		revision := backup.MinRevision
		for _, list := range backup.Lists {
			for _, item := range list.Items {
				revision = max(revision, item.Revision)
			}
		}
		err := x.compareWithState(revision, backup.Lists...)
		// The backup may include a deletion that no watch reported, so also try the revision just before each later change.
		matches := func(next change) bool { return x.compareWithState(next.Revision-1, backup.Lists...) == nil }
		if err != nil && !slices.ContainsFunc(x.between(revision, math.MaxInt64-1), matches) {
			report("backup matches no revision; at %d it %v", revision, err)
		}
	}
}
