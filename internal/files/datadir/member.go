// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
)

// StagingDir is where a new member directory is built before it is renamed into place.
func StagingDir(dir string) string { return filepath.Join(dir, "restore.tmp") }

// formerDir returns the path to which ReplaceMember moves the old member directory.
func formerDir(dir string) string { return filepath.Join(dir, "member.former") }

// ReplaceMember replaces the etcd member directory in dir. If the process crashes during the call, use RecoverMember to clean up.
func ReplaceMember(dir, replacement string) error {
	if err := os.Rename(etcddatadir.ToMemberDir(dir), formerDir(dir)); err != nil {
		return err
	}
	if err := os.Rename(replacement, etcddatadir.ToMemberDir(dir)); err != nil {
		return errors.Join(err, os.Rename(formerDir(dir), etcddatadir.ToMemberDir(dir)))
	}
	return errors.Join(Sync(dir), os.RemoveAll(formerDir(dir)))
}

// RecoverMember rolls back an interrupted ReplaceMember, or completes it if the new directory is in place.
func RecoverMember(dir string) error {
	_, err := os.Stat(etcddatadir.ToMemberDir(dir))
	switch {
	case errors.Is(err, os.ErrNotExist):
		err = ignoreMissing(os.Rename(formerDir(dir), etcddatadir.ToMemberDir(dir)))
	case err == nil:
		err = os.RemoveAll(formerDir(dir))
	}
	return err
}

// RemoveLeftovers removes the temporary files of an interrupted restore or defragmentation. etcd must not be running in
// dir.
func RemoveLeftovers(dir string) error {
	snapDir := etcddatadir.ToSnapDir(dir)
	entries, err := os.ReadDir(snapDir)
	errs := []error{ignoreMissing(err)}
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), "db.tmp.") {
			errs = append(errs, ignoreMissing(os.Remove(filepath.Join(snapDir, entry.Name()))))
		}
	}
	return errors.Join(append(errs, os.RemoveAll(StagingDir(dir)))...)
}
