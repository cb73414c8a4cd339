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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"

	"github.com/pinnace-io/pinnace/internal/apiserver/itemcount"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
	"github.com/pinnace-io/pinnace/internal/memory"
)

// maxEventBytes is the maximum size of one Event when a memory limit is set. Events have no watch cache, so each
// watch queues its own copies.
const maxEventBytes = 64 << 10

// The update of an object of up to uncountedBytes is covered by the reservation for its bytes.
const uncountedBytes = 32 << 10

// Config configures a Guard.
type Config struct {
	Database Database
	// Embedded is true if Database was started with EmbeddedQuota(QuotaBytes).
	Embedded bool
	// QuotaBytes is the value of --etcd-quota-bytes. If an external etcd reports its own quota, that quota is used instead.
	QuotaBytes int64
	// Reclaim allows compacting and defragmenting a full database.
	Reclaim bool
}

// Guard enforces the limits of one server.
type Guard struct {
	// MaxBodyBytes is the server's limit for request bodies, and Items knows the kinds that it decodes. Set both before the Guard
	// is used.
	MaxBodyBytes int64
	Items        *itemcount.Counter

	disk meter

	// If the process has no memory limit, g.memory is nil and the remaining fields are unused.
	memory *meter
	heap   memorySource
	// trimsHistory is false with an untested version of k8s.io/apiserver.
	trimsHistory bool
	// requests and items are the memory budgets for the bytes and for the items of in-flight requests. A request that needs more
	// than its user's share of items also takes all of oversized.
	requests, items, oversized *semaphore.Weighted
	maxCopyBytes               int64
	// tables maps a schema.GroupResource to its rest.TableConvertor.
	tables   sync.Map
	accounts accounts
	// largestSizes maps each schema.GroupResource to the size of its largest object. The values are the same pointers as
	// guardedStorage.largestSize.
	largestSizes sync.Map
	// storeSizes is like largestSizes for the stores of authors. ownDeletes is the budget of the server's deletions there.
	storeSizes sync.Map
	ownDeletes *semaphore.Weighted
	// storeReads is apart from requests, so that reads go on while writes wait for a lock in the store.
	storeReads *semaphore.Weighted
	// storeWatches is the budget of all users for the events of those stores.
	storeWatches *semaphore.Weighted
}

// New returns a guard.
func New(config Config) *Guard {
	registerMemoryMetric()
	g := &Guard{disk: meter{source: &quotaSource{Config: config}}}
	if config.Reclaim && !config.Embedded {
		g.disk.minPause = externalPause
	}
	if memory.EnforcesLimit() {
		g.memory = &meter{source: &g.heap, retryPeriod: readPeriod / 4}
		g.trimsHistory = mayTrimHistory()
		g.ownDeletes = semaphore.NewWeighted(userRequestsShare)
		g.storeReads = semaphore.NewWeighted(requestsShare)
		g.storeWatches = semaphore.NewWeighted(storeWatchesShare)
		g.requests, g.items = semaphore.NewWeighted(requestsShare), semaphore.NewWeighted(requestsShare)
		g.oversized = semaphore.NewWeighted(userRequestsShare)
		g.accounts.byName = map[accountName]*account{}
	}
	return g
}

// Decorate wraps a storage decorator so that each storage that it creates enforces the Guard's limits.
func (g *Guard) Decorate(decorate generic.StorageDecorator) generic.StorageDecorator {
	return storageargs.Decorator(func(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
		largest, _ := g.largestSizes.LoadOrStore(args.Config.GroupResource, new(atomic.Int64))
		s := &guardedStorage{guard: g, transformer: args.Config.Transformer, largestSize: largest.(*atomic.Int64)}
		if s.transformer == nil {
			s.transformer = identity.NewEncryptCheckTransformer()
		}
		guarded := *args.Config
		guarded.Transformer = s
		args.Config = &guarded
		inner, destroy, err := args.Open(decorate)
		if err != nil {
			return nil, nil, err
		}
		delegator, cached := inner.(*cacher.CacheDelegator)
		if cached && g.trimsHistory {
			h, err := historyOf(delegator)
			if err != nil {
				destroy()
				return nil, nil, err
			}
			s.history = h
			g.heap.add(s)
		}
		s.Interface, s.cached = inner, cached
		return s, func() {
			g.heap.remove(s) // the storage of a custom resource ends with its definition
			destroy()
		}, nil
	})
}

