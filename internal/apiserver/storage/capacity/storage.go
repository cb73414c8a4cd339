// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package capacity refuses ordinary writes before the etcd quota or the memory limit is reached, so that there is always
// space to read, revoke certificates, delete objects and rotate CAs.
package capacity

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/gctuner"
)

// maxTransientBytes is the maximum size of one Event when a memory limit is set. Events have no watch cache, so each
// watch queues its own copies.
const maxTransientBytes = 64 << 10

// Config configures a Guard.
type Config struct {
	Database Database
	// Embedded is true if Database was started with EmbeddedQuota(QuotaBytes).
	Embedded bool
	// QuotaBytes is --etcd-quota-bytes. An external etcd that reports its own quota overrides it.
	QuotaBytes int64
	// Reclaim allows compacting and defragmenting a full database.
	Reclaim bool
}

// Guard enforces the limits of one server.
type Guard struct {
	disk meter

	// memory is nil, and the fields below are unused, if the process has no memory limit.
	memory *meter
	heap   memorySource
	// requests is the memory budget for in-flight requests.
	requests *semaphore.Weighted
	accounts accounts
	// largest maps each schema.GroupResource to the size of its largest object (guardedStorage.largest).
	largest sync.Map
}

// New returns a guard.
func New(config Config) *Guard {
	registerMemoryMetric()
	g := &Guard{disk: meter{source: &quotaSource{Config: config}}}
	if config.Reclaim && !config.Embedded {
		g.disk.minPause = externalPause
	}
	if gctuner.EnforcesLimit() {
		g.memory, g.requests, g.accounts.byUser = &meter{source: &g.heap}, semaphore.NewWeighted(requestsShare), map[string]*account{}
	}
	return g
}

// Decorate returns a decorator that enforces the Guard's limits on each storage that decorate creates.
func (g *Guard) Decorate(decorate generic.StorageDecorator) generic.StorageDecorator {
	return func(
		config *storagebackend.ConfigForResource, prefix string, key func(runtime.Object) (string, error),
		newFunc, newListFunc func() runtime.Object, attributes storage.AttrFunc, triggers storage.IndexerFuncs, indexers *cache.Indexers,
	) (storage.Interface, factory.DestroyFunc, error) {
		largest, _ := g.largest.LoadOrStore(config.GroupResource, new(atomic.Int64))
		s := &guardedStorage{guard: g, transformer: config.Transformer, largest: largest.(*atomic.Int64)}
		if s.transformer == nil {
			s.transformer = identity.NewEncryptCheckTransformer()
		}
		guarded := *config
		guarded.Transformer = s
		inner, destroy, err := decorate(&guarded, prefix, key, newFunc, newListFunc, attributes, triggers, indexers)
		if err != nil {
			return nil, nil, err
		}
		delegator, cached := inner.(*cacher.CacheDelegator)
		if cached && g.memory != nil {
			h, err := historyOf(delegator)
			if err != nil {
				destroy()
				return nil, nil, err
			}
			s.history = h
			g.heap.add(s)
		}
		s.Interface, s.cached = inner, cached
		return s, destroy, nil
	}
}

// guardedStorage wraps a storage and is also its value.Transformer. The wrapper methods see the objects. The
// transformer methods see the stored size, and are not called for no-op updates.
type guardedStorage struct {
	storage.Interface
	guard       *Guard
	transformer value.Transformer
	// cached is true if the storage has a watch cache.
	cached bool
	// The remaining fields are used only if there is a memory limit. history is nil without a watch cache.
	history *history
	// largest is an upper bound on the size of this resource's objects. observed is the maximum since the last remeasure call.
	largest  *atomic.Int64
	observed atomic.Int64
}

// operation is the context of one storage call. It passes state between that call and the transformer.
type operation struct {
	context.Context
	// obj is the object to write, and old the one that it replaces.
	obj, old runtime.Object
	// transient is true if obj has a TTL. list is true if the call is GetList.
	transient, list bool
	// disk and memory are the bytes that this call has reserved in etcd and in memory.
	disk, memory int64
	// refusal keeps the transformer's error, which the storage would otherwise turn into a 500.
	refusal error
}

type operationKey struct{}

// Value implements context.Context.
func (o *operation) Value(key any) any {
	if key == (operationKey{}) {
		return o
	}
	return o.Context.Value(key)
}

// result replaces the storage's error with the refusal that caused it.
func (o *operation) result(err error) error {
	if err != nil && o.refusal != nil {
		return o.refusal
	}
	return err
}

// Create implements storage.Interface.
func (s *guardedStorage) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	op := &operation{Context: ctx, obj: obj, transient: ttl > 0}
	defer s.release(op)
	return op.result(s.Interface.Create(op, key, obj, out, ttl))
}

