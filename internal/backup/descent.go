// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// history has the markers of one etcd key, from both sides of a restore.
type history []rollback.Marker

func historiesOf(entries map[string][]byte) map[string]history {
	histories := map[string]history{}
	for key := range entries {
		if marker, found := rollback.ParseMarker(key); found {
			histories[marker.Object] = append(histories[marker.Object], marker)
		}
	}
	return histories
}

// ancestors returns a version and all that it is known to descend from.
func (h history) ancestors(version rollback.Version) sets.Set[rollback.Version] {
	found := sets.New(version)
	for pending := []rollback.Version{version}; len(pending) > 0; pending = pending[1:] {
		for _, marker := range h {
			if marker.To == pending[0] && marker.From != "" && !found.Has(marker.From) {
				found.Insert(marker.From)
				pending = append(pending, marker.From)
			}
		}
	}
	return found
}

// isLater is false if updates have led in both directions.
func (h history) isLater(value, other []byte) bool {
	version, otherVersion := rollback.VersionOf(value), rollback.VersionOf(other)
	return h.ancestors(version).Has(otherVersion) && !h.ancestors(otherVersion).Has(version)
}

// unlessDeleted returns nil if either side has deleted any version of the object.
func (h history) unlessDeleted(value []byte) []byte {
	version := rollback.VersionOf(value)
	ancestors := h.ancestors(version).UnsortedList()
	if slices.ContainsFunc(h, func(m rollback.Marker) bool {
		return m.To == "" && (m.From.SameUID(version) || h.ancestors(m.From).HasAny(ancestors...))
	}) {
		return nil
	}
	return value
}

// creation returns the key of the marker of an object's creation, or "".
func (h history) creation(value []byte) (key string) {
	version := rollback.VersionOf(value)
	ancestors := h.ancestors(version)
	for _, marker := range h {
		if marker.From == "" && (ancestors.Has(marker.To) || marker.To.SameUID(version)) {
			key = max(key, marker.Key()) // concurrent requests can leave several
		}
	}
	return key
}
