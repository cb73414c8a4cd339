// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/storage/schema"

	"github.com/pinnace-io/pinnace/internal/etcd/preflight"
	"github.com/pinnace-io/pinnace/internal/memory"
)

// Status is the state of an etcd database.
type Status struct {
	// Revision is the database's revision, the resourceVersion of the last write.
	Revision int64
	// DatabaseBytes is the size of the database file. InUseBytes is how much of the file is in use. QuotaBytes is the file's size
	// limit.
	DatabaseBytes, InUseBytes, QuotaBytes int64
	// Alarms lists the active alarms. etcd raises NOSPACE at the quota and rejects writes until it is cleared.
	Alarms []string
}

// Status returns the state of the database. It does not read any keys.
func (e *Embedded) Status(context.Context) (Status, error) {
	if err := e.gate.Enter(); err != nil {
		return Status{}, fmt.Errorf("%s: %w", e, err)
	}
	defer e.gate.Leave()
	server := e.etcd.Server
	status := Status{
		Revision:      server.KV().Rev(),
		DatabaseBytes: server.Backend().Size(),
		InUseBytes:    server.Backend().SizeInUse(),
		QuotaBytes:    e.config.QuotaBackendBytes,
	}
	for _, alarm := range server.Alarms() {
		status.Alarms = append(status.Alarms, alarm.Alarm.String())
	}
	return status, nil
}

// spaceRecoveryPeriod is how often a full database is checked for space freed by deletions.
const spaceRecoveryPeriod = time.Minute

func (e *Embedded) runSpaceRecovery() {
	ticker := time.NewTicker(spaceRecoveryPeriod)
	defer ticker.Stop()
	for {
		select {
		case <-e.closing:
			return
		case <-ticker.C:
			e.recoverSpace()
		}
	}
}

// recoverSpace tries to clear a NOSPACE alarm. While more than 90% of the quota is in use, it only compacts, because
// defragmentation would block all requests and free little space.
func (e *Embedded) recoverSpace() {
	if len(e.etcd.Server.Alarms()) == 0 || e.gate.Enter() != nil {
		return
	}
	defer e.gate.Leave()
	ctx := e.client.Ctx()
	status, err := e.Status(ctx)
	if err == nil && status.InUseBytes > status.QuotaBytes/10*9 {
		err = e.compact(ctx, status.Revision)
		if after, _ := e.Status(ctx); after.InUseBytes > status.QuotaBytes/10*9 {
			e.logFull(after)
		}
	} else if err == nil {
		err = e.checkAlarms(ctx)
	}
	if err != nil {
		e.logger.Error(err, "Failed to reclaim space in the etcd database; retrying", "after", spaceRecoveryPeriod)
	}
}

// compact compacts up to revision. It is not an error if that has already happened.
func (e *Embedded) compact(ctx context.Context, revision int64) error {
	if _, err := e.client.Compact(ctx, revision, clientv3.WithCompactPhysical()); err != nil && !errors.Is(err, rpctypes.ErrCompacted) {
		return err
	}
	return nil
}

// checkAlarms handles active alarms. etcd never clears NOSPACE itself, even after the quota is raised. The API server's compactor
// cannot free space either, because it writes a key before it compacts, and etcd rejects writes during the alarm.
func (e *Embedded) checkAlarms(ctx context.Context) error {
	for _, alarm := range e.etcd.Server.Alarms() {
		switch alarm.Alarm {
		case pb.AlarmType_NOSPACE:
			if err := e.resolveNoSpace(ctx, alarm); err != nil {
				return fmt.Errorf("clearing the NOSPACE alarm: %w", err)
			}
		case pb.AlarmType_CORRUPT:
			return errors.New("the CORRUPT alarm is active: restore the directory from a snapshot")
		}
	}
	return nil
}

// resolveNoSpace clears the NOSPACE alarm if the database is below its quota, compacting and defragmenting it first if needed.
// After a compaction, clients that read old revisions must relist. The quota applies to the file size, so a file that is just
// below the quota is also defragmented. Otherwise the next write would raise the alarm again.
func (e *Embedded) resolveNoSpace(ctx context.Context, alarm *pb.AlarmMember) error {
	status, err := e.Status(ctx)
	if err != nil {
		return err
	}
	if status.DatabaseBytes > status.QuotaBytes/10*9 {
		if err := e.compact(ctx, status.Revision); err != nil {
			return err
		}
		if status, err = e.Status(ctx); err != nil {
			return err
		}
		if err := e.defragment(status); err != nil {
			// Only log the error. Reads and deletes still work, and the alarm can still be cleared if the quota was raised.
			e.logger.Error(err, "etcd's database is full (alarm NOSPACE) and defragmentation failed", "dataDir", e.config.DataDir)
		}
		if status, err = e.Status(ctx); err != nil {
			return err
		}
	}
	if status.DatabaseBytes >= status.QuotaBytes {
		e.logFull(status)
		return nil
	}
	if _, err := e.client.AlarmDisarm(ctx, (*clientv3.AlarmMember)(alarm)); err != nil {
		return err
	}
	e.logger.Error(nil, "Cleared the NOSPACE alarm: the etcd database is below its quota and accepts writes again",
		"dataDir", e.config.DataDir, "databaseBytes", status.DatabaseBytes, "quotaBytes", status.QuotaBytes)
	return nil
}

