// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"os"
	"testing"

	"github.com/go-logr/logr"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/etcd/inprocess"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// etcd fails the reads that an election overtakes, and expects its client to repeat them.
func TestInProcessReadOutlastsElection(t *testing.T) {
	t.Parallel()
	for name, options := range map[string][]clientv3.OpOption{
		"key":   nil,
		"list":  {clientv3.WithPrefix()},
		"count": {clientv3.WithPrefix(), clientv3.WithCountOnly()},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := EmbeddedConfig{DataDir: newDir(t)}.withDefaults().embedConfig(newZapLogger(logr.Discard(), newFatalHook(klog.Background(), "", nil)))
			// Delay the election, so that the read comes first.
			cfg.ElectionMs, cfg.InitialElectionTickAdvance = 300, false
			require.NoError(t, os.MkdirAll(cfg.Dir, datadir.DirMode))
			e, err := embed.StartEtcd(cfg)
			require.NoError(t, err)
			defer e.Close()
			gate := inprocess.NewGate()
			defer gate.Close()
			client, err := gate.NewClient(e.Server)
			require.NoError(t, err)

			response, err := client.Client.Get(t.Context(), DefaultPrefix+"/", options...)
			require.NoError(t, err)
			if response.Header.Revision != 1 || response.Count != 0 {
				t.Errorf("read %d keys at revision %d, want none at revision 1", response.Count, response.Header.Revision)
			}
		})
	}
}
