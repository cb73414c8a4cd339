// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func copyOf(t *testing.T, m *Manager) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "pki")
	require.NoError(t, os.CopyFS(dir, os.DirFS(m.config.Dir)))
	return dir
}

func TestReplacementExcludesCopiesOfTheDirectory(t *testing.T) {
	t.Parallel()
	for _, crash := range []bool{false, true} {
		kv := &memoryKV{values: map[string]*mvccpb.KeyValue{}}
		start := func(dir string) (*Manager, error) {
			return New(t.Context(), Config{Dir: dir, Etcd: kv, BindAddress: []byte{127, 0, 0, 1}})
		}
		leader, err := start(filepath.Join(t.TempDir(), "pki"))
		require.NoError(t, err)
		web := open(t, leader.rings)
		follower, err := start(copyOf(t, leader))
		require.NoError(t, err)
		leaked, leakedDir, snapshot := leader.Bundle(), copyOf(t, leader), maps.Clone(kv.values)

		next, err := leader.Ring().Replaced(keyring.OwnAuthority, time.Now())
		require.NoError(t, err)
		if crash {
			require.NoError(t, leader.rings.update(t.Context(), keyring.OwnAuthority, next))
			leader, err = start(leader.config.Dir)
		} else {
			err = leader.Authorities().Update(t.Context(), keyring.OwnAuthority, next)
		}
		require.NoError(t, err)
		nextWeb, err := web.Replaced("web", time.Now())
		require.NoError(t, err)
		require.NoError(t, leader.rings.update(t.Context(), "web", nextWeb))

		wantSameRing(t, nextWeb, open(t, follower.rings))
		require.NoError(t, follower.syncOwn(t.Context()))
		for _, m := range []*Manager{leader, follower} {
			wantSameRing(t, next, m.Ring())
			if bytes.Equal(m.Bundle().Admin.KeyPEM, leaked.Admin.KeyPEM) || bytes.Equal(m.Bundle().Serving.KeyPEM, leaked.Serving.KeyPEM) {
				t.Error("the leaked admin or serving key is still in use")
			}
		}
		if _, err := start(leakedDir); !errors.Is(err, errKeyMissed) {
			t.Errorf("starting from the leaked data directory: got %v, want errKeyMissed", err)
		}
		old, _, err := keyring.Dir(leakedDir).Load(t.Context())
		require.NoError(t, err)
		for _, name := range []string{keyring.OwnAuthority, "web"} {
			stored, _, err := leader.rings.shared.readEnvelope(t.Context(), name)
			require.NoError(t, err)
			if _, err := (sharingKey{secret: old.SharingKey}).open(stored.Ring, name); err == nil {
				t.Errorf("the leaked sharing key decrypts CA %s", name)
			}
		}

		// Restore etcd to its state before the key replacement. A server can then start from the leaked copy of the data
		// directory, but it must not receive the new keys.
		kv.values = snapshot
		stale, err := start(leakedDir)
		require.NoError(t, err)
		require.NoError(t, leader.syncOwn(t.Context()))
		require.NoError(t, follower.syncOwn(t.Context()))
		wantSameRing(t, next, follower.Ring())
		confirmed := stale.KeysConfirmedAt()
		if err := stale.syncOwn(t.Context()); !errors.Is(err, errKeyMissed) || stale.KeysConfirmedAt().After(confirmed) {
			t.Errorf("syncOwn with the leaked data directory = %v, want errKeyMissed and no change in KeysConfirmedAt", err)
		}
		_, err = start(copyOf(t, leader))
		require.NoError(t, err)
	}
}
