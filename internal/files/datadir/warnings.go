// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"k8s.io/klog/v2"
)

// WALBytes is the usual size of etcd's write-ahead log: two segments, and a preallocated third.
const WALBytes = 3 * 64_000_000

// WarnIfCAsUnused logs a warning if the data directory has CAs that the server has not loaded. This happens, for example, if a
// backup is restored without the signers configuration file.
func WarnIfCAsUnused(logger klog.Logger, dataDir string, isLoaded func(authority string) bool) {
	if unused := slices.DeleteFunc(Authorities(dataDir), isLoaded); len(unused) > 0 {
		logger.Error(nil, "WARNING: The data directory has CAs that are not in use; they sign no certificates and no CRLs. "+
			"Add them to --signers-config, or remove their directories", "authorities", unused, "dir", filepath.Join(dataDir, PKIDir, AuthoritiesDir))
	}
}

// WarnIfDiskTooSmall logs a warning if the disk would fill before the database reaches its quota. A full disk makes
// etcd exit, whereas reaching the quota only rejects writes and is preceded by an alert.
func WarnIfDiskTooSmall(logger klog.Logger, dataDir string, quota int64, freeBytes func(dir string) (uint64, error)) {
	dir := filepath.Join(dataDir, EtcdDir) // this directory may be on a separate volume
	free, err := freeBytes(dir)
	if err != nil {
		if free, err = freeBytes(dataDir); err != nil {
			return // etcd's startup checks report the error
		}
	}
	if available, needed := int64(free)+UsedBytes(dir), quota+WALBytes; available < needed {
		logger.Error(nil, "WARNING: The disk is too small for the etcd quota, and the server exits if it fills up. Lower --etcd-quota-bytes or use a larger disk",
			"dir", dir, "availableMiB", available>>20, "neededMiB", needed>>20, "quotaBytes", quota)
	}
}

// UsedBytes returns the total size of the readable files below dir.
func UsedBytes(dir string) (total int64) {
	_ = fs.WalkDir(os.DirFS(dir), ".", func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			if info, err := entry.Info(); err == nil {
				total += info.Size()
			}
		}
		return nil
	})
	return total
}
