// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package binding

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Database is the part of etcd that has a server's revocations.
type Database struct {
	// Hold has the etcd client, and tells whether the database was restored.
	Hold rollback.Hold
	// Prefix is --etcd-prefix, and Group is the name under which the server stores pki.pinnace.dev.
	Prefix, Group string
	// Evidence is a directory below Prefix that has keys once a server of any release has run.
	Evidence string
}

// anyKey stands for the key of a CA that is only known to have one.
const anyKey = ""

// record is the value of etcdkeys.Binding.
type record struct {
	// ID is empty if the database has been refused since it was empty.
	ID string `json:"id,omitempty"`
	// Replaces has the IDs of the databases that this one has replaced, so that the claims of other replicas follow.
	Replaces []string `json:"replaces,omitempty"`
	// LastRestore increases with each restore. It is about the revision at which a server first saw the restored data.
	LastRestore int64 `json:"lastRestore,omitempty"`
	// Authorities has the ID of the last Active key of each CA, including those that are no longer configured.
	Authorities map[string]string `json:"authorities,omitempty"`
}

func (r record) clone() record {
	authorities := map[string]string{}
	maps.Copy(authorities, r.Authorities)
	return record{ID: r.ID, Replaces: slices.Clone(r.Replaces), LastRestore: r.LastRestore, Authorities: authorities}
}

func (r record) claim() Claim {
	return Claim{Database: r.ID, LastRestore: r.LastRestore, Authorities: slices.Sorted(maps.Keys(r.Authorities))}
}

// expectAnyKeys keeps only the fact that each CA has a key.
func (r record) expectAnyKeys() {
	for name := range r.Authorities {
		r.Authorities[name] = anyKey
	}
}

func (r record) equal(other record) bool {
	return r.claim().Equal(other.claim()) && slices.Equal(r.Replaces, other.Replaces) && maps.Equal(r.Authorities, other.Authorities)
}

type storedRecord struct {
	record
	// revision is 0 if there is no record.
	revision int64
	// readAt is the revision of etcd.
	readAt int64
}

// contents describes a database.
type contents struct {
	storedRecord
	// predatesRecords is true for a database of v0.9.0 or earlier. Its Authorities are from the CertificateAuthority objects.
	predatesRecords bool
	restored        rollback.Restored
}

func (d Database) key() string { return etcdkeys.Binding(d.Prefix, d.Group) }

func (d Database) read(ctx context.Context) (c contents, err error) {
	if c.restored, err = d.Hold.LastRestore(ctx, time.Now()); err != nil {
		return c, err
	}
	if c.storedRecord, err = d.readRecord(ctx); err != nil || c.revision != 0 {
		return c, err
	}
	evidence, err := d.Hold.KV.Get(ctx, etcdkeys.Prefix(d.Prefix, d.Evidence), clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return c, fmt.Errorf("reading etcd: %w", err)
	}
	c.predatesRecords = evidence.Count > 0
	c.Authorities, err = d.publishedKeys(ctx)
	return c, err
}

func (d Database) readRecord(ctx context.Context) (stored storedRecord, _ error) {
	response, err := d.Hold.KV.Get(ctx, d.key())
	if err != nil {
		return stored, fmt.Errorf("reading %s from etcd: %w", d.key(), err)
	}
	stored.readAt = response.Header.Revision
	for _, kv := range response.Kvs {
		stored.revision = kv.ModRevision
		if json.Unmarshal(kv.Value, &stored.record) != nil {
			stored.record = record{} // a damaged record belongs to no keys
		}
	}
	return stored, nil
}

// publishedKeys returns the Active keys in the CertificateAuthority objects.
func (d Database) publishedKeys(ctx context.Context) (map[string]string, error) {
	response, err := d.Hold.KV.Get(ctx, etcdkeys.Prefix(d.Prefix, d.Group+"/"+etcdkeys.Authorities), clientv3.WithPrefix())
	if err != nil {
		return nil, fmt.Errorf("reading the CAs from etcd: %w", err)
	}
	keys := map[string]string{}
	for _, kv := range response.Kvs {
		name := path.Base(string(kv.Key))
		keys[name] = anyKey
		var authority pkiv1alpha1.CertificateAuthority
		_ = json.Unmarshal(kv.Value, &authority) // fails for an encrypted object
		for _, key := range authority.Status.Keys {
			if key.Phase == pkiv1alpha1.KeyActive {
				keys[name] = key.ID
			}
		}
	}
	return keys, nil
}

// write returns the record's new revision, or keyring.ErrConflict if it no longer has the given one.
func (d Database) write(ctx context.Context, next record, revision int64, also ...clientv3.Op) (int64, error) {
	value, err := json.Marshal(next)
	if err != nil {
		return 0, err
	}
	unchanged := clientv3.Compare(clientv3.ModRevision(d.key()), "=", revision)
	response, err := d.Hold.KV.Txn(ctx).If(unchanged).Then(append([]clientv3.Op{clientv3.OpPut(d.key(), string(value))}, also...)...).Commit()
	if err != nil {
		return 0, fmt.Errorf("writing %s to etcd: %w", d.key(), err)
	}
	if !response.Succeeded {
		return 0, keyring.ErrConflict
	}
	return response.Header.Revision, nil
}
