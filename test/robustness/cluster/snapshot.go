// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package cluster

import (
	"context"
	"os"
	"path/filepath"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"
)

// Snapshot does what "etcdctl snapshot save" does, and returns the file. It has every write that was acknowledged.
func (e *Etcd) Snapshot() string {
	m, file := e.members[0], filepath.Join(e.cluster.t.TempDir(), "snapshot.db")
	e.Do(clientv3.OpGet("any")) // a linearizable read makes the member catch up
	e.cluster.Await("a snapshot of etcd", func(ctx context.Context) error {
		config := clientv3.Config{Endpoints: []string{m.clientURL}, Logger: zap.NewNop()}
		_, err := snapshot.NewV3(zap.NewNop()).Save(ctx, config, file)
		return err
	})
	return file
}

// Restore restarts all members from a snapshot, as "etcdutl snapshot restore --bump-revision --mark-compacted" leaves
// them. The servers must be stopped.
func (e *Etcd) Restore(file string) {
	for _, m := range e.members {
		m.Stop(syscall.SIGKILL)
	}
	etcdutl := snapshot.NewV3(zap.NewNop())
	status, err := etcdutl.Status(file)
	e.cluster.check(err)
	bump := uint64(time.Now().UnixMicro() - status.Revision)
	for _, m := range e.members {
		e.cluster.check(os.RemoveAll(m.dataDir))
		e.cluster.check(etcdutl.Restore(snapshot.RestoreConfig{
			SnapshotPath: file, Name: m.name, OutputDataDir: m.dataDir, PeerURLs: []string{m.proxyURL},
			InitialCluster: e.peers, InitialClusterToken: "etcd-cluster", RevisionBump: bump, MarkCompacted: true,
		}))
		m.Start()
	}
	e.awaitHealthy()
}
