// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package preflight checks an etcd data directory before etcd opens it. If the directory is damaged, etcd exits, hangs, or starts
// without some of the data. These checks instead return an error that names the damaged file and says how to recover.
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

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const (
	// minFreeBytesFirstStart is the free space required for the first startup: two preallocated WAL segments and a database.
	minFreeBytesFirstStart = 2*64_000_000 + 16<<20
	// MinFreeBytes is the free space required for a restart: etcd exits at the first failed write.
	MinFreeBytes = 16 << 20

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

type database struct {
	// initialized is false if the file is missing or its creation was interrupted.
	initialized bool
	// appliedIndex is the index of the last WAL entry applied to the database.
	appliedIndex uint64
	// version is the storage version, or nil before etcd 3.6.
	version *semver.Version
}

// Run returns nil if etcd can start in the directory. If etcd's first startup was interrupted before it acknowledged any write,
// Run removes the leftover files. With those files, etcd would wait forever for quorum (etcd issue 16596).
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
		if db.appliedIndex > 0 {
			return damagedWALError(c.Dir, "its write-ahead log %s is missing, so the most recent writes are lost", etcddatadir.ToWALDir(c.Dir))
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
	case log.firstStartInterrupted() && db.appliedIndex == 0:
		return errors.Join(c.discardUnfinished(), c.checkFreeSpace(minFreeBytesFirstStart))
	case log.emptySegment != "":
		return damagedWALError(c.Dir, "write-ahead log %s is empty", log.emptySegment)
	case db.appliedIndex > log.lastIndex:
		// Refuse to start, because etcd would treat new WAL entries up to db.appliedIndex as already applied, and skip them.
		return damagedWALError(c.Dir, "the database %s (entry %d) is newer than its write-ahead log (entry %d), as happens if the directory was "+
			"copied while the server was running", etcddatadir.ToBackendFileName(c.Dir), db.appliedIndex, log.lastIndex)
	case log.snapshot > db.appliedIndex:
		return damagedDirError(c.Dir, "the database %s is missing or older than its log (it ends at entry %d, the log begins after %d)",
			etcddatadir.ToBackendFileName(c.Dir), db.appliedIndex, log.snapshot)
	case !db.initialized:
		if err := os.Remove(etcddatadir.ToBackendFileName(c.Dir)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("data directory %s is damaged: %s is truncated: remove it so that it is rebuilt from the write-ahead log: %w", c.Dir, etcddatadir.ToBackendFileName(c.Dir), datadir.StripPath(err))
		}
		c.Logger.Error(nil, "Database file is missing or truncated; rebuilding it from the write-ahead log", "database", etcddatadir.ToBackendFileName(c.Dir))
	}
	return c.checkFreeSpace(MinFreeBytes)
}

// damagedDirError returns the error for damage that can be repaired only by restoring a backup.
func damagedDirError(dir, format string, args ...any) error {
	return fmt.Errorf(`data directory %s is damaged: %w: restore the directory from a snapshot or backup with "pinnace restore"`, dir, fmt.Errorf(format, args...))
}

// damagedWALError returns the error for a damaged WAL when the database file is still usable.
func damagedWALError(dir, format string, args ...any) error {
	return fmt.Errorf("%w, or recover from the database file, which can lack the last writes: pinnace restore --from-db --overwrite --data-dir=%q %q",
		damagedDirError(dir, format, args...), filepath.Dir(dir), etcddatadir.ToBackendFileName(dir))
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
		return database{}, damagedDirError(c.Dir, "%s: %w", path, datadir.StripPath(err))
	}
	defer func() { _ = bolt.Close() }() // read-only
	db, err := readMeta(bolt, info.Size())
	if err != nil {
		return database{}, damagedDirError(c.Dir, "%s: %w", path, err)
	}
	current := semver.New(version.Version)
	if v := db.version; v != nil && (v.Major > current.Major || (v.Major == current.Major && v.Minor > current.Minor)) {
		return database{}, fmt.Errorf("data directory %s was written by etcd %d.%d, this is etcd %s: use a newer Pinnace, or downgrade the data with that version's \"etcdutl migrate\"",
			c.Dir, v.Major, v.Minor, version.Version)
	}
	if err := checkPages(bolt); err != nil {
		return database{}, damagedDirError(c.Dir, "%s: %w", path, err)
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
			db.appliedIndex = binary.BigEndian.Uint64(index)
		}
		if written := meta.Get(schema.MetaStorageVersionName); len(written) > 0 {
			db.version, err = semver.NewVersion(string(written))
		}
		return err
	})
	return db, err
}

// checkWALDamage returns an error unless the damage is a torn (partly written) final record. Such a write was never acknowledged,
// so etcd can safely truncate it. A torn record is still an error if later entries were committed, because truncation would lose
// those entries.
func (c *Checker) checkWALDamage(log *walState, db database) error {
	damage := log.damage
	if !damage.torn {
		return damagedWALError(c.Dir, "write-ahead log %s, record at offset %d: %w", damage.file, damage.offset, damage.err)
	}
	if commitIndex := max(db.appliedIndex, damage.commitIndex); commitIndex > log.lastIndex {
		return damagedWALError(c.Dir, "write-ahead log %s ends at offset %d with entry %d, but entries up to %d were acknowledged: %w",
			damage.file, damage.offset, log.lastIndex, commitIndex, checksumError(damage.err))
	}
	backup := damage.file + brokenSuffix
	if err := copyFile(backup, damage.file); err != nil {
		return fmt.Errorf("data directory %s: write-ahead log %s ends in a torn record and cannot be backed up before truncation: %w",
			c.Dir, damage.file, datadir.StripPath(err))
	}
	c.Logger.Error(damage.err, "The write-ahead log ends in a torn record, typically after a power loss; truncating it. "+
		"No acknowledged write is known to be lost", "log", damage.file, "offset", damage.offset, "lastEntry", log.lastIndex, "copy", backup)
	return nil
}

// brokenSuffix is the suffix that etcd uses for the backup of a repaired segment.
const brokenSuffix = ".broken"
