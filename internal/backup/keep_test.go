// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/dbfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func ensurePKI(t *testing.T, dataDir string) *servercerts.Bundle {
	t.Helper()
	bundle, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(dataDir, datadir.PKIDir)})
	require.NoError(t, err)
	return bundle
}

func loadRing(t *testing.T, dataDir, authority string) keyring.Ring {
	t.Helper()
	ring, found, err := ringDir(dataDir, authority).Load(t.Context())
	require.NoError(t, err)
	if !found {
		t.Fatalf("%s has no CA %q", dataDir, authority)
	}
	return ring
}

func restoreFrom(t *testing.T, source, target string) Result {
	t.Helper()
	var archive bytes.Buffer
	_, err := Create(t.Context(), source, &archive, nil)
	require.NoError(t, err)
	result, err := Restorer{DataDir: target, Overwrite: true}.FromArchive(t.Context(), &archive)
	require.NoError(t, err)
	return result
}

// TestRestoreMergesKeys uses archives without a database, as with external etcd.
func TestRestoreMergesKeys(t *testing.T) {
	t.Parallel()
	origin := t.TempDir()
	ensurePKI(t, origin)
	first := loadRing(t, origin, "pinnace")
	stage := func(ring keyring.Ring) keyring.Ring {
		staged, err := ring.Staged("pinnace", time.Now())
		require.NoError(t, err)
		return staged
	}
	later := time.Now().Add(time.Hour)
	staged := stage(first)
	switched, diverged := staged.Switched(later), stage(first).Switched(later)
	retired := switched.Without(first.Active().ID())
	replaced, err := staged.Replaced("pinnace", time.Now())
	require.NoError(t, err)
	leaked := diverged.Without(first.Active().ID())
	names := map[string]string{replaced.Active().ID(): "new", first.Active().ID(): "first", switched.Active().ID(): "second", diverged.Active().ID(): "other"}
	for name, tc := range map[string]struct {
		archived, replaced keyring.Ring
		lost               string
		want               string
		wantArchivedLeaves bool
	}{
		"unchanged":                     {archived: first, replaced: first, want: "first=Active"},
		"rotation has begun":            {archived: first, replaced: staged, want: "first=Active second=Pending"},
		"rotation has switched":         {archived: staged, replaced: switched, want: "first=Retiring second=Active"},
		"retired":                       {archived: first, replaced: retired, want: "second=Active"},
		"retired and the key is lost":   {archived: switched, replaced: retired, lost: "ca.key", want: "second=Active"},
		"replaced during a rotation":    {archived: staged, replaced: replaced, want: "new=Active"},
		"diverged before a replacement": {archived: leaked, replaced: replaced, want: "new=Active"},
		"the backup has a replacement":  {archived: replaced, replaced: leaked, want: "new=Active", wantArchivedLeaves: true},
		"the admin key is lost":         {archived: first, replaced: first, lost: "admin.key", want: "first=Active"},
		"the backup is newer":           {archived: retired, replaced: switched, want: "second=Active", wantArchivedLeaves: true},
		"diverged":                      {archived: diverged, replaced: switched, want: "first=Retiring second=Active other=Retiring"},
		"diverged before a retirement":  {archived: diverged, replaced: retired, want: "second=Active"},
		"the backup has a removed root": {archived: retired, replaced: diverged, want: "other=Active second=Retiring"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source, target := t.TempDir(), t.TempDir()
			require.NoError(t, ringDir(source, "pinnace").Save(t.Context(), tc.archived))
			require.NoError(t, ringDir(target, "pinnace").Save(t.Context(), tc.replaced))
			require.NoError(t, ringDir(target, "added").Save(t.Context(), first))
			archived := ensurePKI(t, source)
			ensurePKI(t, target)
			if tc.lost != "" {
				require.NoError(t, os.Remove(filepath.Join(target, datadir.PKIDir, tc.lost)))
			}
			restoreFrom(t, source, target)

			var got []string
			for _, key := range loadRing(t, target, "pinnace").Keys {
				got = append(got, names[key.ID()]+"="+string(key.Phase))
			}
			if diff := cmp.Diff(tc.want, strings.Join(got, " ")); diff != "" {
				t.Errorf("keys (-want +got):\n%s", diff)
			}
			loadRing(t, target, "added")
			restored := ensurePKI(t, target)
			serving, admin := bytes.Equal(restored.Serving.KeyPEM, archived.Serving.KeyPEM), bytes.Equal(restored.Admin.KeyPEM, archived.Admin.KeyPEM)
			if serving != tc.wantArchivedLeaves || admin != tc.wantArchivedLeaves {
				t.Errorf("the backup's serving key is used: %t, and its admin key: %t; want %t", serving, admin, tc.wantArchivedLeaves)
			}
		})
	}
}

func newDatabase(t *testing.T, values map[string]string) string {
	t.Helper()
	dataDir := t.TempDir()
	dir := filepath.Join(dataDir, datadir.EtcdDir)
	_, err := etcd.Renumber(t.Context(), dir)
	require.NoError(t, err)
	writer, err := dbfile.NewWriter(dir)
	require.NoError(t, err)
	for key, value := range values {
		writer.Put(key, []byte(value), nil)
	}
	require.NoError(t, writer.Close())
	return dataDir
}

