// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/dbfile"
	"github.com/pinnace-io/pinnace/internal/etcd/preflight"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// Restorer restores a data directory. It changes no existing data until the new data is complete and etcd has opened it.
type Restorer struct {
	DataDir string
	// Overwrite allows replacing existing data, which is moved aside and never deleted.
	Overwrite bool
	// OnRestart only prepares the restore, which the server applies at its next startup. The server does not have to be stopped.
	OnRestart bool
	// Final says that the backup is the last state of its server, so that no revocation is lost.
	Final    bool
	Progress Progress
}

// Result describes a restore.
type Result struct {
	Contents
	// Revision is the new, increased etcd revision of the restored database. It is 0 if no database was restored.
	Revision int64
	// Replaced is the directory that holds the previous data, if any was moved aside.
	Replaced string
	CarriedOver
}

// FromArchive restores the database and the pki directory, or whichever of them the archive contains.
func (r Restorer) FromArchive(ctx context.Context, archive io.Reader) (Result, error) {
	return r.restore(ctx, func() (Contents, error) {
		r.Progress.printf("Verifying the archive")
		a, err := openArchive(archive)
		if err != nil {
			return Contents{}, err
		}
		return a.readDataDir(ctx, r.Progress, r.stageFile)
	})
}

// FromDatabase restores only the database, from an etcd snapshot or a member/snap/db file. It does not read the write-ahead log.
func (r Restorer) FromDatabase(ctx context.Context, file *os.File) (Result, error) {
	info, err := file.Stat()
	if err != nil {
		return Result{}, err
	}
	if !info.Mode().IsRegular() {
		return Result{}, fmt.Errorf("%s is not a regular file", file.Name())
	}
	if _, err := gzip.NewReader(io.NewSectionReader(file, 0, info.Size())); err == nil {
		return Result{}, fmt.Errorf("%s is compressed: omit --from-db for a backup archive, or decompress the snapshot", file.Name())
	}
	if head, _ := io.ReadAll(io.NewSectionReader(file, 0, tarHeadBytes)); isTar(head) {
		return Result{}, fmt.Errorf("%s is a tar file: omit --from-db for a backup archive", file.Name())
	}
	return r.restore(ctx, func() (Contents, error) {
		// bbolt locks a database that is open for writing. Reject such a file, because a copy of it would be inconsistent.
		if err := datadir.Flock(ctx, file, 0, nil); errors.Is(err, datadir.ErrLocked) {
			return Contents{}, fmt.Errorf("%s is in use: stop its server first", file.Name())
		}
		// Release the lock afterwards, because keepTrust may open the same file.
		defer func() { _ = syscall.Flock(int(file.Fd()), syscall.LOCK_UN) }()
		r.Progress.printf("Copying the database")
		content := r.Progress.reader(ctx, file, info.Size())
		// An etcd snapshot is a database, whose size is a multiple of 512 bytes, followed by its SHA-256. Append the
		// checksum if the file is a plain database.
		if info.Size()%512 != sha256.Size {
			sum := sha256.New()
			if _, err := io.Copy(sum, io.NewSectionReader(file, 0, info.Size())); err != nil {
				return Contents{}, err
			}
			content = io.MultiReader(content, bytes.NewReader(sum.Sum(nil)))
		}
		return Contents{DatabaseBytes: info.Size()}, r.stageFile(snapshotName, info.Size(), content)
	})
}

