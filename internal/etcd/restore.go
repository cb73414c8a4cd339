// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.uber.org/zap"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// Restore atomically creates the data directory of an embedded etcd from a file written by [Embedded.Snapshot] or `etcdctl
// snapshot save`. The directory must hold no data and must not be in use.
//
// Revisions continue from the snapshot's revision. Call [Renumber] afterwards if clients may have seen later revisions.
func Restore(ctx context.Context, dataDir, file string) (err error) {
	dir, err := filepath.Abs(dataDir)
	if err != nil {
		return fmt.Errorf("restoring %s: %w", dataDir, err)
	}
	logger := klog.FromContext(ctx).WithName("etcd")
	if err := datadir.Prepare(logger, dir); err != nil {
		return err
	}
	lock, err := lockDir(ctx, dir, DefaultLockTimeout)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	if err := errors.Join(datadir.RecoverMember(dir), datadir.RemoveLeftovers(dir)); err != nil {
		return fmt.Errorf("restoring %s: %w", dir, err)
	}
	if _, err := os.Stat(etcddatadir.ToMemberDir(dir)); err == nil {
		return fmt.Errorf("data directory %s already contains data: move %s away first", dir, etcddatadir.ToMemberDir(dir))
	}
	r := restorer{logger: logger, dir: dir, file: file}
	defer func() { err = errors.Join(err, os.RemoveAll(datadir.StagingDir(dir))) }()
	if err := r.restore(); err != nil {
		return err
	}
	if err := os.Rename(etcddatadir.ToMemberDir(datadir.StagingDir(dir)), etcddatadir.ToMemberDir(dir)); err != nil {
		return fmt.Errorf("restoring %s from snapshot %s: %w", dir, file, err)
	}
	return datadir.Sync(dir)
}

// Renumber raises the revision of restored data above every revision that clients may have seen, and marks older revisions as
// compacted, so that watches fail with 410 Gone and clients relist. It returns the new revision. The data directory must not be
// in use.
//
// The new revision is the Unix time in microseconds, so the system clock must be correct. Adding a fixed increment instead would
// repeat revisions if the same backup were restored twice. The clock advances faster than etcd commits writes, and the value is
// small enough to be exact as a JSON number.
func Renumber(ctx context.Context, dataDir string) (revision int64, err error) {
	e, err := Start(ctx, EmbeddedConfig{DataDir: dataDir})
	if err != nil {
		return 0, err
	}
	dir := e.config.DataDir
	if err := e.Close(ctx); err != nil {
		return 0, err
	}

	lock, err := lockDir(ctx, dir, DefaultLockTimeout)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	// etcd has applied the whole WAL, so the database file can serve as the snapshot without a further copy.
	r := restorer{logger: e.logger, dir: dir, file: etcddatadir.ToBackendFileName(dir)}
	// Read the newest revision from the file, because the restore adds revisionBump to that revision. The revision that a running
	// etcd reports can be higher.
	status, err := snapshot.NewV3(zap.NewNop()).Status(r.file)
	if err != nil {
		return 0, fmt.Errorf("reading the revision of %s: %w", r.file, err)
	}
	if revision, err = nextRevision(e.logger, status.Revision, time.Now()); err != nil {
		return 0, err
	}
	r.revisionBump = uint64(revision - status.Revision)
	defer func() { err = errors.Join(err, os.RemoveAll(datadir.StagingDir(dir))) }()
	if err := r.restore(); err != nil {
		return 0, err
	}
	if err := datadir.ReplaceMember(dir, etcddatadir.ToMemberDir(datadir.StagingDir(dir))); err != nil {
		return 0, fmt.Errorf("replacing the data of %s: %w", dir, err)
	}
	return revision, nil
}

// earliestPlausibleYear is used to detect a system clock that was never set. Such a clock reports an earlier year.
const earliestPlausibleYear = 2020

func nextRevision(logger klog.Logger, current int64, now time.Time) (int64, error) {
	if now.Year() < earliestPlausibleYear {
		return 0, fmt.Errorf("the system clock reads %s: set it first, because the new revision is derived from the time", printable.Time(now))
	}
	if now.UnixMicro() > current {
		return now.UnixMicro(), nil
	}
	logger.Error(nil, "The stored revision is ahead of the system clock; check the clock, and restart all clients after any later restore", "revision", current)
	return current + now.UnixMicro(), nil // adding the time gives each restore of this backup a higher revision
}

// restorer builds an etcd member directory in datadir.StagingDir. The result can then be renamed into place atomically.
type restorer struct {
	logger klog.Logger
	dir    string
	// file is a snapshot or, if revisionBump is set, a database file.
	file string
	// revisionBump is added to the latest revision.
	revisionBump uint64
}

// restore builds the member directory in the staging directory, which must not exist yet.
func (r restorer) restore() error {
	hook := newFatalHook(r.logger, r.dir, func(int) {})
	restored := make(chan error, 1)
	go func() {
		restored <- snapshot.NewV3(newZapLogger(r.logger, hook)).Restore(snapshot.RestoreConfig{
			SnapshotPath:        r.file,
			SkipHashCheck:       r.revisionBump > 0, // a database file has no trailing hash
			Name:                memberName,
			OutputDataDir:       datadir.StagingDir(r.dir),
			PeerURLs:            []string{"http://" + peerHost},
			InitialCluster:      memberName + "=http://" + peerHost,
			InitialClusterToken: "etcd-cluster", // the default of embed.NewConfig
			RevisionBump:        r.revisionBump,
			MarkCompacted:       r.revisionBump > 0,
		})
	}()
	var err error
	select {
	case err = <-restored:
	case <-hook.Failed():
		err = hook.Err()
	}
	if err != nil {
		return fmt.Errorf("restoring %s from snapshot %s: %w", r.dir, r.file, err)
	}
	return nil
}
