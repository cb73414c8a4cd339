// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"reflect"
	"slices"
	"sync"
	"time"
	"unique"
	"unsafe"
	"weak"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	// DefaultSize is the cache size per media type, in bytes. At this size, each of the two cache generations holds 10,000 CSRs.
	DefaultSize = 64 << 20
	// idleTimeout is how long the cache keeps its entries after the last list request. It is also the longest that a generation
	// stays young, so an entry that nothing reads is dropped within twice that time.
	idleTimeout = 5 * time.Minute
	// minGenerationAge is the minimum time before the cache's young generation may become the old generation.
	minGenerationAge = time.Minute
	// overhead is the approximate size of an entry without its encoded bytes.
	overhead = 200
)

// Codecs encodes lists from the cache. Its output is identical to that of the wrapped serializer.
type Codecs struct {
	runtime.NegotiatedSerializer
	// encoders maps upstream encoders to caching ones.
	encoders map[runtime.Encoder]runtime.Encoder
	caches   []*cache // one per caching encoder
}

// New returns codecs that cache the encodings of the given objects' types. JSON and protobuf each get a cache of the given size
// in bytes. The kind of each type must equal its Go type name. Objects of these types must be served as stored, and never
// modified in place. Watches must encode each type in only one API version.
func New(codecs runtime.NegotiatedSerializer, objects []runtime.Object, size int) Codecs {
	kinds := map[reflect.Type]bool{}
	for _, object := range objects {
		kinds[reflect.TypeOf(object)] = true
	}
	ours := Codecs{NegotiatedSerializer: codecs, encoders: map[runtime.Encoder]runtime.Encoder{}}
	for _, info := range codecs.SupportedMediaTypes() {
		cache := newCache(kinds, size)
		switch info.MediaType {
		case runtime.ContentTypeJSON:
			ours.encoders[info.Serializer] = jsonEncoder{info.Serializer, cache}
		case runtime.ContentTypeProtobuf:
			ours.encoders[info.Serializer] = protobufEncoder{info.Serializer, cache}
		default:
			continue
		}
		ours.caches = append(ours.caches, cache)
	}
	return ours
}

// EncoderForVersion implements runtime.NegotiatedSerializer.
func (c Codecs) EncoderForVersion(encoder runtime.Encoder, gv runtime.GroupVersioner) runtime.Encoder {
	if ours, ok := c.encoders[encoder]; ok {
		encoder = ours
	}
	return c.NegotiatedSerializer.EncoderForVersion(encoder, gv)
}

// key identifies one state of an object.
type key struct {
	identity
	// resourceVersion is needed in addition to identity: when an object stops matching a watch's selector, the watch cache sends
	// its previous state with the new resource version.
	resourceVersion string
}

// identity identifies a decoded object. Unmodified copies of that object have the same identity.
type identity struct {
	// uid is the address of the UID string. Deep copies share it; an object that is decoded again does not.
	uid *byte
	// kind tells apart the API versions of an object, because a conversion keeps the UID string.
	kind reflect.Type
	// These counts tell an object apart from copies that omit its annotations or managedFields, such as the audit log's copies.
	annotations, managedFields int32
	// Only the response for a single object has these. See objectKey.
	firstManager weak.Pointer[metav1.ManagedFieldsEntry]
	servedAs     unique.Handle[schema.GroupVersionKind]
}

// key returns the cache key of a list's item or an event's object, or false if it cannot be cached.
func (c *cache) key(object runtime.Object) (key, bool) {
	k, cacheable := c.stateKey(object)
	return k, cacheable && object.GetObjectKind().GroupVersionKind().Empty()
}

func (c *cache) stateKey(object runtime.Object) (key, bool) {
	kind := reflect.TypeOf(object)
	if !c.kinds[kind] {
		return key{}, false
	}
	accessor, err := meta.Accessor(object)
	if err != nil || accessor.GetUID() == "" || accessor.GetResourceVersion() == "" {
		return key{}, false
	}
	return key{
		uid:             unsafe.StringData(string(accessor.GetUID())),
		kind:            kind,
		annotations:     int32(len(accessor.GetAnnotations())),
		managedFields:   int32(len(accessor.GetManagedFields())),
		resourceVersion: accessor.GetResourceVersion(),
	}, true
}

// item is a list item. It holds no reference to the encoded bytes, so that a stalled client cannot prevent them from being freed.
type item struct {
	key    key
	object runtime.Object
}

type entry struct {
	key     key
	encoded []byte
}

