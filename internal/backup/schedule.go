// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const (
	timeLayout = "20060102T150405Z"
	nameLayout = "pinnace-" + timeLayout + ".tar.gz"
	// retryDelay is the wait after a failed backup, unless the interval is shorter.
	retryDelay = 5 * time.Minute
)

// Schedule writes archives periodically and deletes old ones.
type Schedule struct {
	Source   Source
	Dir      string
	Interval time.Duration
	// Retention is the number of archives to keep, or 0 to keep all.
	Retention int
	Clock     clock.Clock
}

// Run takes a backup whenever the age of the newest archive reaches s.Interval, until ctx is done. A server restart therefore
// does not postpone a backup. Nor does it cause an extra backup, which could get an older archive deleted early.
func (s Schedule) Run(ctx context.Context) {
	for ctx.Err() == nil {
		wait, err := s.backUpIfDue(ctx)
		if err != nil && ctx.Err() == nil {
			wait = min(retryDelay, s.Interval)
			klog.FromContext(ctx).Error(err, "Scheduled backup failed; will retry", "dir", s.Dir, "after", wait)
		}
		select {
		case <-ctx.Done():
		case <-s.Clock.After(wait):
		}
	}
}

func (s Schedule) backUpIfDue(ctx context.Context) (time.Duration, error) {
	if err := os.MkdirAll(s.Dir, datadir.DirMode); err != nil {
		return 0, err
	}
	id, err := s.id()
	if err != nil {
		return 0, err
	}
	times, err := s.list(id)
	if err != nil {
		return 0, err
	}
	now := s.Clock.Now()
	// Ignore archives dated in the future. They were written while the clock was wrong, and would suspend the schedule.
	times = slices.DeleteFunc(times, now.Before)
	if len(times) > 0 {
		if wait := times[len(times)-1].Add(s.Interval).Sub(now); wait > 0 {
			return wait, nil
		}
	}

	manifest := newManifest(now)
	manifest.ScheduleID = id
	file := File{Path: s.path(now), DataDir: s.Source.DataDir}
	if err := file.Write(ctx, func(w io.Writer) error { return s.Source.writeArchive(ctx, w, manifest) }); err != nil {
		return 0, err
	}
	klog.FromContext(ctx).Info("Wrote a scheduled backup", "file", file.Path)
	return s.Interval - s.Clock.Since(now), errors.Join(RecordSuccess(s.Source.DataDir), s.prune(times))
}

// prune deletes the oldest archives. times are those of the schedule's archives, except the one that it has just written.
func (s Schedule) prune(times []time.Time) error {
	var errs []error
	for ; s.Retention > 0 && len(times) >= s.Retention; times = times[1:] {
		errs = append(errs, os.Remove(s.path(times[0])))
	}
	return errors.Join(errs...)
}

func (s Schedule) path(created time.Time) string {
	return filepath.Join(s.Dir, created.UTC().Format(nameLayout))
}

// id returns the schedule's ID, which is derived from the current database and CA keys. A schedule deletes only archives with its
// own ID. If a server loses its database or a key, the ID changes, so the archives needed for recovery are kept.
func (s Schedule) id() (string, error) {
	database, err := s.databaseID()
	if err != nil {
		return "", err
	}
	pki := os.DirFS(filepath.Join(s.Source.DataDir, datadir.PKIDir))
	names, err := fs.Glob(pki, "authorities/*/ca.key")
	if err != nil {
		return "", err
	}
	var keys []byte
	for _, name := range append(names, "ca.key") {
		key, err := fs.ReadFile(pki, name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
		keys = append(keys, key...)
	}
	return fmt.Sprintf("%s-%x", database, sha256.Sum256(keys)), nil
}

// databaseID returns a random ID that is stored in etcd's member directory. The ID therefore changes if the database is lost.
func (s Schedule) databaseID() (string, error) {
	dir := runDir(s.Source.DataDir)
	if s.Source.Etcd != nil {
		dir = etcddatadir.ToMemberDir(filepath.Join(s.Source.DataDir, datadir.EtcdDir))
	}
	path := filepath.Join(dir, "backup-schedule-id")
	stored, err := os.ReadFile(path)
	if len(stored) > 0 || (err != nil && !errors.Is(err, fs.ErrNotExist)) {
		return string(stored), err
	}
	id := rand.Text()
	return id, errors.Join(os.MkdirAll(dir, datadir.DirMode), os.WriteFile(path, []byte(id), datadir.FileMode))
}

func (s Schedule) list(id string) ([]time.Time, error) {
	entries, err := os.ReadDir(s.Dir)
	var times []time.Time
	for _, entry := range entries {
		created, err := time.Parse(nameLayout, entry.Name())
		if err == nil && entry.Type().IsRegular() && scheduleID(s.path(created)) == id {
			times = append(times, created)
		}
	}
	return times, err
}

func scheduleID(path string) string {
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }() // read-only
	archive, err := openArchive(file)
	if err != nil {
		return ""
	}
	return archive.manifest.ScheduleID
}
