// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	bindingKey   = "/registry/pki.pinnace.dev/database/binding"
	claimFile    = "data/pki/database.json"
	embeddedEtcd = "data/etcd"
)

func bindingFixture(release string) string { return filepath.Join("testdata", release, "binding.zip") }

// bindingRecord is the released format of the record in etcd.
type bindingRecord struct {
	ID          string            `json:"id"`
	Replaces    []string          `json:"replaces"`
	LastRestore int64             `json:"lastRestore"`
	Authorities map[string]string `json:"authorities"`
}

func (r *recorder) readBinding(t *testing.T) (record bindingRecord) {
	t.Helper()
	database, stop := r.openDatabase(t)
	defer stop()
	stored, err := database.Get(t.Context(), bindingKey)
	require.NoError(t, err)
	if len(stored.Kvs) == 0 {
		t.Fatalf("etcd has no key %s", bindingKey)
	}
	require.NoError(t, json.Unmarshal(stored.Kvs[0].Value, &record))
	return record
}

// move renames a file or directory of the fixture, and first removes what is in its way.
func (r *recorder) move(t *testing.T, from, to string) {
	t.Helper()
	require.NoError(t, os.RemoveAll(filepath.Join(r.dir, to)))
	require.NoError(t, os.Rename(filepath.Join(r.dir, from), filepath.Join(r.dir, to)))
}

// recordBinding archives a data directory whose database was lost, replaced, and later restored. Beside it are the lost database,
// the claim that accepted its loss, the database from before the restore, and a restored directory in which no server has run.
func recordBinding(t *testing.T) {
	t.Helper()
	r := newRecorder(t, *recordWith)
	r.writeFile(t, "signers.yaml", []byte(enrollmentSigners))
	r.writeLongLivedCA(t, serverPKI)
	r.writeLongLivedCA(t, webPKI)
	require.NoError(t, startStandalone(t, r.dir, *recordWith).Stop(t.Context()))

	r.move(t, embeddedEtcd, "lost-etcd")
	r.run(t, "accept-loss", "--database", "--data-dir=data")
	r.writeFile(t, "accepted.json", readFile(t, r.dir, claimFile))
	env := startStandalone(t, r.dir, *recordWith)
	r.kubeconfig = env.KubeconfigPath
	archive := filepath.Join(t.TempDir(), "backup.tar.gz")
	r.run(t, "backup", archive, "--data-dir=data")
	require.NoError(t, env.Stop(t.Context()))

	r.move(t, embeddedEtcd, "superseded-etcd")
	r.run(t, "restore", archive, "--data-dir=restored")
	r.run(t, "restore", archive, "--data-dir=data", "--overwrite")
	require.NoError(t, startStandalone(t, r.dir, *recordWith).Stop(t.Context()))
	pack(t, bindingFixture(*recordRelease), r.dir)
}

// TestReleasedBinding checks that CA keys still belong to the database to which a release has bound them.
func TestReleasedBinding(t *testing.T) {
	eachRelease(t, releasesWithDatabaseID, func(t *testing.T, release string) {
		open := func(t *testing.T) *recorder { return &recorder{dir: unpack(t, bindingFixture(release))} }
		restart := func(t *testing.T, r *recorder) bindingRecord {
			require.NoError(t, startStandalone(t, r.dir, "").Stop(t.Context()))
			return r.readBinding(t)
		}
		r := open(t)
		released, claim := r.readBinding(t), readFile(t, r.dir, claimFile)
		if released.ID == "" || len(released.Replaces) == 0 || released.LastRestore == 0 || released.Authorities["web"] == "" {
			t.Fatalf("the released record is %+v, want every field", released)
		}
		if diff := cmp.Diff(released, restart(t, r)); diff != "" {
			t.Errorf("record (-released +got):\n%s", diff)
		}
		if diff := cmp.Diff(claim, readFile(t, r.dir, claimFile)); diff != "" {
			t.Errorf("claim (-released +got):\n%s", diff)
		}

		t.Run("after a restore", func(t *testing.T) {
			r := open(t)
			r.move(t, "restored", "data")
			if got := restart(t, r); got.ID != released.ID || got.LastRestore == 0 {
				t.Errorf("the record is %+v, want the ID %s and a restore", got, released.ID)
			}
		})
		t.Run("after an accepted loss", func(t *testing.T) {
			r := open(t)
			r.move(t, embeddedEtcd, "lost-etcd")
			r.move(t, "accepted.json", claimFile)
			if diff := cmp.Diff(released.Replaces, restart(t, r).Replaces); diff != "" {
				t.Errorf("replaced databases (-want +got):\n%s", diff)
			}
		})
	})
}

func TestReleasedBindingDetectsLosses(t *testing.T) {
	eachRelease(t, releasesWithDatabaseID, func(t *testing.T, release string) {
		for name, test := range map[string]struct{ from, to, flag string }{
			"another database":                 {"lost-etcd", embeddedEtcd, "--database"},
			"the database from before restore": {"superseded-etcd", embeddedEtcd, "--database"},
			"a missing CA":                     {webPKI, "lost-ca", "--keys"},
		} {
			t.Run(name, func(t *testing.T) {
				r := &recorder{dir: unpack(t, bindingFixture(release))}
				r.move(t, test.from, test.to)
				_, output := ts.RunFailing(t, "standalone", "--secure-port=0", "--data-dir="+r.dir+"/data", "--signers-config="+r.dir+"/signers.yaml")
				if want := `"pinnace accept-loss ` + test.flag + `"`; !strings.Contains(output, want) {
					t.Errorf("the error does not name %s:\n%s", want, output)
				}
			})
		}
	})
}

func TestReleasedClaimSecret(t *testing.T) {
	eachRelease(t, releasesWithDatabaseID, func(t *testing.T, release string) {
		dir := unpack(t, secretsFixture(release))
		var secret corev1.Secret
		require.NoError(t, json.Unmarshal(readFile(t, dir, "database-secret.json"), &secret))
		var record bindingRecord
		require.NoError(t, json.Unmarshal(releasedEtcd(t, dir)[bindingKey], &record))
		got, err := casecrets.NewClaimStore(fake.NewClientset(&secret).CoreV1(), "fixture", "api").Load(t.Context())
		require.NoError(t, err)
		if want := (binding.Claim{Database: record.ID, Authorities: []string{"pods", "web"}}); !got.Equal(want) {
			t.Errorf("the claim is %+v, want %+v", got, want)
		}
	})
}

// releasedEtcd returns the etcd keys of a release's aggregated server.
func releasedEtcd(t *testing.T, dir string) (stored map[string][]byte) {
	t.Helper()
	require.NoError(t, json.Unmarshal(readFile(t, dir, "etcd.json"), &stored))
	return stored
}
