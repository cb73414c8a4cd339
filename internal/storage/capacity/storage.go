// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package capacity refuses ordinary writes before the etcd quota is reached, so that there is always space to revoke
// certificates, delete objects and rotate CAs.
package capacity

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"
	"k8s.io/client-go/tools/cache"
)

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
}

// New returns a guard.
func New(config Config) *Guard {
	return &Guard{disk: meter{source: &quotaSource{Config: config}}}
}

// Decorate applies the limits to the storage of a backend's decorator.
func (g *Guard) Decorate(decorate generic.StorageDecorator) generic.StorageDecorator {
	return func(
		config *storagebackend.ConfigForResource, prefix string, key func(runtime.Object) (string, error),
		newFunc, newListFunc func() runtime.Object, attributes storage.AttrFunc, triggers storage.IndexerFuncs, indexers *cache.Indexers,
	) (storage.Interface, factory.DestroyFunc, error) {
		s := &guardedStorage{guard: g, transformer: config.Transformer}
		if s.transformer == nil {
			s.transformer = identity.NewEncryptCheckTransformer()
		}
		guarded := *config
		guarded.Transformer = s
		inner, destroy, err := decorate(&guarded, prefix, key, newFunc, newListFunc, attributes, triggers, indexers)
		if err != nil {
			return nil, nil, err
		}
		s.Interface = inner
		return s, destroy, nil
	}
}

// guardedStorage is both a wrapper of a storage and its transformer. The wrapper sees the objects. The transformer sees
// their stored size, and is not called for an update that changes nothing.
type guardedStorage struct {
	storage.Interface
	guard       *Guard
	transformer value.Transformer
}

// operation is the context of a call to the storage, and links it to the calls to the transformer.
type operation struct {
	context.Context
	// obj is the object to write, and old the one that it replaces.
	obj, old runtime.Object
	// disk is the number of reserved bytes.
	disk int64
	// refusal is the transformer's error, which the storage turns into a 500.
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
	op := &operation{Context: ctx, obj: obj}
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
		if op.obj, op.old = obj, old; meta.ResourceVersion == 0 { // the update creates the object
			op.old = nil
		}
		return obj, ttl, err
	}
	return op.result(s.Interface.GuaranteedUpdate(op, key, out, ignoreNotFound, preconditions, observed, cached))
}

// TransformToStorage implements value.Transformer.
func (s *guardedStorage) TransformToStorage(ctx context.Context, data []byte, dataContext value.Context) ([]byte, error) {
	if op, ok := ctx.Value(operationKey{}).(*operation); ok && op.obj != nil {
		s.release(op) // an earlier attempt that ended in a conflict
		if op.refusal = s.reserve(op, int64(len(data))); op.refusal != nil {
			return nil, op.refusal
		}
	}
	return s.transformer.TransformToStorage(ctx, data, dataContext)
}

// TransformFromStorage implements value.Transformer.
func (s *guardedStorage) TransformFromStorage(ctx context.Context, data []byte, dataContext value.Context) ([]byte, bool, error) {
	return s.transformer.TransformFromStorage(ctx, data, dataContext)
}

// reserve admits a write of size encoded bytes.
func (s *guardedStorage) reserve(op *operation, size int64) error {
	disk := &s.guard.disk
	if size += entryBytes; !disk.tryAdmit(op, size, ordinary) {
		p := priorityOf(op, op.obj, op.old)
		if err := disk.admit(op, size, p); err != nil && p == essential {
			return nil // only etcd refuses those
		} else if err != nil {
			return err
		}
	}
	op.disk = size
	return nil
}

func (s *guardedStorage) release(op *operation) {
	if op.disk > 0 {
		s.guard.disk.done(op.disk, op.disk)
		op.disk = 0
	}
}
