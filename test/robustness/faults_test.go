// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package robustness

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"syscall"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/test/robustness/cluster"
	"github.com/pinnace-io/pinnace/test/robustness/history"
)

// faults maps names to functions. Each function injects a fault, waits until it has had an effect, and undoes it.
type faults map[string]func(*run)

var (
	embeddedFaults = faults{"kill": kill, "sigterm": terminate, "pause": pause, "full disk": fillDisk, "compaction": awaitCompaction, "backup": backUp}
	externalFaults = faults{"kill": kill, "sigterm": terminate, "pause": pause, "leader loss": killEtcdLeader, "partition and compaction": partition}
)

func kill(r *run)      { restart(r, syscall.SIGKILL) }
func terminate(r *run) { restart(r, syscall.SIGTERM) }

func restart(r *run, signal syscall.Signal) {
	server := r.Servers[r.random.IntN(len(r.Servers))]
	server.Stop(signal)
	server.Start()
}

// pause suspends each server process in turn. With two replicas, the leader is resumed only after the other has taken over.
func pause(r *run) {
	for i, server := range r.Servers {
		server.Signal(syscall.SIGSTOP)
		time.Sleep(time.Second + time.Duration(r.random.Int64N(int64(time.Second))))
		if len(r.Servers) == 2 {
			r.awaitProgress(1 - i)
		}
		server.Signal(syscall.SIGCONT)
	}
}

func fillDisk(r *run) {
	r.Servers[0].FailWrites()
	r.Servers[0].Start()
}

// awaitCompaction waits until the server has compacted the current revision. It lists Events, which bypass the watch cache.
func awaitCompaction(r *run) {
	uri := fmt.Sprint("/api/v1/events?limit=1&resourceVersionMatch=Exact&resourceVersion=", r.traffic.Revision())
	r.Await("compaction", func(ctx context.Context) error {
		if err := r.Servers[0].Get(ctx, uri); !apierrors.IsResourceExpired(err) {
			return errors.Join(errors.New("the revision has not expired"), err)
		}
		return nil
	})
}

// backUp backs up the running server, and reads the backup through a second server that runs no controllers.
func backUp(r *run) {
	backup := history.Backup{MinRevision: r.traffic.Revision()}
	archive, dataDir := filepath.Join(r.t.TempDir(), "backup.tar.gz"), r.NewDataDir()
	r.Run("backup", archive, "--data-dir="+r.Servers[0].DataDir)
	r.Run("restore", archive, "--data-dir="+dataDir)
	restored := r.StartStandalone(dataDir, "--controllers=")
	backup.Lists = r.listAll(restored)
	restored.Stop(syscall.SIGKILL)
	r.backups = append(r.backups, backup)
}

func killEtcdLeader(r *run) { r.Etcd.KillLeader(r.random.IntN(cluster.EtcdMembers)) }

// partition isolates replica 0's etcd member while replica 1 keeps writing, then compacts the revisions that replica 0 missed.
func partition(r *run) {
	r.Etcd.Partition()
	r.awaitProgress(1)
	r.Etcd.Compact()
	r.Etcd.Heal()
}
