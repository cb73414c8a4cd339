// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// memoryKV is a fake etcd that supports the operations that sharedRings uses.
type memoryKV struct {
	clientv3.KV
	mu       sync.Mutex
	values   map[string]*mvccpb.KeyValue
	revision int64
}

func (m *memoryKV) Get(_ context.Context, key string, _ ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if value := m.values[key]; value != nil {
		return &clientv3.GetResponse{Kvs: []*mvccpb.KeyValue{value}}, nil
	}
	return &clientv3.GetResponse{}, nil
}

func (m *memoryKV) Txn(context.Context) clientv3.Txn { return &memoryTxn{kv: m} }

type memoryTxn struct {
	clientv3.Txn
	kv       *memoryKV
	revision int64
	put      clientv3.Op
}

func (t *memoryTxn) If(conditions ...clientv3.Cmp) clientv3.Txn {
	t.revision = conditions[0].GetCompare().GetModRevision()
	return t
}

func (t *memoryTxn) Then(operations ...clientv3.Op) clientv3.Txn {
	t.put = operations[0]
	return t
}

func (t *memoryTxn) Commit() (*clientv3.TxnResponse, error) {
	t.kv.mu.Lock()
	defer t.kv.mu.Unlock()
	key := string(t.put.KeyBytes())
	if t.kv.values[key].GetModRevision() != t.revision {
		return &clientv3.TxnResponse{}, nil
	}
	t.kv.revision++
	t.kv.values[key] = &mvccpb.KeyValue{Value: t.put.ValueBytes(), ModRevision: t.kv.revision}
	return &clientv3.TxnResponse{Succeeded: true}, nil
}

func newReplicas(t *testing.T) (a, b *ringStore, kv *memoryKV) {
	t.Helper()
	kv = &memoryKV{values: map[string]*mvccpb.KeyValue{}}
	a, b = newRingStore(t.TempDir()), newRingStore(t.TempDir())
	shared, err := newSharedRings(kv, "/registry", keyring.Ring{Origin: "origin", SharingKey: make([]byte, 32)})
	require.NoError(t, err)
	a.shared, b.shared = shared, shared
	return a, b, kv
}

// generate creates the CA's files, as package signing does between prepare and load.
func generate(t *testing.T, s *ringStore) {
	t.Helper()
	_, err := servercerts.EnsureAuthority(t.Context(), servercerts.AuthorityConfig{Dir: string(s.dir("web")), Name: "web-ca"})
	require.NoError(t, err)
}

func open(t *testing.T, s *ringStore) keyring.Ring {
	t.Helper()
	require.NoError(t, s.prepare(t.Context(), "web"))
	generate(t, s)
	ring, err := s.load(t.Context(), "web")
	require.NoError(t, err)
	return ring
}

func wantSameRing(t *testing.T, want, got keyring.Ring) {
	t.Helper()
	if got.Revision != want.Revision || got.Active().ID() != want.Active().ID() || len(got.Keys) != len(want.Keys) {
		t.Errorf("got revision %d with key %s, want revision %d with key %s", got.Revision, got.Active().ID(), want.Revision, want.Active().ID())
	}
}

func TestReplicasThatStartTogetherAgreeOnACA(t *testing.T) {
	a, b, kv := newReplicas(t)
	require.NoError(t, b.prepare(t.Context(), "web"))
	generate(t, b)
	want := open(t, a)
	got, err := b.load(t.Context(), "web")
	require.NoError(t, err)
	wantSameRing(t, want, got)
	for key, value := range kv.values {
		if bytes.Contains(value.Value, []byte("PRIVATE KEY")) {
			t.Errorf("%s is not encrypted", key)
		}
	}
}

func TestRestoredEtcdDoesNotUndoARotation(t *testing.T) {
	a, b, kv := newReplicas(t)
	first := open(t, a)
	wantSameRing(t, first, open(t, b))
	backup := maps.Clone(kv.values)

	staged, err := first.Staged("web", time.Now())
	require.NoError(t, err)
	require.NoError(t, a.update(t.Context(), "web", staged))
	competing, err := first.Staged("web", time.Now())
	require.NoError(t, err)
	if err := b.update(t.Context(), "web", competing); !errors.Is(err, keyring.ErrConflict) {
		t.Errorf("a second update of the same revision: got %v, want a conflict", err)
	}
	switched := staged.Switched(time.Now())
	require.NoError(t, a.update(t.Context(), "web", switched))

	kv.values = backup
	if differs, err := a.needsSync(t.Context(), "web", switched); err != nil || !differs {
		t.Errorf("needsSync = %t, %v after etcd was restored; want true", differs, err)
	}
	wantSameRing(t, switched, open(t, a))
	wantSameRing(t, switched, open(t, b))
}

func TestLostFilesAreRestoredFromOtherReplicas(t *testing.T) {
	a, b, _ := newReplicas(t)
	first := open(t, a)
	open(t, b)
	for _, name := range []string{"ca.crt", "ca.key"} {
		require.NoError(t, os.Remove(filepath.Join(string(a.dir("web")), name)))
	}
	wantSameRing(t, first, open(t, a))
	wantSameRing(t, first, open(t, b))
}

func TestAnExistingCAIsNeverOverwritten(t *testing.T) {
	a, b, _ := newReplicas(t)
	generate(t, b)
	want, _, err := b.dir("web").Load(t.Context())
	require.NoError(t, err)
	open(t, a)
	wantSameRing(t, want, open(t, b))
}