// restore calls fillStagingDir to write the new data, and then commits that data.
func (r Restorer) restore(ctx context.Context, fillStagingDir func() (Contents, error)) (result Result, err error) {
	hasData := slices.ContainsFunc(dataDirs(), func(name string) bool { return datadir.Exists(filepath.Join(r.DataDir, name)) })
	if r.OnRestart && !hasData {
		return Result{}, fmt.Errorf("no server has used %s: check --data-dir, or omit --on-restart", r.DataDir)
	}
	if !r.OnRestart {
		lock, lockErr := etcd.LockDir(ctx, r.DataDir)
		if errors.As(lockErr, new(*etcd.InUseError)) {
			return Result{}, fmt.Errorf("%w; or pass --on-restart to restore at the server's next startup", lockErr)
		}
		if lockErr != nil {
			return Result{}, lockErr
		}
		defer func() { err = errors.Join(err, lock.Release()) }()
		if _, err := finishSwap(r.DataDir); err != nil {
			return Result{}, err
		}
	}
	lock, err := lockStaging(ctx, r.DataDir)
	if err != nil {
		return Result{}, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.staged(".")), lock.Release()) }()
	if err := r.checkTarget(); err != nil {
		return Result{}, err
	}
	if result.Contents, err = fillStagingDir(); err != nil {
		return Result{}, err
	}
	if err := checkSwappable(r.DataDir, result.Contents); err != nil {
		return Result{}, err
	}
	if datadir.Exists(r.staged(snapshotName)) {
		if result.Revision, err = r.buildDatabase(ctx, result.CreatedAt); err != nil {
			return Result{}, err
		}
	}
	if !r.OnRestart {
		result.CarriedOver, result.Replaced, err = commit(ctx, r.DataDir, stagingDir)
		return result, err
	}
	if !r.Final && isOtherServer(ctx, r.DataDir, r.staged(".")) {
		result.Warnings = []string{
			"the backup is from another server, so what that server revoked or retired after the backup may be trusted again",
			"logins will be on hold: " + rollback.LoginsNotice,
		}
	}
	if err := errors.Join(syncTree(r.staged(".")), context.Cause(ctx)); err != nil {
		return Result{}, err
	}
	return result, rename(r.staged("."), filepath.Join(r.DataDir, pendingDir))
}

func (r Restorer) checkTarget() error {
	if datadir.Exists(filepath.Join(r.DataDir, pendingDir)) {
		return fmt.Errorf("a restore is already pending in %s: start the server to apply it, or run \"pinnace restore --cancel\"", r.DataDir)
	}
	for _, name := range dataDirs() {
		if entries, _ := os.ReadDir(filepath.Join(r.DataDir, name)); len(entries) > 0 && !r.Overwrite {
			return fmt.Errorf("%s already contains data: pass --overwrite to move it aside, or choose another --data-dir", r.DataDir)
		}
	}
	return nil
}

func (r Restorer) staged(name string) string { return filepath.Join(r.DataDir, stagingDir, name) }

// stageFile writes one archive entry to the staging directory.
func (r Restorer) stageFile(name string, size int64, content io.Reader) error {
	if name == snapshotName {
		// Require space for two copies of the snapshot. Each step of buildDatabase makes a copy and then removes its input.
		if err := checkFreeSpace(r.DataDir, 2*uint64(size)+datadir.WALBytes+preflight.MinFreeBytes); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(filepath.Dir(r.staged(name)), datadir.DirMode); err != nil {
		return err
	}
	file, err := os.OpenFile(r.staged(name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, datadir.FileMode)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	return errors.Join(err, file.Close())
}

// buildDatabase turns the staged snapshot into an etcd data directory. It increases the etcd revision and returns the new value.
func (r Restorer) buildDatabase(ctx context.Context, backedUp time.Time) (int64, error) {
	snapshot, dir := r.staged(snapshotName), r.staged(datadir.EtcdDir)
	r.Progress.printf("Restoring the database")
	if err := preflight.CheckSnapshot(snapshot); err != nil {
		return 0, fmt.Errorf("the database is damaged, or not an etcd database: %w", err)
	}
	if err := etcd.Restore(ctx, dir, snapshot); err != nil {
		return 0, err
	}
	if err := os.Remove(snapshot); err != nil {
		return 0, err
	}
	r.Progress.printf("Bumping the revision")
	revision, err := dbfile.LastRevision(dir)
	if err != nil {
		return 0, err
	}
	return renumberBackup(ctx, dir, stagedBackup{CreatedAt: backedUp, Revision: revision, Final: r.Final})
}

func syncTree(dir string) error {
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return datadir.Sync(path)
	})
}
