// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"bytes"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestCheckSnapshotDetectsEachDamagedPage(t *testing.T) {
	const (
		pageSize   = 4096
		pageHeader = 16
	)
	path := filepath.Join(t.TempDir(), "db")
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{PageSize: pageSize, NoFreelistSync: true})
	require.NoError(t, err)
	filled := db.Update(func(tx *bbolt.Tx) error {
		meta, metaErr := tx.CreateBucket(schema.Meta.Name())
		keys, err := tx.CreateBucket(schema.Key.Name())
		value := protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), make([]byte, 200))
		for revision := range uint64(100) {
			err = errors.Join(err, keys.Put(binary.BigEndian.AppendUint64(nil, revision+1), value))
		}
		return errors.Join(err, metaErr, meta.Put(schema.MetaConsistentIndexKeyName, binary.BigEndian.AppendUint64(nil, 100)))
	})
	var used []int
	listed := db.View(func(tx *bbolt.Tx) error {
		for id := 0; ; id++ {
			page, err := tx.Page(id)
			if page == nil {
				return err
			}
			if page.Type == "leaf" || page.Type == "branch" {
				used = append(used, id)
			}
		}
	})
	intact, err := os.ReadFile(path)
	if err := errors.Join(filled, listed, err, db.Close(), CheckSnapshot(path)); err != nil || len(used) < 10 {
		t.Fatalf("the intact database uses %d pages with error %v, want at least 10 pages and no error", len(used), err)
	}
	for _, id := range used {
		for name, damage := range map[string][]byte{
			"zeroed":                  make([]byte, pageSize),
			"zeroed after its header": make([]byte, pageSize-pageHeader),
			"with invalid offsets":    bytes.Repeat([]byte{0x21}, pageSize-pageHeader),
		} {
			content := bytes.Clone(intact)
			copy(content[(id+1)*pageSize-len(damage):], damage)
			require.NoError(t, os.WriteFile(path, content, 0o600))
			if CheckSnapshot(path) == nil {
				t.Errorf("CheckSnapshot accepted damaged page %d (%s)", id, name)
			}
		}
	}
}
