// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/preflight"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// offlineQuota is the largest storage quota that etcd accepts without a warning. A database that exceeds it can still be backed
// up, because an offline backup only reads.
const offlineQuota = 8 << 30

// offlineEtcd starts etcd on the data of a stopped server. Copying the database file is not enough, because after a crash the
// latest writes are only in the write-ahead log.
type offlineEtcd struct {
	// scratchDirs are directories to which the database can be copied if its own disk is full.
	scratchDirs []string
	freeBytes   func(dir string) (uint64, error)
	progress    Progress
}

// withEtcd starts etcd in dir and passes it to fn. If the disk is full, it uses a temporary copy of dir.
func (o offlineEtcd) withEtcd(ctx context.Context, dir string, fn func(dir string, e *etcd.Embedded) error) (err error) {
	if free, _ := o.freeBytes(dir); free < reserveBytes {
		copied, copyErr := o.copyElsewhere(ctx, dir)
		if copyErr == nil {
			defer func() { err = errors.Join(err, os.RemoveAll(copied.Name()), copied.Close()) }()
			dir = copied.Name()
		} else if free < preflight.MinFreeBytes {
			return fmt.Errorf("the disk of %s is full, and the database cannot be opened elsewhere; set TMPDIR to a directory on another disk: %w", dir, copyErr)
		}
	}
	e, err := etcd.Start(ctx, etcd.EmbeddedConfig{DataDir: dir, QuotaBackendBytes: offlineQuota, CompactionInterval: -1, DefragmentBytes: -1})
	if err != nil {
		return err
	}
	return errors.Join(fn(dir, e), e.Close(context.WithoutCancel(ctx)))
}

// copyElsewhere copies dir to a scratch directory. The returned handle locks the copy, so that removeAbandoned skips it.
func (o offlineEtcd) copyElsewhere(ctx context.Context, dir string) (*os.File, error) {
	if err := datadir.RecoverMember(dir); err != nil {
		return nil, err
	}
	need := uint64(datadir.UsedBytes(dir)) + reserveBytes
	var errs []error
	for _, scratch := range o.scratchDirs {
		removeAbandoned(ctx, scratch)
		if free, err := o.freeBytes(scratch); err == nil && free < need {
			errs = append(errs, fmt.Errorf("only %d MiB are free in %s, and %d MiB are needed", free>>20, scratch, need>>20))
			continue
		}
		copied, err := os.MkdirTemp(scratch, tempPrefix)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		o.progress.printf("The database's disk is full; opening a temporary copy in %s", copied)
		lock, err := os.Open(copied)
		if err == nil {
			_ = datadir.Flock(ctx, lock, time.Second, nil) // the error is ignored for the same reason as in File.Write
			// Create the directories first with private permissions. Otherwise etcd logs an error.
			err = errors.Join(os.MkdirAll(etcddatadir.ToSnapDir(copied), datadir.DirMode), os.Mkdir(etcddatadir.ToWALDir(copied), datadir.DirMode),
				os.CopyFS(etcddatadir.ToMemberDir(copied), os.DirFS(etcddatadir.ToMemberDir(dir))))
		}
		if err == nil {
			return lock, nil
		}
		_ = lock.Close() // nothing was written through this handle
		errs = append(errs, err, os.RemoveAll(copied))
	}
	return nil, errors.Join(errs...)
}