// guardedStorage wraps a storage and also acts as its value.Transformer. It needs both roles: the storage methods receive the
// objects, whereas the transformer methods receive the encoded bytes and are not called for no-op updates.
type guardedStorage struct {
	storage.Interface
	guard       *Guard
	transformer value.Transformer
	cached      bool
	// The remaining fields are used only if there is a memory limit. The history field is nil if there is no
	// watch cache, or if it must not be trimmed.
	history *history
	// largestSize is an upper bound on the size of this resource's objects. recentMaxSize is the largest size that was seen since
	// the last call to remeasure.
	largestSize   *atomic.Int64
	recentMaxSize atomic.Int64
}

// operation is the context of one storage call. It passes state between that call and the transformer.
type operation struct {
	context.Context
	// obj is the object to write. On update, the old field holds the object that is being replaced.
	obj, old runtime.Object
	// hasTTL is true if obj expires. isList is true if the call is GetList.
	hasTTL, isList bool
	// These fields count the bytes that this call has reserved in etcd and in memory.
	disk, memory int64
	// refusal is the error with which the transformer rejected the call. It is saved here because the wrapped storage turns
	// transformer errors into a 500.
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

// result returns the saved refusal if it caused the storage call to fail. Otherwise it returns err.
func (o *operation) result(err error) error {
	if err != nil && o.refusal != nil {
		return o.refusal
	}
	return err
}

// Create implements storage.Interface.
func (s *guardedStorage) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	op := &operation{Context: ctx, obj: obj, hasTTL: ttl > 0}
	defer s.release(op)
	return op.result(s.Interface.Create(op, key, obj, out, ttl))
}

// Get implements storage.Interface.
func (s *guardedStorage) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	if err := s.Interface.Get(ctx, key, opts, out); err != nil {
		return err
	}
	return s.admitStored(ctx, out) // a dry run reads the object with Get
}

// admitStored reserves the memory that a request needs to update a stored object, or to encode it in a buffer.
func (s *guardedStorage) admitStored(ctx context.Context, object runtime.Object) error {
	if s.largestSize.Load() <= smallBytes {
		return nil
	}
	state, ok := ctx.Value(requestKey{}).(*requestState)
	if !ok || state.info.Verb == "deletecollection" { // its list has reserved the response
		return nil
	}
	var cost int64
	if updates := state.info.Verb == "update" || state.info.Verb == "patch"; updates && memory.SizeOf(object) > uncountedBytes {
		count, err := s.guard.countObject(s.guard.Items.Versioned(object))
		if err != nil {
			return err
		}
		cost = updateCost(count)
	}
	if format := state.format(); format.indented {
		response, err := s.guard.encodingCost(s.guard.Items.Versioned(object), format)
		if err != nil {
			return err
		}
		if response > cost {
			return withFormatAdvice(state.items.addStored(ctx, response, false))
		}
	}
	metadata, ok := object.(metav1.Object)
	return state.items.addStored(ctx, cost, ok && metadata.GetDeletionTimestamp() != nil)
}

