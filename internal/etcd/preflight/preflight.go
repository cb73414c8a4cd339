// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package preflight checks an etcd data directory before etcd opens it. On a damaged directory etcd exits, hangs, or
// starts without some of the data; these checks return an error that names the file and the remedy instead.
//
// The package depends on etcd's write-ahead log (WAL) format and on the keys of its meta bucket.
package preflight

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"github.com/coreos/go-semver/semver"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
	"go.etcd.io/etcd/api/v3/version"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/datadir"
)

const (
	// minFreeBytesFirstStart is the free space required for the first startup: two preallocated WAL segments and a database.
	minFreeBytesFirstStart = 2*64_000_000 + 16<<20
	// MinFreeBytes is the free space required for a restart: etcd exits at the first failed write.
	MinFreeBytes = 16 << 20

	// boltInitialPages is the number of pages in a new bbolt database.
	boltInitialPages = 4
)

// Checker checks one data directory, which the caller has locked.
type Checker struct {
	Logger klog.Logger
	Dir    string
	// LockTimeout bounds the wait for bbolt's own lock on the database.
	LockTimeout time.Duration
	// FreeBytes returns the free space on a directory's file system.
	FreeBytes func(dir string) (uint64, error)
}

// database is the metadata of member/snap/db.
type database struct {
	// initialized is false if the file is missing or its creation was interrupted.
	initialized bool
	// applied is the index of the last WAL entry applied to the database.
	applied uint64
	// version is the storage version, or nil before etcd 3.6.
	version *semver.Version
}

// Run returns nil if etcd can start in the directory. It removes the remains of a first startup that was interrupted
// before any write was acknowledged: etcd would wait forever for quorum there (etcd issue 16596).
func (c *Checker) Run() error {
	if err := datadir.RecoverMember(c.Dir); err != nil {
		return fmt.Errorf("data directory %s: recovering from an interrupted bump-revision: %w", c.Dir, err)
	}
	db, err := c.readDatabase()
	if err != nil {
		return err
	}
	if err := datadir.RemoveLeftovers(c.Dir); err != nil {
		return fmt.Errorf("data directory %s: removing leftover temporary files: %w", c.Dir, err)
	}
	names, err := walNames(c.Dir)
	if err != nil {
		return err
	}
	if len(names) == 0 {
		if db.applied > 0 {
			return damagedWAL(c.Dir, "its write-ahead log %s is missing, so the most recent writes are lost", etcddatadir.ToWALDir(c.Dir))
		}
		return errors.Join(c.discardUnfinished(), c.checkFreeSpace(minFreeBytesFirstStart))
	}
	log, err := readWAL(c.Dir, names, db.version == nil)
	if err != nil {
		return err
	}
	if log.legacyEntry > log.snapshot {
		return fmt.Errorf("data directory %s was written by etcd before 3.6, whose write-ahead log etcd %s cannot read: take a snapshot with the old version, and restore it with \"etcdutl snapshot restore\"",
			c.Dir, version.Version)
	}
	if log.damage != nil {
		if err := c.checkWALDamage(log, db); err != nil {
			return err
		}
	}
	switch {
	case log.unfinished() && db.applied == 0:
		return errors.Join(c.discardUnfinished(), c.checkFreeSpace(minFreeBytesFirstStart))
	case log.emptySegment != "":
		return damagedWAL(c.Dir, "write-ahead log %s is empty", log.emptySegment)
	case db.applied > log.last:
		// etcd would skip each new entry up to db.applied as already applied.
		return damagedWAL(c.Dir, "the database %s (entry %d) is newer than its write-ahead log (entry %d), as happens if the directory was "+
			"copied while the server was running", etcddatadir.ToBackendFileName(c.Dir), db.applied, log.last)
	case log.snapshot > db.applied:
		return damaged(c.Dir, "the database %s is missing or older than its log (it ends at entry %d, the log begins after %d)",
			etcddatadir.ToBackendFileName(c.Dir), db.applied, log.snapshot)
	case !db.initialized:
		if err := os.Remove(etcddatadir.ToBackendFileName(c.Dir)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("data directory %s is damaged: %s is truncated: remove it so that it is rebuilt from the write-ahead log: %w", c.Dir, etcddatadir.ToBackendFileName(c.Dir), datadir.StripPath(err))
		}
		c.Logger.Error(nil, "Database file is missing or truncated; rebuilding it from the write-ahead log", "database", etcddatadir.ToBackendFileName(c.Dir))
	}
	return c.checkFreeSpace(MinFreeBytes)
}

// damaged returns the error for damage that only a backup repairs.
func damaged(dir, format string, args ...any) error {
	return fmt.Errorf(`data directory %s is damaged: %w: restore the directory from a snapshot or backup with "pinnace restore"`, dir, fmt.Errorf(format, args...))
}

// damagedWAL returns the error for damage that leaves the database file usable.
func damagedWAL(dir, format string, args ...any) error {
	return fmt.Errorf("%w, or recover from the database file, which can lack the last writes: pinnace restore --from-db --overwrite --data-dir=%q %q",
		damaged(dir, format, args...), filepath.Dir(dir), etcddatadir.ToBackendFileName(dir))
}

