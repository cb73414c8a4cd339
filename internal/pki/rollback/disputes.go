// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"fmt"
	"path"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// disputeDir is among the keys of the API group, so that a dispute accompanies its object in backups.
const disputeDir = "acmedisputes"

// Dispute says that a restore has kept an ACME credential or account that one side may have withdrawn or changed. It has its own
// key, because a restore cannot annotate an encrypted object.
type Dispute struct {
	// Object is the etcd key of the credential or account.
	Object string
	// ID is that of the restore's hold.
	ID string
}

// Key returns the dispute's etcd key. Its value is the Timestamp of the restore.
func (d Dispute) Key() string { return keyPrefix(disputeDir, d.Object) + d.ID }

// Name returns the name of the object.
func (d Dispute) Name() string { return path.Base(d.Object) }

// IsOfAccount is false for the dispute of a credential.
func (d Dispute) IsOfAccount() bool { return path.Base(path.Dir(d.Object)) == "acmeaccounts" }

// ParseDispute reverses Key. It returns false for any other key.
func ParseDispute(key string) (Dispute, bool) {
	object, id, found := cutObject(disputeDir, key)
	return Dispute{Object: object, ID: id}, found
}

// ReadDisputes returns all disputes, including those that a user has settled. groupPrefix starts the keys of the API group.
func ReadDisputes(ctx context.Context, kv clientv3.KV, groupPrefix string) (disputes []Dispute, _ error) {
	response, err := kv.Get(ctx, path.Join("/", groupPrefix, disputeDir)+"/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return nil, fmt.Errorf("reading the disputes of restores: %w", err)
	}
	for _, stored := range response.Kvs {
		if dispute, found := ParseDispute(string(stored.Key)); found {
			disputes = append(disputes, dispute)
		}
	}
	return disputes, nil
}