func (k entry) size() int { return len(k.encoded) + overhead }

// cache stores encoded objects in a young and an old generation. When the young generation is full or has reached its age limit,
// it becomes the old generation, and the previous old generation is dropped. This evicts the entries that were not used recently.
// minGenerationAge prevents a list that is larger than the cache from evicting everything.
type cache struct {
	kinds map[reflect.Type]bool
	// limit is the size of a generation in bytes.
	limit int
	// sightings is nil unless single objects are cached.
	sightings *sightings

	mu         sync.Mutex
	young, old map[identity]entry
	size       int // bytes in the young generation
	youngSince time.Time
	lastUsed   time.Time
	idleTimer  *time.Timer // nil while the cache is inactive and empty
}

func newCache(kinds map[reflect.Type]bool, size int) *cache {
	return &cache{kinds: kinds, limit: size / 2}
}

// items returns the items of a list, or nil if any of them cannot be cached.
func (c *cache) items(list runtime.Object) []item {
	if !meta.IsListType(list) {
		return nil
	}
	objects, err := meta.ExtractList(list)
	if err != nil || len(objects) == 0 {
		return nil
	}
	items := make([]item, len(objects))
	for i, object := range objects {
		key, ok := c.key(object)
		if !ok {
			return nil
		}
		items[i] = item{object: object, key: key}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.activate()
	return items
}

// lengths returns the encoded size of each item, or 0 if it is not cached.
func (c *cache) lengths(items []item) []int {
	c.mu.Lock()
	defer c.mu.Unlock()
	lengths := make([]int, len(items))
	for i, item := range items {
		lengths[i] = len(c.get(item.key))
	}
	return lengths
}

func (c *cache) get(k key) []byte {
	if found := c.young[k.identity]; found.key == k {
		return found.encoded
	}
	found := c.old[k.identity]
	if found.key != k {
		return nil
	}
	// Copy the entry to the young generation only if it fits. Starting a new generation would drop old entries that the same list
	// may still need.
	if c.size+found.size() <= c.limit {
		c.put(found)
	}
	return found.encoded
}

// freeSpace returns the number of bytes that can be added now.
func (c *cache) freeSpace() int {
	switch {
	case c.idleTimer == nil:
		return 0
	case time.Since(c.youngSince) >= minGenerationAge:
		return c.limit
	}
	return c.limit - c.size
}

// put adds an entry if it fits. It ignores a duplicate entry, which occurs when several watches encode an event concurrently.
func (c *cache) put(newEntry entry) {
	before, replaces := c.young[newEntry.key.identity]
	if replaces {
		if before.key == newEntry.key {
			return
		}
		c.size -= before.size()
		delete(c.young, newEntry.key.identity)
	}
	if newEntry.size() > c.freeSpace() {
		return
	}
	if c.young == nil || c.size+newEntry.size() > c.limit {
		c.startGeneration()
	}
	c.young[newEntry.key.identity] = newEntry
	c.size += newEntry.size()
}

func (c *cache) startGeneration() {
	c.young, c.old, c.size, c.youngSince = map[identity]entry{}, c.young, 0, time.Now()
}

// activate enables caching for idleTimeout. The caller holds mu.
func (c *cache) activate() {
	c.lastUsed = time.Now()
	if c.idleTimer == nil {
		c.idleTimer = time.AfterFunc(idleTimeout, c.evictUnused)
	}
}

func (c *cache) load(k key) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.get(k)
}

// store caches the concatenation of parts if the cache is active and has space.
func (c *cache) store(k key, parts ...[]byte) {
	size := overhead
	for _, part := range parts {
		size += len(part)
	}
	if c.fits(size) {
		newEntry := entry{k, slices.Concat(parts...)}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.put(newEntry)
	}
}

func (c *cache) fits(size int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return size <= c.freeSpace()
}

// evictUnused empties the cache if there was no list for idleTimeout. Otherwise it ends a generation that is too old, because
// lists keep the cache active, but no longer read the entries of deleted objects.
func (c *cache) evictUnused() {
	c.mu.Lock()
	defer c.mu.Unlock()
	idle := time.Since(c.lastUsed)
	if idle >= idleTimeout {
		c.young, c.old, c.size, c.idleTimer = nil, nil, 0, nil
		return
	}
	if time.Since(c.youngSince) >= idleTimeout {
		c.startGeneration()
	}
	c.idleTimer.Reset(idleTimeout - max(idle, time.Since(c.youngSince)))
}
