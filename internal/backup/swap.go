// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// A restore replaces two directories, so it cannot be a single rename. Instead, the directory with the new data is renamed at
// each stage to record the progress. After a crash, the server therefore sees either all of the old data or all of the new data.
const (
	// stagingDir holds incomplete data, which is discarded after a crash.
	stagingDir = "restore.tmp"
	// pendingDir holds complete and verified data. The old data is untouched, and may still be in use.
	pendingDir = "restore.pending"
	// swappingDir holds data that is partly moved into place. The next process that locks the data directory finishes the swap.
	swappingDir = "restore.swapping"
	// replacedPrefix starts the name of the directory that holds the old data. A timestamp follows the prefix.
	replacedPrefix = "replaced-"
)

func dataDirs() []string { return []string{datadir.EtcdDir, datadir.PKIDir} }

// ApplyPending completes a restore that was interrupted, or that was staged for the next startup. Call it after locking dataDir
// and before opening any file in it.
func ApplyPending(ctx context.Context, dataDir string) (err error) {
	if staging := filepath.Join(dataDir, stagingDir); datadir.Exists(staging) {
		// If another process holds the lock, a restore is still writing to the staging directory.
		if lock, err := datadir.Acquire(ctx, runDir(dataDir), 0); err == nil {
			if err := errors.Join(os.RemoveAll(staging), lock.Release()); err != nil {
				return fmt.Errorf("removing an incomplete restore: %w", err)
			}
		}
	}
	logger := klog.FromContext(ctx)
	if datadir.Exists(filepath.Join(dataDir, swappingDir)) {
		replaced, err := finishSwap(dataDir)
		if err != nil {
			return err
		}
		logger.Error(nil, "Completed an interrupted restore", "dataDir", dataDir, "previousData", replaced)
	}
	if !datadir.Exists(filepath.Join(dataDir, pendingDir)) {
		return nil
	}
	lock, err := lockStaging(ctx, dataDir) // prevents a concurrent CancelPending
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	if !datadir.Exists(filepath.Join(dataDir, pendingDir)) {
		return nil
	}
	kept, replaced, err := commit(ctx, dataDir, pendingDir)
	if err != nil {
		return fmt.Errorf(`applying the pending restore, which "pinnace restore --cancel" discards: %w`, err)
	}
	logger.Error(nil, "Applied a pending restore", "dataDir", dataDir, "previousData", replaced, "kept", strings.Join(kept.Notes, " "))
	for _, warning := range kept.Warnings {
		logger.Error(errors.New(warning), "WARNING: The restore could not keep everything")
	}
	return nil
}

// CancelPending discards the restore that is staged for the next startup.
func CancelPending(ctx context.Context, dataDir string) error {
	if !datadir.Exists(filepath.Join(dataDir, pendingDir)) {
		return fmt.Errorf("no restore is pending in %s", dataDir)
	}
	lock, err := lockStaging(ctx, dataDir)
	if err != nil {
		return err
	}
	// Rename pendingDir before removing it. Otherwise a crash could leave partial data that the next startup would apply.
	staging := filepath.Join(dataDir, stagingDir)
	if err := rename(filepath.Join(dataDir, pendingDir), staging); err != nil {
		return errors.Join(err, lock.Release())
	}
	return errors.Join(os.RemoveAll(staging), lock.Release())
}

// lockStaging takes a lock that blocks other restores but not the server, and removes any leftover stagingDir.
func lockStaging(ctx context.Context, dataDir string) (*datadir.Lock, error) {
	logger := klog.FromContext(ctx)
	if err := datadir.PrepareShared(logger, dataDir); err != nil {
		return nil, err
	}
	if err := datadir.Prepare(logger, runDir(dataDir)); err != nil {
		return nil, err
	}
	lock, err := datadir.Acquire(ctx, runDir(dataDir), etcd.DefaultLockTimeout)
	if err != nil {
		return nil, err
	}
	if err := os.RemoveAll(filepath.Join(dataDir, stagingDir)); err != nil {
		return nil, errors.Join(err, lock.Release())
	}
	return lock, nil
}

// checkSwappable fails if a directory that must be replaced is on another mount, where the swap would fail halfway.
func checkSwappable(dataDir string, contents Contents) error {
	replaced := map[string]bool{datadir.EtcdDir: contents.DatabaseBytes > 0, datadir.PKIDir: contents.PKIFiles > 0}
	for _, name := range dataDirs() {
		if !replaced[name] {
			continue
		}
		// Detect bind mounts, which device numbers do not reveal, by renaming a nonexistent file. Across mounts, Linux returns
		// EXDEV before it looks for the file.
		dir, absent := filepath.Join(dataDir, name), ".mount-probe"
		err := os.Rename(filepath.Join(dir, absent), filepath.Join(dataDir, absent))
		if errors.Is(err, syscall.EXDEV) || (datadir.Exists(dir) && !sameDevice(dir, dataDir)) {
			return fmt.Errorf("%s is on a separate mount and cannot be replaced atomically: restore into a new --data-dir, and move the files from there", dir)
		}
	}
	return nil
}

// commit moves the restored data from the named subdirectory of dataDir into place. Revocations are copied from the old data only
// at this late stage, because the server can create new ones until it stops.
func commit(ctx context.Context, dataDir, name string) (kept CarriedOver, replaced string, err error) {
	restored := filepath.Join(dataDir, name)
	if kept, err = keepTrust(ctx, dataDir, restored); err != nil {
		return CarriedOver{}, "", err
	}
	if err := syncTree(restored); err != nil {
		return CarriedOver{}, "", err
	}
	if err := rename(restored, filepath.Join(dataDir, swappingDir)); err != nil {
		return CarriedOver{}, "", fmt.Errorf("completing a restore: %w", err)
	}
	replaced, err = finishSwap(dataDir)
	return kept, replaced, err
}

// finishSwap completes any swap of old and restored data that has begun. It returns the old data's directory, or "" if none.
func finishSwap(dataDir string) (replaced string, err error) {
	base := filepath.Join(dataDir, replacedPrefix+time.Now().UTC().Format(timeLayout))
	replaced = base
	for n := 2; isDir(replaced); n++ {
		replaced = fmt.Sprintf("%s-%d", base, n)
	}
	for datadir.Exists(filepath.Join(dataDir, swappingDir)) {
		if err := swapStep(dataDir, replaced); err != nil {
			return "", fmt.Errorf("completing a restore: %w", err)
		}
	}
	if !isDir(replaced) {
		return "", nil
	}
	return replaced, nil
}

// swapStep performs the next atomic step of the swap. It depends only on what is on disk, so the swap can resume after a crash.
func swapStep(dataDir, replaced string) error {
	swapping := filepath.Join(dataDir, swappingDir)
	old := filepath.Join(swapping, "replaced")
	for _, name := range dataDirs() {
		restored, current := filepath.Join(swapping, name), filepath.Join(dataDir, name)
		switch {
		case !datadir.Exists(restored):
			continue
		case !datadir.Exists(current):
			return rename(restored, current)
		case !datadir.Exists(old):
			return errors.Join(os.Mkdir(old, datadir.DirMode), datadir.Sync(swapping))
		default:
			return rename(current, filepath.Join(old, name))
		}
	}
	if datadir.Exists(old) {
		return rename(old, replaced)
	}
	return os.Remove(swapping)
}

func rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return errors.Join(datadir.Sync(filepath.Dir(to)), datadir.Sync(filepath.Dir(from)))
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
