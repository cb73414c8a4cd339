// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/paging"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Keys of an installation with the default group suffix.
const (
	sourceKey     = "apps.pinnace.dev/daemonsets/demo/"
	bundleKey     = "certificates.pinnace.dev/clustertrustbundles/"
	revocationKey = "pki.pinnace.dev/certificaterevocations/"
	recordKey     = "pki.pinnace.dev/issuedcertificates/"
	authorityKey  = "pki.pinnace.dev/certificateauthorities/"
	// storedObject and managedBundle are prefixes of stored values.
	storedObject  = "k8s\x00"
	managedBundle = storedObject + "pki.pinnace.dev/authority "
)

type testDatabase struct {
	Database
	t *testing.T
}

func (d testDatabase) put(keys tree) testDatabase {
	d.t.Helper()
	var ops []clientv3.Op
	for key, value := range keys {
		ops = append(ops, clientv3.OpPut(d.key(key), value))
	}
	for ; len(ops) > 0; ops = ops[min(len(ops), maxTxnOps):] {
		_, err := d.KV.Txn(d.t.Context()).Then(ops[:min(len(ops), maxTxnOps)]...).Commit()
		require.NoError(d.t, err)
	}
	return d
}

func (d testDatabase) want(want tree) {
	d.t.Helper()
	stored, err := d.KV.Get(d.t.Context(), d.key(""), clientv3.WithPrefix())
	require.NoError(d.t, err)
	got := tree{}
	for _, kv := range stored.Kvs {
		got[strings.TrimPrefix(string(kv.Key), d.key(""))] = string(kv.Value)
	}
	delete(got, strings.TrimPrefix(d.stateKey(rollback.RestoredKey), d.key(""))) // for the next startup
	if diff := cmp.Diff(want, got); diff != "" {
		d.t.Errorf("keys (-want +got):\n%.2000s", diff)
	}
}

func (d testDatabase) source(key string) ClusterSource {
	return ClusterSource{Database: d.Database, ReadSecrets: func(context.Context) (map[string][]byte, error) {
		return map[string][]byte{"ca-web.json": []byte(key)}, nil
	}}
}

func (d testDatabase) archive() []byte {
	d.t.Helper()
	var archive bytes.Buffer
	require.NoError(d.t, d.source("key").Write(d.t.Context(), &archive))
	return archive.Bytes()
}

func (d testDatabase) restore(archive []byte, r ClusterRestore) Changes {
	d.t.Helper()
	ctx := d.t.Context()
	compared, err := d.Compare(ctx, bytes.NewReader(archive), ClusterRestore{})
	require.NoError(d.t, err)
	r.ID, r.SameDatabase = "test", compared.SameDatabase
	predicted, err := d.Compare(ctx, bytes.NewReader(archive), r)
	require.NoError(d.t, err)
	require.NoError(d.t, d.BeginRestore(ctx, r.ID))
	changes, err := d.Restore(ctx, bytes.NewReader(archive), r, nil)
	require.NoError(d.t, errors.Join(err, d.FinishRestore(ctx, r.ID)))
	predicted.SameDatabase = changes.SameDatabase // only Compare knows of an interrupted restore
	if diff := cmp.Diff(changes, predicted); diff != "" {
		d.t.Errorf("changes (-restore +dry run):\n%s", diff)
	}
	return changes
}

func TestCluster(t *testing.T) {
	t.Parallel()
	embedded, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: t.TempDir(), CompactionInterval: -1})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, embedded.Close(context.WithoutCancel(t.Context()))) })
	var databases int
	for name, test := range map[string]func(*testing.T, func(suffix string) testDatabase){
		"in place": testClusterInPlace, "new installation": testClusterNewInstallation, "takeover": testClusterTakeover,
		"rejected archives": testClusterRejects, "interrupted": testClusterInterrupted, "consistent": testClusterConsistent, "schedule": testClusterSchedule,
	} {
		t.Run(name, func(t *testing.T) {
			test(t, func(suffix string) testDatabase {
				databases++
				return testDatabase{Database{KV: embedded.KV(), Prefix: fmt.Sprint("/db", databases), GroupSuffix: suffix, Groups: builtingroups.Aggregated()}, t}
			})
		})
	}
}

