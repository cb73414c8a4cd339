// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"path"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

const (
	markerTimeout = 5 * time.Second
	// maxMarkers limits the marked updates of one object, because an ACME client can update its account, and markers do not expire.
	maxMarkers = 256
)

// WithMarkers makes the storage of ACME credentials and accounts write their markers.
func WithMarkers(decorate generic.StorageDecorator, kv clientv3.KV, etcdPrefix string) generic.StorageDecorator {
	return storageargs.Wrap(decorate, func(args storageargs.Args, s storage.Interface) storage.Interface {
		if IsACMEGrant(path.Join(args.ResourcePrefix, "name")) {
			return markingStorage{Interface: s, kv: kv, prefix: etcdPrefix}
		}
		return s
	})
}

type markingStorage struct {
	storage.Interface
	kv     clientv3.KV
	prefix string
}

func (s markingStorage) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	return s.marked(ctx, key, func() error { return s.Interface.Create(ctx, key, obj, out, ttl) })
}

func (s markingStorage) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions,
	update storage.UpdateFunc, cached runtime.Object,
) error {
	return s.marked(ctx, key, func() error {
		return s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, preconditions, update, cached)
	})
}

func (s markingStorage) Delete(
	ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions,
	validate storage.ValidateObjectFunc, cached runtime.Object, options storage.DeleteOptions,
) error {
	return s.marked(ctx, key, func() error { return s.Interface.Delete(ctx, key, out, preconditions, validate, cached, options) })
}

// marked also looks for a change after a failed write, whose reply may have been lost. A missing marker only causes a dispute, so
// it does not fail the request.
func (s markingStorage) marked(ctx context.Context, key string, write func() error) error {
	object := path.Join("/", s.prefix, key)
	before, err := s.version(ctx, object)
	writeErr := write()
	if err == nil {
		err = s.mark(ctx, object, before)
	}
	if err != nil && writeErr == nil {
		klog.FromContext(ctx).Error(err, "Failed to store the marker by which a restore recognizes a change", "key", key)
	}
	return writeErr
}

// storedVersion is the zero value for an absent object.
type storedVersion struct {
	Version
	createRevision int64
}

func (s markingStorage) version(ctx context.Context, object string) (storedVersion, error) {
	ctx, cancel := context.WithTimeout(ctx, markerTimeout)
	defer cancel()
	response, err := s.kv.Get(ctx, object)
	if err != nil || len(response.Kvs) == 0 {
		return storedVersion{}, err
	}
	return storedVersion{VersionOf(response.Kvs[0].Value), response.Kvs[0].CreateRevision}, nil
}

func (s markingStorage) mark(ctx context.Context, object string, before storedVersion) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), markerTimeout)
	defer cancel()
	after, err := s.version(ctx, object)
	if err != nil || after == before {
		return err
	}
	if before.Version != "" && after.createRevision != before.createRevision {
		after = storedVersion{} // an object that was created in between is not a later version of the deleted one
	}
	if before.Version != "" && after.Version != "" {
		existing, countErr := s.kv.Get(ctx, keyPrefix(markerDir, object), clientv3.WithPrefix(), clientv3.WithCountOnly())
		if countErr != nil || existing.Count >= maxMarkers {
			return countErr
		}
	}
	key := Marker{Object: object, From: before.Version, To: after.Version}.Key()
	// After a crash, a restore reads only conditional writes from the write-ahead log.
	isNew := clientv3.Compare(clientv3.ModRevision(key), "=", 0)
	_, err = s.kv.Txn(ctx).If(isNew).Then(clientv3.OpPut(key, Timestamp(time.Now()))).Commit()
	return err
}
