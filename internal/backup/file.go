// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const (
	tempPrefix = ".pinnace-backup-"
	// reserveBytes is the space that must stay free on the database's disk. etcd exits if it cannot allocate a WAL segment.
	reserveBytes = 80 << 20
)

// File is the destination of an archive.
type File struct {
	Path      string
	Overwrite bool
	// DataDir is the data directory being backed up. If Path is on the same file system as its etcd database, Write returns an
	// error before the archive uses up the free space that etcd needs. It is empty for an aggregated installation.
	DataDir string
}

// Write creates the file with mode 0600. The file appears only after writeContent has succeeded and its output is on disk.
func (f File) Write(ctx context.Context, writeContent func(io.Writer) error) error {
	if err := f.checkTarget(); err != nil {
		return err
	}
	dir := filepath.Dir(f.Path)
	removeAbandoned(ctx, dir)
	temp, err := os.CreateTemp(dir, tempPrefix)
	if err != nil {
		return fmt.Errorf("creating a file in %s: %w", dir, datadir.StripPath(err))
	}
	// Ignore cleanup errors. Write errors are detected earlier, by temp.Sync.
	defer func() { _, _ = os.Remove(temp.Name()), temp.Close() }()
	// Lock the file so that removeAbandoned skips it. Ignore the error: on a file system without locks, removeAbandoned cannot
	// lock the file either, and so also skips it.
	_ = datadir.Flock(ctx, temp, time.Second, nil)
	var w io.Writer = temp
	if f.DataDir != "" && sameDevice(dir, filepath.Join(f.DataDir, datadir.EtcdDir)) {
		w = reservingWriter{w: temp, dir: dir, minFreeBytes: reserveBytes}
	}
	if err := writeContent(w); err != nil {
		return err
	}
	if err := temp.Sync(); err != nil {
		return err
	}
	// Prefer a hard link, which unlike a rename cannot replace a file that was created in the meantime. Fall back to a
	// rename on file systems without links.
	if f.Overwrite || os.Link(temp.Name(), f.Path) != nil {
		if err := f.checkTarget(); err != nil {
			return err
		}
		if err := os.Rename(temp.Name(), f.Path); err != nil {
			return err
		}
	}
	return datadir.Sync(dir)
}

func (f File) checkTarget() error {
	if err := CheckDestination(f.DataDir, f.Path); err != nil {
		return err
	}
	switch info, err := os.Lstat(f.Path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is not a regular file: name a file, or - for standard output", f.Path)
	case !f.Overwrite:
		return fmt.Errorf("%s already exists: choose another name, or pass --overwrite", f.Path)
	}
	return nil
}

// CheckDestination rejects a path inside the directories that are backed up.
func CheckDestination(dataDir, path string) error {
	if dataDir == "" {
		return nil
	}
	target, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	for _, name := range dataDirs() {
		dir, err := filepath.Abs(filepath.Join(dataDir, name))
		if err != nil {
			return err
		}
		if relative, err := filepath.Rel(dir, target); err == nil && filepath.IsLocal(relative) {
			return fmt.Errorf("backups cannot be stored in %s, which a restore replaces", dir)
		}
	}
	return nil
}

// removeAbandoned tries to remove the temporary files and directories that killed backup processes left behind. It skips entries
// that are locked, and so in use. It also skips empty entries, because a running backup may not have locked them yet.
func removeAbandoned(ctx context.Context, dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), tempPrefix) || (!entry.Type().IsRegular() && !entry.IsDir()) {
			continue
		}
		path, access := filepath.Join(dir, entry.Name()), os.O_RDWR // NFS locks need write access
		if entry.IsDir() {
			access = os.O_RDONLY
			if datadir.UsedBytes(path) == 0 {
				continue
			}
		}
		file, err := os.OpenFile(path, access, 0)
		if err != nil {
			continue
		}
		if info, err := file.Stat(); err == nil && info.Size() > 0 && datadir.Flock(ctx, file, 0, nil) == nil {
			_ = os.RemoveAll(path)
		}
		_ = file.Close()
	}
}

func sameDevice(a, b string) bool {
	var statA, statB syscall.Stat_t
	return syscall.Stat(a, &statA) == nil && syscall.Stat(b, &statB) == nil && statA.Dev == statB.Dev
}

// reservingWriter fails any write that would reduce the free space in dir below minFreeBytes.
type reservingWriter struct {
	w            io.Writer
	dir          string
	minFreeBytes uint64
}

// Write implements io.Writer.
func (r reservingWriter) Write(p []byte) (int, error) {
	if err := checkFreeSpace(r.dir, r.minFreeBytes+uint64(len(p))); err != nil {
		return 0, fmt.Errorf("the backup would fill the database's disk: %w", err)
	}
	return r.w.Write(p)
}

func checkFreeSpace(dir string, need uint64) error {
	free, err := datadir.FreeBytes(dir)
	if err == nil && free < need {
		return fmt.Errorf("only %d MiB are free in %s, and %d MiB are needed", free>>20, dir, need>>20)
	}
	return err
}