func testClusterInPlace(t *testing.T, newDatabase func(string) testDatabase) {
	d := newDatabase("pinnace.dev").put(tree{
		sourceKey + "same": "1", sourceKey + "changed": "1", sourceKey + "deleted\xff": "1",
		revocationKey + "damaged": storedObject, recordKey + "01": storedObject + "valid", authorityKey + "web": storedObject + "old",
		bundleKey + "a:web": managedBundle + "old", bundleKey + "withdrawn:web": managedBundle, bundleKey + "users": storedObject,
		"namespaces/default": "1", "apps.example.com/daemonsets/demo/other": "1",
	})
	archive := d.archive()
	for _, key := range []string{sourceKey + "deleted\xff", bundleKey + "withdrawn:web", bundleKey + "users"} {
		_, err := d.KV.Delete(t.Context(), d.key(key))
		require.NoError(t, err)
	}
	kept := tree{
		revocationKey + "01": storedObject, recordKey + "01": storedObject + "revoked", recordKey + "02": storedObject,
		authorityKey + "web": storedObject + "new", bundleKey + "a:web": managedBundle + "new",
		"namespaces/default": "2", "apps.example.com/daemonsets/demo/other": "2",
	}
	d.put(kept).put(tree{sourceKey + "changed": "2", sourceKey + "added": "1", sourceKey + "z": "1", revocationKey + "damaged": "?"})

	changes := d.restore(archive, ClusterRestore{CurrentCAs: []string{"web"}})
	maps.Copy(kept, tree{sourceKey + "same": "1", sourceKey + "changed": "1", sourceKey + "deleted\xff": "1", revocationKey + "damaged": storedObject, bundleKey + "users": storedObject})
	d.want(kept)
	want := CarriedOver{
		Notes:    []string{"ClusterTrustBundle withdrawn:web stays deleted.", "Kept what is not in the backup: 1 revocation, 1 certificate record."},
		Warnings: []string{"ClusterTrustBundle users is back; if it was deleted on purpose, delete it again"},
	}
	if diff := cmp.Diff(want, changes.CarriedOver); diff != "" || changes.Written != 4 || changes.Deleted != 2 {
		t.Errorf("wrote %d and deleted %d, want 4 and 2; report (-want +got):\n%s", changes.Written, changes.Deleted, diff)
	}
}

// testClusterNewInstallation has enough data for several pages, archive entries and transactions.
func testClusterNewInstallation(t *testing.T, newDatabase func(string) testDatabase) {
	keys := tree{authorityKey + "web": storedObject + "old", bundleKey + "a:web": managedBundle + "old", bundleKey + "moved:web": managedBundle}
	for i := range new(paging.Pager).Limit() + 1 {
		keys[fmt.Sprint(recordKey, i)] = storedObject + strings.Repeat("x", 3000)
	}
	archive := newDatabase("pinnace.dev").put(keys).archive()
	d := newDatabase("pinnace.dev").put(tree{authorityKey + "web": storedObject + "interim", bundleKey + "a:web": managedBundle + "interim"})
	d.restore(archive, ClusterRestore{OutdatedCAs: []string{"web"}})
	d.want(keys)
	if again := d.restore(archive, ClusterRestore{CurrentCAs: []string{"web"}}); again.Written+again.Deleted > 0 {
		t.Errorf("a repeated restore has changed keys: %+v", again)
	}
}

func testClusterTakeover(t *testing.T, newDatabase func(string) testDatabase) {
	const csr = "certificatesigningrequests/a"
	archive := newDatabase("").put(tree{csr: "archived", recordKey + "01": storedObject}).archive()
	own := newDatabase("")
	own.restore(archive, ClusterRestore{})
	own.want(tree{csr: "archived", recordKey + "01": storedObject})

	host := tree{"namespaces/default": "host", csr: "host", "daemonsets/kube-system/proxy": "host"}
	for _, d := range []testDatabase{newDatabase("").put(host), newDatabase("pinnace.dev").put(host)} {
		if changes := d.restore(archive, ClusterRestore{}); len(changes.Warnings) != 1 {
			t.Errorf("got warnings %q, want one about the CSR", changes.Warnings)
		}
		want := maps.Clone(host)
		want[recordKey+"01"] = storedObject
		d.want(want)
		if contents, err := Verify(t.Context(), bytes.NewReader(d.archive()), nil); err != nil || contents.Objects != 1 {
			t.Errorf("the backup of a shared etcd has %d objects (%v), want only the record", contents.Objects, err)
		}
	}
}

