// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package member

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/server/v3/storage/backend"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// recoveryRevisionBump exceeds the number of writes that a surviving member can have missed.
const recoveryRevisionBump = 1_000_000_000

// storedID returns the ID of the member whose data is in dir, or 0 if there is no data.
func storedID(dir string) (types.ID, error) {
	walDir := etcddatadir.ToWALDir(dir)
	// wal.Exist would report an unreadable directory as missing.
	if _, err := os.ReadDir(walDir); err != nil && !errors.Is(err, os.ErrNotExist) {
		return 0, err
	}
	if !wal.Exist(walDir) {
		return 0, nil
	}
	snapshots, err := wal.ValidSnapshotEntries(zap.NewNop(), walDir)
	if err != nil {
		return 0, err
	}
	if len(snapshots) == 0 {
		return 0, wal.ErrSnapshotNotFound
	}
	last := snapshots[len(snapshots)-1]
	log, err := wal.OpenForRead(zap.NewNop(), walDir, last)
	if err != nil {
		return 0, err
	}
	defer log.Close()
	rawMetadata, _, entries, err := log.ReadAll()
	if err != nil {
		return 0, err
	}
	// etcd's static bootstrap writes the initial members in term 1, and leaders have later terms. A log with nothing else is what
	// etcd leaves when it starts on an empty volume and crashes at the leader's first heartbeat.
	if last.GetIndex() == 0 && (len(entries) == 0 || entries[len(entries)-1].GetTerm() <= 1) {
		return 0, nil
	}
	var metadata etcdserverpb.Metadata
	err = proto.Unmarshal(rawMetadata, &metadata)
	return types.ID(metadata.GetNodeID()), err
}

// setAsideIncomplete creates dir, and renames a member directory that etcd cannot start from. It is kept because a database
// without its log can still be valuable.
func setAsideIncomplete(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if !datadir.Exists(etcddatadir.ToMemberDir(dir)) {
		return datadir.Sync(filepath.Dir(dir))
	}
	aside := filepath.Join(dir, "member.incomplete")
	if err := os.RemoveAll(aside); err != nil {
		return err
	}
	return os.Rename(etcddatadir.ToMemberDir(dir), aside)
}

// installStaged moves the member directory from the staging directory into place.
func installStaged(dir string) error {
	move := func(dir, staged string) error { return os.Rename(staged, etcddatadir.ToMemberDir(dir)) }
	if datadir.Exists(etcddatadir.ToMemberDir(dir)) {
		move = datadir.ReplaceMember
	}
	if err := move(dir, etcddatadir.ToMemberDir(datadir.StagingDir(dir))); err != nil {
		return err
	}
	return errors.Join(datadir.Sync(dir), os.RemoveAll(datadir.StagingDir(dir)))
}

// writeEmptyCluster restores an empty database. Running the embedded etcd instead would tie the data to its version.
func (c Config) writeEmptyCluster() error {
	file := filepath.Join(c.DataDir, "empty.db")
	if err := os.RemoveAll(file); err != nil {
		return err
	}
	defer os.Remove(file)
	db := backend.NewDefaultBackend(zap.NewNop(), file)
	tx := db.BatchTx()
	tx.LockOutsideApply()
	for _, bucket := range []backend.Bucket{schema.Key, schema.Meta, schema.Members, schema.MembersRemoved, schema.Cluster} {
		tx.UnsafeCreateBucket(bucket)
	}
	tx.Unlock()
	if err := db.Close(); err != nil {
		return err
	}
	// Clients may still be watching a cluster that lost all its volumes. The clock advances faster than its revision did.
	return c.writeCluster(file, uint64(time.Now().UnixMicro()))
}

// writeRecoveredCluster restores this member's own database. etcd's --force-new-cluster would keep the cluster ID, and reuse the
// revisions of writes that this member missed.
func (c Config) writeRecoveredCluster() error {
	return c.writeCluster(etcddatadir.ToBackendFileName(c.DataDir), recoveryRevisionBump)
}

// writeCluster makes this member the only one of a new cluster, as "etcdutl snapshot restore" does. Earlier revisions count as
// compacted, so that clients relist.
func (c Config) writeCluster(database string, revisionBump uint64) error {
	if err := os.RemoveAll(datadir.StagingDir(c.DataDir)); err != nil {
		return err
	}
	err := snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
		SnapshotPath:   database,
		SkipHashCheck:  true, // a database file has no trailing hash
		Name:           c.Name,
		OutputDataDir:  datadir.StagingDir(c.DataDir),
		PeerURLs:       c.Members[c.Name].StringSlice(),
		InitialCluster: types.URLsMap{c.Name: c.Members[c.Name]}.String(),
		// The token determines the cluster ID, so etcd rejects the members of any earlier cluster.
		InitialClusterToken: rand.Text(),
		RevisionBump:        revisionBump,
		MarkCompacted:       true,
	})
	if err != nil {
		return err
	}
	return installStaged(c.DataDir)
}
