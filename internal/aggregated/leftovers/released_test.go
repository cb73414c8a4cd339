// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package leftovers

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io/fs"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestReleasedClusterRecord checks that the record of v0.10.0 still tells its own cluster from another one.
func TestReleasedClusterRecord(t *testing.T) {
	const key = "/registry/apps.pinnace.dev/host_cluster"
	fixture, err := zip.OpenReader("../../../test/integration/upgrade/testdata/84d8390f/secrets.zip")
	require.NoError(t, err)
	defer fixture.Close()
	read := func(name string, into any) {
		content, err := fs.ReadFile(fixture, name)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(content, into))
	}
	var released map[string][]byte
	read("etcd.json", &released)
	var own corev1.Namespace
	read("kube-system.json", &own)
	other := own.DeepCopy()
	other.UID = "other"

	database, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: t.TempDir()})
	require.NoError(t, err)
	defer func() { require.NoError(t, database.Close(t.Context())) }()
	for system, wantMoved := range map[*corev1.Namespace]bool{&own: false, other: true} {
		_, err := database.KV().Put(t.Context(), key, string(released[key]))
		require.NoError(t, err)
		f := newFixture(t)
		require.NoError(t, f.cache.Add(system))
		arrived, err := NewClusterRecord(database.KV(), nil, "/registry", "apps.pinnace.dev").arrival(t.Context(), f.guard.Host)
		require.NoError(t, err)
		stored, err := database.KV().Get(t.Context(), key)
		require.NoError(t, err)
		moved, rewritten := !arrived.IsZero(), !bytes.Equal(stored.Kvs[0].Value, released[key])
		if moved != wantMoved || rewritten != wantMoved {
			t.Errorf("in the cluster %s: moved = %t, rewritten = %t; want %t", system.UID, moved, rewritten, wantMoved)
		}
	}
}
