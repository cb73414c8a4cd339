// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// Renumber bumps the revision of a data directory that was restored from a backup, which forces clients to relist. It
// also removes the enrollment and bootstrap tokens, and puts self-renewal and logins on hold. No server may be using
// the directory. See [etcd.Renumber].
func Renumber(ctx context.Context, dataDir string) (revision int64, err error) {
	dir := filepath.Join(dataDir, datadir.EtcdDir)
	if _, err := os.Stat(dir); err != nil {
		return 0, fmt.Errorf("there is no database in %s: restore the backup first (for an external etcd, use etcdutl snapshot restore --bump-revision)",
			dataDir)
	}
	lock, err := etcd.LockDir(ctx, dataDir)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	if err := backup.ApplyPending(ctx, dataDir); err != nil {
		return 0, err
	}
	return backup.MarkRolledBack(ctx, dataDir)
}
