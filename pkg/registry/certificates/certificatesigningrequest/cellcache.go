// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"hash/maphash"
	"runtime"
	"sync"
)

// maxCachedRows limits the cache to about 25 MiB, with the longest cells.
const maxCachedRows = 32768

// cellCache holds the wide cells of CSRs for as long as those are in memory. It evicts nothing when it is full: a table reads
// all CSRs in order, so each row would be evicted just before its next use.
type cellCache struct {
	// The seed is secret, so a requester cannot choose a request that would show the names of another.
	seed maphash.Seed
	mu   sync.RWMutex
	rows map[cellKey]wideCells
}

type cellKey struct{ request, chain uint64 }

func newCellCache() *cellCache {
	return &cellCache{seed: maphash.MakeSeed(), rows: map[cellKey]wideCells{}}
}

// get returns the wide cells for a CSR's spec.request and status.certificate.
func (c *cellCache) get(request, chain []byte) wideCells {
	key := cellKey{maphash.Bytes(c.seed, request), maphash.Bytes(c.seed, chain)}
	c.mu.RLock()
	cells, found := c.rows[key]
	c.mu.RUnlock()
	if found {
		return cells
	}
	cells = wideCellsOf(request, chain)
	// Dry runs can give one stored request any number of certificates, so the certificate decides how long a row stays.
	owner := chain
	if len(owner) == 0 {
		owner = request
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(owner) > 0 && len(c.rows) < maxCachedRows {
		c.rows[key] = cells
		runtime.AddCleanup(&owner[0], c.remove, key)
	}
	return cells
}

func (c *cellCache) remove(key cellKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.rows, key)
}
