// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package binding

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestPair(t *testing.T) {
	const newID = "a new ID"
	with := func(id string, restored rollback.Restored, replaces ...string) contents {
		return contents{ID: id, Replaces: replaces, revision: 1, restored: restored}
	}
	earlier := func(restored rollback.Restored) contents { return contents{predatesRecords: true, restored: restored} }
	own, accepting := Claim{Database: "a"}, Claim{Database: "a", Accept: Losses{Database: true}}
	for name, tt := range map[string]struct {
		claim Claim
		used  bool
		found contents
		// want is empty for a refusal.
		want string
	}{
		"first startup":                         {want: newID},
		"restart":                               {claim: own, found: with("a", ""), want: "a"},
		"upgrade":                               {used: true, found: earlier(""), want: newID},
		"upgrade onto an empty database":        {used: true},
		"new replica":                           {used: true, found: with("a", ""), want: "a"},
		"empty database":                        {claim: own},
		"empty database with a bumped revision": {claim: own, found: contents{restored: rollback.RestoredDatabase}},
		"another database":                      {claim: own, found: with("b", "")},
		"snapshot of another database":          {claim: own, found: with("b", rollback.RestoredDatabase)},
		"another database without a record":     {claim: own, found: earlier("")},
		"snapshot without a record":             {claim: own, found: earlier(rollback.RestoredDatabase), want: "a"},
		"archive in a new installation":         {claim: own, found: with("b", rollback.RestoredWithKeys), want: "b"},
		"archive of a refused database":         {claim: own, found: with("", rollback.RestoredWithKeys)},
		"refused database with new keys":        {found: with("", ""), want: newID},
		"copy from before a restore":            {claim: Claim{Database: "a", LastRestore: 5}, found: with("a", "")},
		"restored again":                        {claim: Claim{Database: "a", LastRestore: 5}, found: with("a", rollback.RestoredDatabase), want: "a"},
		"accepted loss":                         {claim: accepting, found: with("b", ""), want: newID},
		"accepted without a loss":               {claim: accepting, found: with("a", ""), want: "a"},
		"accepted by another replica":           {claim: own, found: with("b", "", "a"), want: "b"},
		"only lost keys accepted":               {claim: Claim{Database: "a", Accept: Losses{Keys: true}}},
		"damaged claim":                         {claim: ParseClaim([]byte(`{"datab`)), found: with("a", "")},
		"emptied claim":                         {claim: ParseClaim(nil), found: with("a", "")},
	} {
		next, matches := pair(tt.claim, tt.used || tt.claim.Database != "", tt.found)
		got := next.ID
		if len(got) > 1 {
			got = newID
		}
		if got != tt.want || matches != (tt.want != "") {
			t.Errorf("%s: got %q, %t; want %q", name, got, matches, tt.want)
		}
	}
}

func startDatabase(t *testing.T) Database {
	t.Helper()
	embedded, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: filepath.Join(t.TempDir(), "etcd")})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, embedded.Close(context.WithoutCancel(t.Context()))) })
	return Database{Hold: rollback.Hold{KV: embedded.KV()}, Prefix: "/registry", Group: "pki.pinnace.dev", Evidence: "namespaces"}
}

func newRing(t *testing.T) keyring.Ring {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot("ca", time.Now(), 0), key)
	require.NoError(t, err)
	ring, err := keyring.New(ca.Chain, key)
	require.NoError(t, err)
	return ring
}

func start(ctx context.Context, database Database, dir DataDir, ring keyring.Ring) error {
	return dir.OpenOwnCA(ctx, &Binding{Database: database, Claims: dir}, func() (keyring.Ring, error) { return ring, nil })
}

// newDataDir returns a directory in which a server of an earlier release has run.
func newDataDir(t *testing.T) DataDir {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "pki"), 0o700))
	for _, name := range []string{"pki/ca.key", "admin.kubeconfig"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}
	return DataDir(dir)
}

func (d Database) put(t *testing.T, key, value string) {
	t.Helper()
	_, err := d.Hold.KV.Put(t.Context(), d.Prefix+"/"+key, value)
	require.NoError(t, err)
}

func TestReplicasUpgradeAtOnce(t *testing.T) {
	database, ring := startDatabase(t), newRing(t)
	database.put(t, "namespaces/default", "")
	var dirs []DataDir
	var wg sync.WaitGroup
	for range 8 {
		dir := newDataDir(t)
		dirs = append(dirs, dir)
		wg.Go(func() {
			if err := start(t.Context(), database, dir, ring); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	stored, err := database.readRecord(t.Context())
	require.NoError(t, err)
	for _, dir := range dirs {
		if claim, err := dir.Load(t.Context()); err != nil || !claim.Equal(Claim{Database: stored.ID, Authorities: []string{"pinnace"}}) || stored.ID == "" {
			t.Errorf("got the claim %+v, %v; want database %q", claim, err, stored.ID)
		}
	}
}

func TestUpgradeWithLostKeys(t *testing.T) {
	ring := newRing(t)
	for name, authority := range map[string]string{
		"no object": "",
		"encrypted": "k8s:enc:aesgcm:v1:key:",
		"plain":     fmt.Sprintf(`{"status": {"keys": [{"phase": "Active", "id": %q}]}}`, ring.Active().ID()),
	} {
		t.Run(name, func(t *testing.T) {
			database, dir, keyless := startDatabase(t), newDataDir(t), newDataDir(t)
			database.put(t, "namespaces/default", "")
			if authority != "" {
				database.put(t, "pki.pinnace.dev/certificateauthorities/pinnace", authority)
			}
			require.NoError(t, os.Remove(keyless.pki("ca.key")))
			for range 2 {
				if err := start(t.Context(), database, keyless, newRing(t)); !errors.Is(err, ErrKeyLost) {
					t.Errorf("without a key: got %v, want %v", err, ErrKeyLost)
				}
			}
			if name == "plain" {
				if err := start(t.Context(), database, dir, newRing(t)); !errors.Is(err, ErrKeyLost) {
					t.Errorf("with another key: got %v, want %v", err, ErrKeyLost)
				}
			}
			require.NoError(t, start(t.Context(), database, dir, ring))
		})
	}
}

// fullKV refuses every transaction, as etcd does once it has reached its quota.
type fullKV struct{ clientv3.KV }

type fullTxn struct{ clientv3.Txn }

func (fullKV) Txn(context.Context) clientv3.Txn        { return fullTxn{} }
func (t fullTxn) If(...clientv3.Cmp) clientv3.Txn      { return t }
func (t fullTxn) Then(...clientv3.Op) clientv3.Txn     { return t }
func (fullTxn) Commit() (*clientv3.TxnResponse, error) { return nil, rpctypes.ErrNoSpace }

func TestUpgradeWithAFullDatabase(t *testing.T) {
	database, dir, ring := startDatabase(t), newDataDir(t), newRing(t)
	database.put(t, "namespaces/default", "")
	full := database
	full.Hold.KV = fullKV{database.Hold.KV}
	for _, d := range []Database{full, full, database, full} {
		require.NoError(t, start(t.Context(), d, dir, ring))
	}
	if err := start(t.Context(), database, dir, newRing(t)); !errors.Is(err, ErrKeyLost) {
		t.Errorf("with another key: got %v, want %v", err, ErrKeyLost)
	}
}
