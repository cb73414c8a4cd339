// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// clusterObjects returns what etcd holds for the API groups of an aggregated server.
func clusterObjects(t *testing.T, etcd clientv3.KV) map[string][]byte {
	t.Helper()
	objects := map[string][]byte{}
	for _, group := range []string{"apps", "certificates", "pki"} {
		stored, err := etcd.Get(t.Context(), "/registry/"+group+".pinnace.dev/", clientv3.WithPrefix())
		require.NoError(t, err)
		if len(stored.Kvs) == 0 {
			t.Errorf("etcd has no objects of %s.pinnace.dev", group)
		}
		for _, kv := range stored.Kvs {
			objects[string(kv.Key)] = kv.Value
		}
	}
	return objects
}

// TestReleasedClusterBackup restores the backup of a release's aggregated installation into an empty etcd.
func TestReleasedClusterBackup(t *testing.T) {
	eachRelease(t, releasesWithEnrollment, func(t *testing.T, release string) {
		dir, etcd, ctx := unpack(t, secretsFixture(release)), ts.StartEtcd(t), t.Context()
		archive := readFile(t, dir, "backup.tar.gz")
		database := backup.Database{KV: etcd, Prefix: "/registry", GroupSuffix: "pinnace.dev", Groups: options.Extension{}.AllGroups()}
		require.NoError(t, database.BeginRestore(ctx, release))
		_, err := database.Restore(ctx, bytes.NewReader(archive), backup.ClusterRestore{ID: release}, nil)
		require.NoError(t, err)
		require.NoError(t, database.FinishRestore(ctx, release))
		if diff := cmp.Diff(releasedEtcd(t, dir), clusterObjects(t, etcd)); diff != "" {
			t.Errorf("stored objects (-released +restored):\n%s", diff)
		}

		contents, err := backup.Verify(ctx, bytes.NewReader(archive), nil)
		require.NoError(t, err)
		for entry, file := range map[string]string{"ca-web.json": "ca-secret.json", "projection.json": "projection-secret.json"} {
			var released, archived corev1.Secret
			require.NoError(t, json.Unmarshal(readFile(t, dir, file), &released))
			require.NoError(t, json.Unmarshal(contents.Secrets[entry], &archived))
			if diff := cmp.Diff(released.Data, archived.Data); diff != "" {
				t.Errorf("Secret %s (-released +archived):\n%s", entry, diff)
			}
		}
	})
}