// GuaranteedUpdate implements storage.Interface.
func (s *guardedStorage) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool,
	preconditions *storage.Preconditions, update storage.UpdateFunc, cached runtime.Object,
) error {
	op := &operation{Context: ctx}
	defer s.release(op)
	observed := func(old runtime.Object, meta storage.ResponseMeta) (obj runtime.Object, ttl *uint64, err error) {
		obj, ttl, err = update(old, meta)
		op.transient = ttl != nil && *ttl > 0
		if op.obj, op.old = obj, old; meta.ResourceVersion == 0 { // the update creates the object
			op.old = nil
		}
		return obj, ttl, err
	}
	return op.result(s.Interface.GuaranteedUpdate(op, key, out, ignoreNotFound, preconditions, observed, cached))
}

// Delete implements storage.Interface. It is never refused.
func (s *guardedStorage) Delete(
	ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions,
	validate storage.ValidateObjectFunc, cached runtime.Object, opts storage.DeleteOptions,
) error {
	err := s.Interface.Delete(ctx, key, out, preconditions, validate, cached, opts)
	s.guard.disk.done(0, 0)
	if s.guard.memory != nil {
		s.guard.memory.done(0, 0)
	}
	return err
}

// TransformToStorage implements value.Transformer.
func (s *guardedStorage) TransformToStorage(ctx context.Context, data []byte, dataContext value.Context) ([]byte, error) {
	if op, ok := ctx.Value(operationKey{}).(*operation); ok && op.obj != nil {
		s.release(op) // release the reservation of an earlier attempt that ended in a conflict
		if op.refusal = s.reserve(op, int64(len(data))); op.refusal != nil {
			return nil, op.refusal
		}
	}
	return s.transformer.TransformToStorage(ctx, data, dataContext)
}

// TransformFromStorage implements value.Transformer.
func (s *guardedStorage) TransformFromStorage(ctx context.Context, data []byte, dataContext value.Context) ([]byte, bool, error) {
	if memory := s.guard.memory; memory != nil {
		s.observe(int64(len(data)))
		// A list that is not served by the watch cache holds its own copy of each object.
		if op, ok := ctx.Value(operationKey{}).(*operation); ok && op.list {
			size, p := 2*int64(len(data)), maintenance
			if isServer(ctx) { // revoking a certificate can require listing all IssuedCertificates
				p = essential
			}
			if err := memory.admit(ctx, size, p); err != nil {
				op.refusal = err
				return nil, false, err
			}
			memory.done(size, size)
		}
	}
	return s.transformer.TransformFromStorage(ctx, data, dataContext)
}

// observe raises s.largest and s.observed to size if they are smaller.
func (s *guardedStorage) observe(size int64) {
	for _, limit := range [...]*atomic.Int64{&s.observed, s.largest} {
		for old := limit.Load(); size > old && !limit.CompareAndSwap(old, size); {
			old = limit.Load()
		}
	}
}

// remeasure lowers s.largest once the large objects have left the watch cache.
func (s *guardedStorage) remeasure() {
	largest := s.observed.Swap(0) // recently written objects may not have reached the cache yet
	if before := s.largest.Load(); before <= smallBytes || largest > before/2 {
		return
	}
	if largest = max(largest, s.history.largestObject()); largest > s.largest.Load()/2 {
		return
	}
	s.history.trim(gctuner.Limit() / historyShare)
	s.largest.Store(max(largest, s.history.largestEvent()))
	s.observe(s.observed.Load())
}

// reserve admits a write of size encoded bytes.
func (s *guardedStorage) reserve(op *operation, size int64) error {
	if memory := s.guard.memory; memory != nil {
		if op.transient && size > maxTransientBytes && priorityOf(op, op.obj, op.old) == ordinary {
			return apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("an object that expires may have %d KiB with %s", maxTransientBytes>>10, gctuner.DescribeLimit()))
		}
		// The watch cache and a controller may each keep a copy.
		need := 2 * (heapSize(op.obj) + objectBytes)
		if _, err := op.admit(memory, need); err != nil {
			return err
		}
		op.memory = need
		s.observe(max(size, need/4)) // an object with many small fields uses far more memory than its encoded size
	}
	p, err := op.admit(&s.guard.disk, size+entryBytes)
	if err == nil {
		op.disk = size + entryBytes
	} else if p != essential { // essential writes proceed until etcd itself rejects them
		return err
	}
	return nil
}

// admit reserves size bytes. It computes the write's priority only if space is low.
func (o *operation) admit(m *meter, size int64) (priority, error) {
	if m.tryAdmit(o, size, ordinary) {
		return ordinary, nil
	}
	p := priorityOf(o, o.obj, o.old)
	return p, m.admit(o, size, p)
}

func (s *guardedStorage) release(op *operation) {
	if op.disk > 0 {
		s.guard.disk.done(op.disk, op.disk)
	}
	if op.memory > 0 {
		s.guard.memory.done(op.memory, op.memory)
	}
	op.disk, op.memory = 0, 0
}