// GuaranteedUpdate implements storage.Interface.
func (s *guardedStorage) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool,
	preconditions *storage.Preconditions, update storage.UpdateFunc, cached runtime.Object,
) error {
	op := &operation{Context: ctx}
	defer s.release(op)
	observed := func(old runtime.Object, meta storage.ResponseMeta) (obj runtime.Object, ttl *uint64, err error) {
		if err := s.admitStored(ctx, old); err != nil {
			return nil, nil, err
		}
		obj, ttl, err = update(old, meta)
		op.hasTTL = ttl != nil && *ttl > 0
		op.obj, op.old = obj, old
		if meta.ResourceVersion == 0 { // the update creates the object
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
	s.guard.disk.release(0, 0)
	if s.guard.memory != nil {
		s.guard.memory.release(0, 0)
	}
	return err
}

// TransformToStorage implements value.Transformer.
func (s *guardedStorage) TransformToStorage(ctx context.Context, data []byte, dataContext value.Context) ([]byte, error) {
	if op, ok := ctx.Value(operationKey{}).(*operation); ok && op.obj != nil {
		s.release(op) // release the reservation of an earlier attempt that ended in a conflict
		op.refusal = s.reserve(op, data)
		if op.refusal != nil {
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
		if op, ok := ctx.Value(operationKey{}).(*operation); ok && op.isList {
			size, p := 2*int64(len(data)), maintenance
			if requestctx.HasServerUser(ctx) { // revoking a certificate can require listing all IssuedCertificates
				p = essential
			}
			if err := memory.admit(ctx, size, p); err != nil {
				op.refusal = err
				return nil, false, err
			}
			memory.release(size, size)
		}
	}
	return s.transformer.TransformFromStorage(ctx, data, dataContext)
}

// observe records an object's size. It raises s.largestSize and s.recentMaxSize if the size exceeds them.
func (s *guardedStorage) observe(size int64) {
	raise(&s.recentMaxSize, size)
	raise(s.largestSize, size)
}

func raise(limit *atomic.Int64, size int64) {
	for old := limit.Load(); size > old && !limit.CompareAndSwap(old, size); {
		old = limit.Load()
	}
}

// remeasure lowers s.largestSize once the large objects have left the watch cache.
func (s *guardedStorage) remeasure() {
	largest := s.recentMaxSize.Swap(0) // recently written objects may not have reached the cache yet
	if before := s.largestSize.Load(); before <= smallBytes || largest > before/2 {
		return
	}
	if largest = max(largest, s.history.largestObject()); largest > s.largestSize.Load()/2 {
		return
	}
	s.history.trim(memory.Limit() / historyShare)
	s.largestSize.Store(max(largest, s.history.largestEvent()))
	s.observe(s.recentMaxSize.Load())
}

// reserve reserves etcd space and memory for a write. The data argument is the encoded object.
func (s *guardedStorage) reserve(op *operation, data []byte) error {
	size := int64(len(data))
	if heap := s.guard.memory; heap != nil {
		if op.hasTTL && size > maxEventBytes && priorityOf(op, op.obj, op.old) == ordinary {
			return apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("an object that expires may have %d KiB with %s", maxEventBytes>>10, memory.DescribeLimit()))
		}
		count := s.guard.Items.Stored(data)
		if err := checkUpdatable(op, count); err != nil {
			return err
		}
		// The watch cache and a controller may each keep a copy.
		need := 2 * (memory.SizeOf(op.obj) + objectBytes)
		if _, err := op.admit(heap, need); err != nil {
			return err
		}
		op.memory = need
		// An object with many small fields uses far more memory than its encoded size, and a deeply nested one far more when indented.
		s.observe(max(size, need/4, count.Indents))
	}
	p, err := op.admit(&s.guard.disk, size+entryBytes)
	if err == nil {
		op.disk = size + entryBytes
	} else if p != essential { // attempt an essential write anyway, and let etcd reject it if it is full
		return err
	}
	return nil
}

// checkUpdatable refuses to store an object that would leave no memory for its own update.
func checkUpdatable(op *operation, count itemcount.Count) error {
	cost := updateCost(count)
	// Patches can grow an object beyond what one body may have.
	if allowed := percentOfLimit(maxStoredPercent); cost > allowed && isUsersGrowth(op) {
		return neverFits("an update of this object", cost, allowed)
	}
	if storagetraits.Of(op.obj).Compiled {
		cost += itemsCost(count)
	}
	// Tools send the same body again, and then the request has the stored object too.
	if state, ok := op.Value(requestKey{}).(*requestState); ok {
		if again, allowed := state.items.bodyCost()+cost, percentOfLimit(maxBodyPercent); again > allowed && isUsersGrowth(op) {
			return neverFits("an update of this object with the same body", again, allowed)
		}
	}
	return nil
}

// isUsersGrowth reports whether a write is by a user, and adds data.
func isUsersGrowth(op *operation) bool {
	return !requestctx.HasServerUser(op) && priorityOf(op, op.obj, op.old) == ordinary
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
		s.guard.disk.release(op.disk, op.disk)
	}
	if op.memory > 0 {
		s.guard.memory.release(op.memory, op.memory)
	}
	op.disk, op.memory = 0, 0
}
