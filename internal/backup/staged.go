// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"encoding/json"
	"time"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/dbfile"
)

// stagedKey holds a stagedBackup, because the restore can be applied later, by another process.
const stagedKey = "rollback.pinnace.dev/staged-backup"

// stagedBackup describes the backup from which a database was built.
type stagedBackup struct {
	// CreatedAt and Revision are zero if they are unknown.
	CreatedAt time.Time `json:"createdAt,omitzero"`
	Revision  int64     `json:"revision,omitempty"`
	// Final is Restorer.Final.
	Final bool `json:"final,omitempty"`
}

func parseStaged(value []byte) (staged stagedBackup) {
	if json.Unmarshal(value, &staged) != nil {
		return stagedBackup{CreatedAt: parseTime(value)} // as v0.10.0 and earlier store it
	}
	return staged
}

// renumberBackup bumps the revision of a database that was just restored, and stores the description of its backup.
func renumberBackup(ctx context.Context, dir string, staged stagedBackup) (int64, error) {
	revision, err := etcd.Renumber(ctx, dir)
	if err != nil {
		return 0, err
	}
	return revision, describeBackup(dir, staged)
}

func describeBackup(dir string, staged stagedBackup) error {
	grants, err := readGrants(dir, readCustomPrefixes(dir))
	if err != nil {
		return err
	}
	value, err := json.Marshal(staged)
	if err != nil {
		return err
	}
	writer, err := dbfile.NewWriter(dir)
	if err != nil {
		return err
	}
	writer.Put(stagedKey, value, grants[stagedKey])
	return writer.Close()
}

func readStaged(dir string) (stagedBackup, error) {
	grants, err := readGrants(dir, customPrefixes{})
	return parseStaged(grants[stagedKey].GetValue()), err
}