// defragmentIfWorthwhile defragments the database if its unused space reaches EmbeddedConfig.DefragmentBytes. etcd's equivalent
// option is not used, because it fails startup if the disk has no space for a copy.
func (e *Embedded) defragmentIfWorthwhile(ctx context.Context) error {
	status, err := e.Status(ctx)
	if err != nil || e.config.DefragmentBytes < 0 || status.DatabaseBytes-status.InUseBytes < max(e.config.DefragmentBytes, status.DatabaseBytes/5) {
		return err
	}
	return e.defragment(status)
}

// defragment rewrites the database if there is disk space and memory for a copy.
func (e *Embedded) defragment(status Status) error {
	e.snapshotsMu.Lock()
	defer e.snapshotsMu.Unlock()
	free, err := e.config.free(e.config.DataDir)
	if err != nil {
		return err
	}
	if need := uint64(status.InUseBytes) + preflight.MinFreeBytes; free < need {
		return fmt.Errorf("only %d MiB are free on its file system, and a copy needs %d MiB", free>>20, need>>20)
	}
	if limit := e.config.memoryLimit; limit > 0 {
		if need := e.defragmentMemory(); need > limit/3 {
			return fmt.Errorf("a copy needs %d MiB of memory, which is more than a third of %s", need>>20, memory.DescribeLimit())
		}
	}
	return e.etcd.Server.Defragment()
}

// defragmentMemory estimates the memory that defragmentation needs, which is the size of its largest copy transaction.
func (e *Embedded) defragmentMemory() (largest int64) {
	const entriesPerTransaction = 10000
	var window [entriesPerTransaction]int64
	var count, sum int64
	e.etcd.Server.Backend().ForceCommit()
	tx := e.etcd.Server.Backend().ConcurrentReadTx()
	tx.RLock()
	defer tx.RUnlock()
	_ = tx.UnsafeForEach(schema.Key, func(_, value []byte) error { // ForEach fails only if the callback returns an error
		oldest := &window[count%entriesPerTransaction]
		sum += int64(len(value)) - *oldest
		*oldest, count, largest = int64(len(value)), count+1, max(largest, sum)
		return nil
	})
	return largest
}

func (e *Embedded) logFull(status Status) {
	e.logger.Error(nil, "etcd's database is full (alarm NOSPACE): only reads and deletes are accepted. Delete objects, or restart with a higher quota",
		"dataDir", e.config.DataDir, "databaseBytes", status.DatabaseBytes, "quotaBytes", status.QuotaBytes)
}

// Defragment returns unused space in the database file to the file system. It blocks reads and writes for a few seconds
// per gigabyte and needs disk space for a copy. It clears a NOSPACE alarm if the result is below the quota.
func (e *Embedded) Defragment(ctx context.Context) error {
	if err := e.gate.Enter(); err != nil {
		return fmt.Errorf("%s: %w", e, err)
	}
	defer e.gate.Leave()
	status, err := e.Status(ctx)
	if err != nil {
		return err
	}
	if err := e.defragment(status); err != nil {
		return fmt.Errorf("%s: defragmenting: %w", e, err)
	}
	if status, err = e.Status(ctx); err != nil {
		return err
	}
	for _, alarm := range e.etcd.Server.Alarms() {
		if alarm.Alarm != pb.AlarmType_NOSPACE || status.DatabaseBytes >= status.QuotaBytes {
			continue
		}
		if _, err := e.client.AlarmDisarm(ctx, (*clientv3.AlarmMember)(alarm)); err != nil {
			return fmt.Errorf("%s: clearing the NOSPACE alarm: %w", e, err)
		}
	}
	return nil
}

// Snapshot writes a consistent copy of the database to w in the format of `etcdctl snapshot save`, without blocking
// writes. Canceling ctx stops it at the next write to w. After an error, discard the output.
//
// If w has a method BeginSnapshot(size int64) error, it is called with the length of the output before the first write.
func (e *Embedded) Snapshot(ctx context.Context, w io.Writer) (err error) {
	if err := e.gate.Enter(); err != nil {
		return fmt.Errorf("%s: %w", e, err)
	}
	defer e.gate.Leave()
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s: snapshot: %w", e, err)
		}
	}()
	e.snapshotsMu.RLock()
	defer e.snapshotsMu.RUnlock()
	copied := e.etcd.Server.Backend().Snapshot()
	defer func() { err = errors.Join(err, copied.Close()) }()
	if sized, ok := w.(interface{ BeginSnapshot(size int64) error }); ok {
		if err := sized.BeginSnapshot(copied.Size() + sha256.Size); err != nil {
			return err
		}
	}
	sum := sha256.New()
	if _, err := copied.WriteTo(&contextWriter{ctx: ctx, w: io.MultiWriter(w, sum)}); err != nil {
		return err
	}
	_, err = w.Write(sum.Sum(nil))
	return err
}

type contextWriter struct {
	ctx context.Context
	w   io.Writer
}

// Write implements io.Writer.
func (c *contextWriter) Write(p []byte) (int, error) {
	if err := context.Cause(c.ctx); err != nil {
		return 0, err
	}
	return c.w.Write(p)
}
