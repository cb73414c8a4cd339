// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"hash/maphash"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/certs"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// seriesKeys decides which expired records a cleanup keeps. While a series renews itself, it keeps the latest record for
// each key that the series ever had, so that revoking that key still ends the series.
type seriesKeys struct {
	seed maphash.Seed
	// current maps the hash of each key of a series to the latest expiry among its records that are kept in any case.
	current map[uint64]int64
	// retained holds the hashes of the series that have a record within the retention.
	retained sets.Set[uint64]
	// latest holds the latest of the other records for each key of a series.
	latest map[seriesKey]expiredRecord
}

type seriesKey struct{ origin, key string }

type expiredRecord struct {
	name     string
	uid      types.UID
	notAfter time.Time
}

func newSeriesKeys() seriesKeys {
	return seriesKeys{
		seed: maphash.MakeSeed(), current: map[uint64]int64{}, retained: sets.New[uint64](),
		latest: map[seriesKey]expiredRecord{},
	}
}

func seriesKeyOf(record *pkiv1alpha1.IssuedCertificate) (_ seriesKey, ok bool) {
	if record.Spec.SelfRenewal == nil {
		return seriesKey{}, false
	}
	certificate, err := certs.ParseStored(record.Spec.Certificate)
	if err != nil {
		return seriesKey{}, false
	}
	return seriesKey{record.Spec.SelfRenewal.Origin, certs.KeyID(certificate)}, true
}

func (s seriesKeys) hash(k seriesKey) uint64 { return maphash.Comparable(s.seed, k) }

func (s seriesKeys) addCurrent(record *pkiv1alpha1.IssuedCertificate) {
	if k, ok := seriesKeyOf(record); ok {
		s.current[s.hash(k)] = max(s.current[s.hash(k)], record.Spec.NotAfter.Unix())
		s.retained.Insert(s.hash(seriesKey{origin: k.origin}))
	}
}

// addExpired adds a record that is not needed if it has been renewed, and returns a record that is known not to be
// needed, if there is one. Replicas make the same choice, because they scan in the same order.
func (s seriesKeys) addExpired(record *pkiv1alpha1.IssuedCertificate, retained bool) (unneeded expiredRecord, _ bool) {
	added := expiredRecord{record.Name, record.UID, record.Spec.NotAfter.Time}
	k, ok := seriesKeyOf(record)
	if !ok {
		return added, !retained
	}
	if retained {
		s.retained.Insert(s.hash(seriesKey{origin: k.origin}))
	}
	previous, found := s.latest[k]
	if found && !added.notAfter.After(previous.notAfter) {
		return added, true
	}
	s.latest[k] = added
	return previous, found
}

// unneeded returns the remaining records that are not needed. Call it after all records were added.
func (s seriesKeys) unneeded() (records []expiredRecord) {
	for k, record := range s.latest {
		if s.current[s.hash(k)] > record.notAfter.Unix() || !s.retained.Has(s.hash(seriesKey{origin: k.origin})) {
			records = append(records, record)
		}
	}
	return records
}