func wantValues(t *testing.T, dataDir string, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	require.NoError(t, dbfile.Read(filepath.Join(dataDir, datadir.EtcdDir), func(key string) bool { return strings.HasPrefix(key, "/") },
		func(kv *mvccpb.KeyValue) { got[string(kv.Key)] = string(kv.Value) }))
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("database (-want +got):\n%s", diff)
	}
}

func TestRestoreKeepsOnlyTrustObjects(t *testing.T) {
	t.Parallel()
	const (
		prefix    = "/r/pki.example.com/certificaterevocations/"
		bundles   = "/r/clustertrustbundles/example.com:web:"
		encrypted = "k8s:enc:aescbc:v1:second:data"
	)
	source := newDatabase(t, map[string]string{prefix + "01": "k8s\x00", bundles + "files": "pki.pinnace.dev/authority", bundles + "own": "k8s\x00"})
	target := newDatabase(t, map[string]string{
		prefix + "01": "garbage", prefix + "02": "garbage", prefix + "03": encrypted, "/r/secrets/certificaterevocations/name": encrypted,
	})
	ensurePKI(t, target)
	require.NoError(t, ringDir(source, "pinnace").Save(t.Context(), loadRing(t, target, "pinnace")))
	result := restoreFrom(t, source, target)
	wantValues(t, target, map[string]string{prefix + "01": "k8s\x00", prefix + "02": "garbage", prefix + "03": encrypted, bundles + "own": "k8s\x00"})
	if diff := cmp.Diff(CarriedOver{
		Notes: []string{
			"ClusterTrustBundle example.com:web:files stays deleted.",
			"Kept what is newer than the backup: 2 revocations, 0 certificate records.",
			"Some kept objects need the encryption key aescbc:v1:second in --encryption-provider-config.",
		},
		Warnings: []string{"ClusterTrustBundle example.com:web:own is back; if it was deleted on purpose, delete it again"},
	}, result.CarriedOver); diff != "" {
		t.Errorf("report (-want +got):\n%s", diff)
	}
}

func TestBackupOfAFullDisk(t *testing.T) {
	t.Parallel()
	values := map[string]string{"/key": "value"}
	dataDir, scratch := newDatabase(t, values), t.TempDir()
	offline := offlineEtcd{scratchDirs: []string{dataDir}, freeBytes: func(dir string) (uint64, error) {
		if strings.HasPrefix(dir, dataDir) {
			return 0, nil
		}
		return datadir.FreeBytes(dir)
	}}
	var archive bytes.Buffer
	_, err := createOffline(t.Context(), dataDir, &archive, offline)
	wantError(t, err, "set TMPDIR")

	tree{tempPrefix + "killed/member/snap/db": "abandoned"}.writeTo(t, scratch)
	offline.scratchDirs = append(offline.scratchDirs, scratch)
	_, err = createOffline(t.Context(), dataDir, &archive, offline)
	require.NoError(t, err)
	wantTree(t, scratch, tree{})
	_, err = Restorer{DataDir: scratch}.FromArchive(t.Context(), &archive)
	require.NoError(t, err)
	wantValues(t, scratch, values)
}

func TestRestoreWarnsDespiteEarlierReplacedData(t *testing.T) {
	t.Parallel()
	source, target := t.TempDir(), t.TempDir()
	ensurePKI(t, source)
	restoreFrom(t, source, target)
	if got := restoreFrom(t, source, target).Warnings; len(got) > 0 {
		t.Errorf("warnings = %q, want none", got)
	}
	require.NoError(t, os.RemoveAll(filepath.Join(target, datadir.PKIDir)))
	if got := restoreFrom(t, source, target).Warnings; len(got) != 1 || !strings.Contains(got[0], "may be trusted again") {
		t.Errorf("warnings = %q, want one about retired keys", got)
	}
}

func TestRestoreKeepsASwappedCA(t *testing.T) {
	t.Parallel()
	source, target, other := t.TempDir(), t.TempDir(), t.TempDir()
	ensurePKI(t, source)
	ensurePKI(t, other)
	own, swapped := loadRing(t, source, "pinnace"), loadRing(t, other, "pinnace")
	require.NoError(t, ringDir(source, "devices").Save(t.Context(), own))
	require.NoError(t, ringDir(target, "pinnace").Save(t.Context(), own))
	require.NoError(t, ringDir(target, "devices").Save(t.Context(), swapped))
	restoreFrom(t, source, target)
	if !sameRing(loadRing(t, target, "devices"), swapped) {
		t.Error("the restore reinstated the backup's key")
	}
}

func TestRestoreRemovesEnrollmentTokens(t *testing.T) {
	t.Parallel()
	const (
		token  = "/r/pki.pinnace.dev/enrollmenttokens/web"
		secret = "/r/secrets/enrollmenttokens/web"
	)
	stored := map[string]string{token: "k8s\x00", secret: "k8s\x00"}
	for _, target := range []string{t.TempDir(), newDatabase(t, stored)} {
		result := restoreFrom(t, newDatabase(t, stored), target)
		wantValues(t, target, map[string]string{secret: "k8s\x00"})
		if notes := strings.Join(result.Notes, "\n"); !strings.Contains(notes, "Enrollment tokens are not restored") {
			t.Errorf("the notes do not mention the token: %s", notes)
		}
	}
}
