// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// LoginsKey holds the Logins of a standalone server, and has the same prefix as HoldKey. It is a key of its own, because a hold on
// self-renewal also begins when no revocation is lost.
const LoginsKey = "rollback.pinnace.dev/logins"

// LoginsNotice tells an administrator what a 401 cannot.
const LoginsNotice = "client certificates from before the restore get 401 until the hold ends, and earlier copies of " +
	"admin.kubeconfig never work again: use the one that the server writes to its data directory at startup"

// Logins describes the last restore that may have lost revocations. The zero value means that there was none.
type Logins struct {
	// ID is random. Only an admin certificate that has it logs in.
	ID         string    `json:"id"`
	RestoredAt time.Time `json:"restoredAt"`
	// Held is true until an administrator resumes the other certificates from before the restore.
	Held bool `json:"held,omitempty"`
	// ServingSince is when a server first served the restored data. Another one may have served until then.
	ServingSince time.Time `json:"servingSince,omitzero"`
}

// HoldLogins returns the state after a restore that may have lost revocations.
func HoldLogins(now time.Time) Logins {
	return Logins{ID: rand.Text(), RestoredAt: now.UTC(), Held: true}
}

// ParseLogins decodes the value of LoginsKey, which is nil if there is none. A damaged value causes a hold.
func ParseLogins(value []byte) (l Logins) {
	if value != nil && (json.Unmarshal(value, &l) != nil || l.ID == "") {
		return Logins{ID: "unreadable", Held: true}
	}
	return l
}

// Value reverses ParseLogins.
func (l Logins) Value() []byte {
	if l.ID == "" {
		return nil
	}
	value, _ := json.Marshal(l) // fails only for a year after 9999
	return value
}

type storedLogins struct {
	Logins
	// revision is that of the key, and readAt that of etcd.
	revision, readAt int64
}

func (h Hold) readLogins(ctx context.Context) (storedLogins, error) {
	response, err := h.KV.Get(ctx, h.Prefix+LoginsKey)
	if err != nil {
		return storedLogins{}, fmt.Errorf("reading the hold on logins: %w", err)
	}
	stored := storedLogins{readAt: response.Header.Revision}
	for _, kv := range response.Kvs {
		stored.Logins, stored.revision = ParseLogins(kv.Value), kv.ModRevision
	}
	return stored, nil
}

// writeLogins reports false if the key has changed since it was read.
func (h Hold) writeLogins(ctx context.Context, next storedLogins) (bool, error) {
	key := h.Prefix + LoginsKey
	unchanged := clientv3.Compare(clientv3.ModRevision(key), "=", next.revision)
	response, err := h.KV.Txn(ctx).If(unchanged).Then(clientv3.OpPut(key, string(next.Value()))).Commit()
	if err != nil {
		return false, fmt.Errorf("writing the hold on logins: %w", err)
	}
	return response.Succeeded, nil
}

// resumeLogins reports whether they were on hold.
func (h Hold) resumeLogins(ctx context.Context) (bool, error) {
	for {
		stored, err := h.readLogins(ctx)
		if err != nil || !stored.Held {
			return false, err
		}
		stored.Held = false
		if written, err := h.writeLogins(ctx, stored); written || err != nil {
			return written, err
		}
	}
}
