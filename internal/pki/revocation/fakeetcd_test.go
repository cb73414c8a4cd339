// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/storage"
)

const (
	keyPrefix    = "/registry/pki.pinnace.dev/certificaterevocations/"
	recordPrefix = "/registry/pki.pinnace.dev/issuedcertificates/"
)

// fakeEtcd is an in-memory etcd for synctest. Its log holds one event per revision, starting at revision 2.
type fakeEtcd struct {
	mu  sync.Mutex
	log []*clientv3.Event
	// compacted is the oldest revision from which a watch can start.
	compacted int64
	// readErr, if set, is returned by all reads. stalled makes all watches go silent, as they do on a partitioned etcd member.
	readErr error
	stalled bool
	// failLists makes reads of ranges fail.
	failLists bool
}

// locked calls the given function while holding the lock. It then advances the fake clock, because the Mirror compares timestamps
// to tell which of two operations happened first.
func (f *fakeEtcd) locked(change func()) {
	defer time.Sleep(time.Microsecond)
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
}

func (f *fakeEtcd) revision() int64 { return int64(len(f.log)) + 1 }

// put stores a value, or deletes the key if value is nil.
func (f *fakeEtcd) put(key string, value []byte) {
	previous := f.values()[key]
	f.locked(func() {
		event := &clientv3.Event{PrevKv: previous, Kv: &mvccpb.KeyValue{Key: []byte(key), Value: value, ModRevision: f.revision() + 1}}
		if value == nil {
			event.Type = clientv3.EventTypeDelete
		}
		f.log = append(f.log, event)
	})
}

func (f *fakeEtcd) values() map[string]*mvccpb.KeyValue {
	values := map[string]*mvccpb.KeyValue{}
	f.locked(func() {
		for _, event := range f.log {
			values[string(event.Kv.Key)] = event.Kv
			if event.Kv.Value == nil {
				delete(values, string(event.Kv.Key))
			}
		}
	})
	return values
}

func (f *fakeEtcd) KV() clientv3.KV                       { return fakeKV{etcd: f} }
func (f *fakeEtcd) NewWatcher() (clientv3.Watcher, error) { return &fakeWatcher{etcd: f}, nil }

type fakeKV struct {
	clientv3.KV
	etcd *fakeEtcd
}

// Get returns only the first key of the requested range, so that every list needs several pages.
func (k fakeKV) Get(_ context.Context, from string, options ...clientv3.OpOption) (response *clientv3.GetResponse, err error) {
	k.etcd.locked(func() {
		response, err = &clientv3.GetResponse{Header: &etcdserverpb.ResponseHeader{Revision: k.etcd.revision()}}, k.etcd.readErr
		if k.etcd.failLists && !clientv3.OpGet(from, options...).IsCountOnly() {
			err = context.DeadlineExceeded
		}
	})
	values, end := k.etcd.values(), cmp.Or(string(clientv3.OpGet(from, options...).RangeBytes()), from+"\x00")
	if keys := slices.DeleteFunc(slices.Sorted(maps.Keys(values)), func(key string) bool { return key < from || key >= end }); len(keys) > 0 {
		response.Kvs, response.More = []*mvccpb.KeyValue{values[keys[0]]}, len(keys) > 1
	}
	return response, err
}

func (k fakeKV) Txn(context.Context) clientv3.Txn { return fakeTxn{etcd: k.etcd} }

// fakeTxn applies one put unconditionally.
type fakeTxn struct {
	clientv3.Txn
	etcd *fakeEtcd
}

func (t fakeTxn) If(...clientv3.Cmp) clientv3.Txn        { return t }
func (t fakeTxn) Commit() (*clientv3.TxnResponse, error) { return &clientv3.TxnResponse{}, nil }
func (t fakeTxn) Then(ops ...clientv3.Op) clientv3.Txn {
	t.etcd.put(string(ops[0].KeyBytes()), ops[0].ValueBytes())
	return t
}

type fakeWatcher struct {
	etcd           *fakeEtcd
	progressWanted atomic.Bool
}

func (w *fakeWatcher) Close() error { return nil }
func (w *fakeWatcher) RequestProgress(context.Context) error {
	w.progressWanted.Store(true)
	return nil
}

// Watch delivers at most one response every 100 ms.
func (w *fakeWatcher) Watch(ctx context.Context, key string, options ...clientv3.OpOption) clientv3.WatchChan {
	responses, next := make(chan clientv3.WatchResponse, 1), clientv3.OpGet(key, options...).Rev()
	go func() {
		defer close(responses)
		for f := w.etcd; ; {
			select {
			case <-ctx.Done():
				return
			case <-time.After(100 * time.Millisecond):
			}
			f.locked(func() {
				switch {
				case f.stalled || len(responses) > 0:
				case next < f.compacted:
					responses <- clientv3.WatchResponse{CompactRevision: f.compacted}
				case next <= f.revision():
					responses <- clientv3.WatchResponse{Events: slices.Clone(f.log[next-2:])}
					next = f.revision() + 1
				case w.progressWanted.Swap(false):
					responses <- clientv3.WatchResponse{Header: &etcdserverpb.ResponseHeader{Revision: f.revision()}}
				}
			})
		}
	}()
	return responses
}

// fakeStorage lets the generated registry create objects in a fakeEtcd.
type fakeStorage struct {
	storage.Interface
	etcd  *fakeEtcd
	codec runtime.Codec
}

func (s fakeStorage) Get(_ context.Context, key string, _ storage.GetOptions, out runtime.Object) error {
	if kv := s.etcd.values()["/registry"+key]; kv != nil {
		return runtime.DecodeInto(s.codec, kv.Value, out)
	}
	return storage.NewKeyNotFoundError(key, 0)
}

func (s fakeStorage) Create(ctx context.Context, key string, obj, out runtime.Object, _ uint64) error {
	if s.etcd.values()["/registry"+key] != nil {
		return storage.NewKeyExistsError(key, 0)
	}
	s.etcd.put("/registry"+key, []byte(runtime.EncodeOrDie(s.codec, obj)))
	return s.Get(ctx, key, storage.GetOptions{}, out)
}
