// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"bytes"
	"hash/maphash"
	"io"
	"unique"
	"weak"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
)

// sightings holds hashes of the keys of single objects that were encoded recently.
type sightings struct {
	seed   maphash.Seed
	hashes [4096]uint32 // guarded by the cache's mutex
}

// CacheObjects also caches the responses for a single object, once it has been requested twice. Call it before the codecs are used.
// Nothing may modify an object of the cached types after it was encoded, nor a shallow copy of one.
func (c Codecs) CacheObjects() {
	for _, cache := range c.caches {
		cache.sightings = &sightings{seed: maphash.MakeSeed()}
	}
}

// encodeObject writes the response for a single object, and calls encode if that is not cached.
func (c *cache) encodeObject(object runtime.Object, w io.Writer, encode func(io.Writer) error) error {
	key, cacheable := c.objectKey(object)
	if !cacheable {
		return encode(w)
	}
	encoded := c.load(key)
	if encoded == nil {
		if !c.seenBefore(key) {
			return encode(w)
		}
		var fresh bytes.Buffer
		if err := encode(&fresh); err != nil {
			return err
		}
		encoded = fresh.Bytes()
		c.store(key, encoded)
	}
	_, err := w.Write(encoded)
	return err
}

// objectKey returns a key that only shallow copies share, such as the results of gets from the watch cache. A patched or deep copy
// can have the same UID string and resource version, but has its own array of managedFields.
func (c *cache) objectKey(object runtime.Object) (key, bool) {
	if c.sightings == nil {
		return key{}, false
	}
	k, cacheable := c.stateKey(object)
	if !cacheable || k.managedFields == 0 {
		return key{}, false
	}
	accessor, err := meta.Accessor(object)
	if err != nil {
		return key{}, false
	}
	// An ordinary pointer would keep the array in memory after the object has changed.
	k.firstManager = weak.Make(&accessor.GetManagedFields()[0])
	k.servedAs = unique.Make(object.GetObjectKind().GroupVersionKind())
	return k, true
}

// seenBefore keeps the results of writes out of the cache, because each is encoded only once. It activates the cache for the others.
func (c *cache) seenBefore(k key) bool {
	hash := maphash.Comparable(c.sightings.seed, k)
	slot, rest := &c.sightings.hashes[hash%uint64(len(c.sightings.hashes))], uint32(hash>>32)
	c.mu.Lock()
	defer c.mu.Unlock()
	if *slot != rest {
		*slot = rest
		return false
	}
	c.activate()
	return true
}
