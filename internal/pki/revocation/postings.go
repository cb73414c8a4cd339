// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
)

// bucketCount leaves about a thousand postings in each bucket with a million records.
const bucketCount = 4096

// term is the hash of a property by which records are found.
type term uint64

// posting says that a record has a term. It has no pointers, and its bucket holds the rest of the term.
type posting struct {
	hash uint32
	// id is the record's name if that is a serial number of 16 bytes, and otherwise a hash of the name.
	id [16]byte
}

// postings maps terms to the names of records, in 20 bytes per pair. Different terms can collide.
type postings struct {
	buckets map[term][]posting
	// otherNames holds the names that are not their own id.
	otherNames map[[16]byte]string
	// records is the number of names that have postings.
	records int64
}

func newPostings() postings {
	return postings{buckets: map[term][]posting{}, otherNames: map[[16]byte]string{}}
}

func idOf(name string) (id [16]byte, isName bool) {
	if serial, err := hex.DecodeString(name); err == nil && len(serial) == len(id) && name == strings.ToLower(name) {
		return [16]byte(serial), true
	}
	sum := sha256.Sum256([]byte(name))
	return [16]byte(sum[:]), false
}

func (p *postings) add(name string, terms []term) {
	p.records++
	id, isName := idOf(name)
	if !isName {
		p.otherNames[id] = name
	}
	for _, t := range terms {
		p.buckets[t%bucketCount] = append(p.buckets[t%bucketCount], posting{uint32(t >> 32), id})
	}
}

func (p *postings) remove(name string, terms []term) {
	id, _ := idOf(name)
	delete(p.otherNames, id)
	for n, t := range terms {
		bucket := p.buckets[t%bucketCount]
		if i := slices.Index(bucket, posting{uint32(t >> 32), id}); i >= 0 {
			bucket[i] = bucket[len(bucket)-1]
			p.buckets[t%bucketCount] = bucket[:len(bucket)-1]
			if n == 0 {
				p.records--
			}
		}
	}
}

func (p *postings) names(t term) (names []string) {
	for _, found := range p.buckets[t%bucketCount] {
		if found.hash == uint32(t>>32) {
			names = append(names, cmp.Or(p.otherNames[found.id], hex.EncodeToString(found.id[:])))
		}
	}
	return names
}
