// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// RestoredKey exists from a restore until a server has compared the database with its CA keys. It holds a Restored, and has the
// same prefix as HoldKey.
const RestoredKey = "rollback.pinnace.dev/restored"

// Restored says what a restore has put in place.
type Restored string

// The values of Restored.
const (
	NotRestored      Restored = ""
	RestoredDatabase Restored = "database"
	RestoredWithKeys Restored = "database-and-keys"
)

// LastRestore returns the restore that ForgetRestore has not been applied to, even if DetectRestore has yet to see it.
func (h Hold) LastRestore(ctx context.Context, now time.Time) (Restored, error) {
	// DetectRestore replaces the first of these keys when it writes the second.
	startup, err := h.KV.Get(ctx, h.Prefix+startupKey)
	if err != nil {
		return NotRestored, fmt.Errorf("reading etcd: %w", err)
	}
	restored, err := h.KV.Get(ctx, h.Prefix+RestoredKey)
	switch {
	case err != nil:
		return NotRestored, fmt.Errorf("reading etcd: %w", err)
	case len(restored.Kvs) > 0:
		return Restored(restored.Kvs[0].Value), nil
	case h.Prefix != "" && wasBumped(startup.Kvs, startup.Header.Revision, now): // embedded etcd has no startupKey
		return RestoredDatabase, nil
	}
	return NotRestored, nil
}

// ForgetRestore returns the operation that deletes RestoredKey.
func (h Hold) ForgetRestore() clientv3.Op { return clientv3.OpDelete(h.Prefix + RestoredKey) }

// noteRestore returns the operation that writes RestoredKey, unless "pinnace restore" has done that since the bump.
func (h Hold) noteRestore() clientv3.Op {
	key := h.Prefix + RestoredKey
	absent := clientv3.Compare(clientv3.ModRevision(key), "=", 0)
	return clientv3.OpTxn([]clientv3.Cmp{absent}, []clientv3.Op{clientv3.OpPut(key, string(RestoredDatabase))}, nil)
}