func testClusterRejects(t *testing.T, newDatabase func(string) testDatabase) {
	archive := newDatabase("pinnace.dev").put(tree{sourceKey + "a": "1"}).archive()
	for want, content := range map[string][]byte{
		"from a data directory":          archiveOf(t, tree{"pki/ca.key": "key"}),
		"truncated":                      archive[:len(archive)-20],
		"--api-group-suffix=example.com": newDatabase("example.com").archive(),
		"needs --etcd-prefix=":           newDatabase("pinnace.dev").put(tree{sourceKey + "a": "k8s:enc:aesgcm:v1:first:x"}).archive(),
	} {
		d := newDatabase("pinnace.dev")
		_, err := d.Compare(t.Context(), bytes.NewReader(content), ClusterRestore{})
		wantError(t, err, want)
		d.want(tree{})
	}
	_, err := newDatabase("").Compare(t.Context(), bytes.NewReader(archive), ClusterRestore{})
	wantError(t, err, "takeover")
	_, err = Restorer{DataDir: t.TempDir()}.FromArchive(t.Context(), bytes.NewReader(archive))
	wantError(t, err, "restore it with --service")
}

func testClusterInterrupted(t *testing.T, newDatabase func(string) testDatabase) {
	d, ctx := newDatabase("pinnace.dev").put(tree{sourceKey + "a": "1"}), t.Context()
	archive := d.archive()
	require.NoError(t, errors.Join(d.BeginRestore(ctx, "canceled"), d.CancelRestore(ctx, "canceled"), d.AwaitRestore(ctx)))

	require.NoError(t, d.BeginRestore(ctx, "first"))
	_, err := d.Restore(ctx, bytes.NewReader(archive[:len(archive)-20]), ClusterRestore{ID: "first"}, nil)
	wantError(t, err, "truncated")
	wantError(t, d.CancelRestore(ctx, "first"), "in progress")
	wantError(t, d.source("key").Write(ctx, io.Discard), "in progress")
	brief, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	if d.AwaitRestore(brief) == nil {
		t.Error("a replica may start during a restore")
	}

	require.NoError(t, d.BeginRestore(ctx, "second"))
	wantError(t, d.FinishRestore(ctx, "first"), "taken over")
	wantError(t, d.CancelRestore(ctx, "second"), "in progress")
	d.restore(archive, ClusterRestore{})
	require.NoError(t, d.AwaitRestore(ctx))
	d.want(tree{sourceKey + "a": "1"})
}

// testClusterConsistent changes the Secret and the database together, as a CA rotation does, while a backup reads them.
func testClusterConsistent(t *testing.T, newDatabase func(string) testDatabase) {
	d := newDatabase("pinnace.dev")
	versions := []string{"1", "2", "2"}
	source := ClusterSource{Database: d.Database, ReadSecrets: func(context.Context) (map[string][]byte, error) {
		version := versions[0]
		if versions = versions[1:]; len(versions) == 0 {
			d.put(tree{sourceKey + "later": "1"})
		}
		d.put(tree{authorityKey + "web": version})
		return map[string][]byte{"ca-web.json": []byte(version)}, nil
	}}
	var archive bytes.Buffer
	require.NoError(t, source.Write(t.Context(), &archive))
	restored := newDatabase("pinnace.dev")
	restored.restore(archive.Bytes(), ClusterRestore{})
	contents, err := Verify(t.Context(), &archive, nil)
	require.NoError(t, err)
	restored.want(tree{authorityKey + "web": string(contents.Secrets["ca-web.json"])})
}

func testClusterSchedule(t *testing.T, newDatabase func(string) testDatabase) {
	dir, lost, replacement := t.TempDir(), newDatabase("pinnace.dev"), newDatabase("pinnace.dev")
	failing := ClusterSource{Database: replacement.Database, ReadSecrets: func(context.Context) (map[string][]byte, error) { return nil, io.ErrClosedPipe }}
	for day, source := range []ClusterSource{
		lost.source("a"), lost.source("a"), lost.source("a"), replacement.source("a"), replacement.source("b"), replacement.source("b"), failing,
	} {
		err := source.WriteScheduled(t.Context(), dir, 2, time.Date(2030, 1, day+1, 0, 0, 0, 0, time.UTC), nil)
		if (err != nil) != (day == 6) {
			t.Fatalf("day %d: %v", day+1, err)
		}
	}
	var table strings.Builder
	require.NoError(t, ListScheduled(dir, &table))
	days, series := "", map[string]bool{}
	for _, row := range strings.Split(strings.TrimSpace(table.String()), "\n")[1:] {
		days, series[strings.Fields(row)[1]] = days+row[len("pinnace-2030010"):][:1], true
	}
	if files, _ := os.ReadDir(dir); days != "23456" || len(series) != 3 || len(files) != 5 {
		t.Errorf("got %d files, want days 2 to 6 in 3 series:\n%s", len(files), &table)
	}
}