func (c *Checker) checkFreeSpace(need uint64) error {
	free, err := c.FreeBytes(c.Dir)
	if err != nil {
		return fmt.Errorf("data directory %s: checking free disk space: %w", c.Dir, err)
	}
	if free < need {
		return fmt.Errorf("data directory %s: only %d MiB are free on its file system, etcd needs %d MiB", c.Dir, free>>20, need>>20)
	}
	return nil
}

// discardUnfinished removes the member directory of an etcd that never acknowledged a write.
func (c *Checker) discardUnfinished() error {
	if _, err := os.Stat(etcddatadir.ToMemberDir(c.Dir)); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	c.Logger.Error(nil, "Previous initialization was interrupted before any data was stored; reinitializing", "removed", etcddatadir.ToMemberDir(c.Dir))
	if err := os.RemoveAll(etcddatadir.ToMemberDir(c.Dir)); err != nil {
		return fmt.Errorf("data directory %s is only partly initialized: remove %s: %w", c.Dir, etcddatadir.ToMemberDir(c.Dir), datadir.StripPath(err))
	}
	return nil
}

// readDatabase reads the database's metadata and detects whether another process has it open.
func (c *Checker) readDatabase() (database, error) {
	path := etcddatadir.ToBackendFileName(c.Dir)
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return database{}, nil
	case err != nil:
		return database{}, fmt.Errorf("data directory %s cannot be read: %s: %w", c.Dir, path, datadir.StripPath(err))
	case info.IsDir():
		return database{}, fmt.Errorf("data directory %s is damaged: %s is a directory", c.Dir, path)
	case info.Size() < int64(boltInitialPages*os.Getpagesize()):
		return database{}, nil // creation was interrupted; Run removes the file
	}
	bolt, err := bbolt.Open(path, datadir.FileMode, &bbolt.Options{ReadOnly: true, Timeout: c.LockTimeout})
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return database{}, datadir.InUse(c.Dir, path)
	case errors.As(err, new(*fs.PathError)):
		return database{}, fmt.Errorf("data directory %s cannot be read: %s: %w", c.Dir, path, datadir.StripPath(err))
	case err != nil:
		return database{}, damaged(c.Dir, "%s: %w", path, datadir.StripPath(err))
	}
	defer func() { _ = bolt.Close() }() // read-only
	db, err := readMeta(bolt, info.Size())
	if err != nil {
		return database{}, damaged(c.Dir, "%s: %w", path, err)
	}
	current := semver.New(version.Version)
	if v := db.version; v != nil && (v.Major > current.Major || v.Major == current.Major && v.Minor > current.Minor) {
		return database{}, fmt.Errorf("data directory %s was written by etcd %d.%d, this is etcd %s: use a newer Pinnace, or downgrade the data with that version's \"etcdutl migrate\"",
			c.Dir, v.Major, v.Minor, version.Version)
	}
	if err := checkPages(bolt); err != nil {
		return database{}, damaged(c.Dir, "%s: %w", path, err)
	}
	return db, nil
}

// readMeta reads etcd's meta bucket. If bbolt panics on a corrupt file, readMeta returns an error.
func readMeta(bolt *bbolt.DB, size int64) (db database, err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if recovered := recover(); recovered != nil {
			err = fmt.Errorf("%v", recovered)
		}
	}()
	db.initialized = true
	err = bolt.View(func(tx *bbolt.Tx) error {
		if tx.Size() > size { // reading a missing page would raise SIGBUS
			return fmt.Errorf("the file is truncated: %d bytes of %d", size, tx.Size())
		}
		meta := tx.Bucket(schema.Meta.Name())
		if meta == nil {
			return nil
		}
		if index := meta.Get(schema.MetaConsistentIndexKeyName); len(index) == 8 {
			db.applied = binary.BigEndian.Uint64(index)
		}
		if written := meta.Get(schema.MetaStorageVersionName); len(written) > 0 {
			db.version, err = semver.NewVersion(string(written))
		}
		return err
	})
	return db, err
}

// checkWALDamage accepts only a torn final write, which was never acknowledged and which etcd truncates. If later
// entries were committed, the damage happened afterwards and truncation would lose them.
func (c *Checker) checkWALDamage(log *walState, db database) error {
	damage := log.damage
	if !damage.torn {
		return damagedWAL(c.Dir, "write-ahead log %s, record at offset %d: %w", damage.file, damage.offset, damage.err)
	}
	if committed := max(db.applied, damage.committed); committed > log.last {
		return damagedWAL(c.Dir, "write-ahead log %s ends at offset %d with entry %d, but entries up to %d were acknowledged: %w",
			damage.file, damage.offset, log.last, committed, checksumError(damage.err))
	}
	backup := damage.file + brokenSuffix
	if err := copyFile(backup, damage.file); err != nil {
		return fmt.Errorf("data directory %s: write-ahead log %s ends in a torn record and cannot be backed up before truncation: %w",
			c.Dir, damage.file, datadir.StripPath(err))
	}
	c.Logger.Error(damage.err, "The write-ahead log ends in a torn record, typically after a power loss; truncating it. "+
		"No acknowledged write is known to be lost", "log", damage.file, "offset", damage.offset, "lastEntry", log.last, "copy", backup)
	return nil
}

// brokenSuffix is the suffix that etcd uses for the backup of a repaired segment.
const brokenSuffix = ".broken"
