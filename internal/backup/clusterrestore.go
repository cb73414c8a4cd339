// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"iter"
	"path"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// The size of a transaction. By default, etcd accepts 128 operations and 1.5 MiB.
const (
	maxTxnOps   = 100
	maxTxnBytes = 512 << 10
)

// ClusterRestore writes the objects of an archive to a Database. It uses ordinary writes, so revisions keep increasing and
// clients need no revision bump. It writes only the keys that differ, and can be repeated after an interruption.
type ClusterRestore struct {
	// ID is the argument of Database.BeginRestore.
	ID string `json:"id"`
	// CurrentCAs are the CAs that keep their present objects, and OutdatedCAs are those that get the archive's.
	CurrentCAs  []string `json:"currentCAs,omitempty"`
	OutdatedCAs []string `json:"outdatedCAs,omitempty"`
	// SameDatabase is the value that Compare returned.
	SameDatabase bool `json:"sameDatabase,omitempty"`
}

// Changes describes what a ClusterRestore changes.
type Changes struct {
	Written, Deleted int
	// Bytes is the size of the written keys and values.
	Bytes int64
	// SameDatabase is true if the database is a later state of the archived one, and not a new or partly restored one.
	SameDatabase bool
	// EncryptionKeys names the keys that the archive's objects are encrypted with.
	EncryptionKeys []string
	CarriedOver
}

// Compare checks that the archive fits the database, and returns what a restore would change. It writes nothing.
func (d Database) Compare(ctx context.Context, archive io.Reader, r ClusterRestore) (Changes, error) {
	incomplete, err := d.KV.Get(ctx, d.stateKey(incompleteKey))
	if err != nil {
		return Changes{}, fmt.Errorf("reading etcd: %w", err)
	}
	changes, err := (&keyMerger{database: d, restore: r, commit: func([]clientv3.Op) error { return nil }}).run(ctx, archive)
	changes.SameDatabase = changes.SameDatabase && incomplete.Count == 0
	return changes, err
}

// Restore writes the archive's objects. The caller must have verified the archive, called BeginRestore and stopped the replicas.
func (d Database) Restore(ctx context.Context, archive io.Reader, r ClusterRestore, progress Progress) (Changes, error) {
	complete, err := d.wasComplete(ctx, r)
	if err != nil {
		return Changes{}, err
	}
	state := r.ID
	if complete {
		state = inPlace
	}
	if err := d.commit(ctx, r.ID, clientv3.OpPut(d.stateKey(incompleteKey), state)); err != nil {
		return Changes{}, err
	}
	m, reported := &keyMerger{database: d, restore: r}, time.Now()
	m.commit = func(ops []clientv3.Op) error {
		if time.Since(reported) >= progressPeriod {
			reported = time.Now()
			progress.printf("  %d objects written", m.Written)
		}
		return d.commit(ctx, r.ID, ops...)
	}
	return m.run(ctx, archive)
}

// wasComplete also looks at an interrupted restore, whose repetition must find the same disputes.
func (d Database) wasComplete(ctx context.Context, r ClusterRestore) (bool, error) {
	state, err := d.readState(ctx, incompleteKey)
	return r.SameDatabase || string(state) == inPlace, err
}

// keyMerger walks through the sorted keys of an archive and of a database together.
type keyMerger struct {
	database Database
	restore  ClusterRestore
	commit   func([]clientv3.Op) error

	ops      []clientv3.Op
	opsBytes int
	// newer counts the revocations and records that only the database has, by resource.
	newer map[string]int
	// grants collects the ACME objects of both sides, by relative key.
	grants grantStates
	Changes
}

func (m *keyMerger) run(ctx context.Context, archive io.Reader) (Changes, error) {
	a, err := openArchive(archive)
	if err != nil {
		return Changes{}, err
	}
	ranges, err := m.database.commonRanges(ctx, a.manifest.Cluster)
	if err != nil {
		return Changes{}, err
	}
	// All writes are to keys that the scan has passed, so it does not see them.
	next, stop := iter.Pull2(m.database.scan(ctx, ranges, 0))
	defer stop()
	stored, scanErr, more := next()
	// mergeUpTo handles the stored keys that precede key, and returns the value stored at key. A nil key handles all remaining ones.
	mergeUpTo := func(key []byte) (value []byte, _ error) {
		for ; more && scanErr == nil && (key == nil || bytes.Compare(stored.Key, key) <= 0); stored, scanErr, more = next() {
			if bytes.Equal(stored.Key, key) {
				value = stored.Value
			} else if err := m.merge(stored.Key, nil, stored.Value); err != nil {
				return nil, err
			}
		}
		return value, scanErr
	}
	m.newer = map[string]int{}
	m.grants.archived.entries = map[string][]byte{}
	m.grants.stored.entries = map[string][]byte{}
	var skipped int
	_, err = a.readCluster(ctx, func(archived object) error {
		if !inRanges(ranges, archived.Key) {
			skipped++
			return nil
		}
		if err := m.checkEncryption(archived, a.manifest.Cluster.EtcdPrefix); err != nil {
			return err
		}
		value, err := mergeUpTo(archived.Key)
		if err != nil {
			return err
		}
		return m.merge(archived.Key, archived.Value, value)
	})
	if err == nil {
		_, err = mergeUpTo(nil)
	}
	if err == nil {
		err = m.writeGrants(ctx, a.manifest)
	}
	if err != nil {
		return Changes{}, err
	}
	if len(m.newer) > 0 {
		m.Notes = append(m.Notes, fmt.Sprintf("Kept what is not in the backup: %s.", describeKept(m.newer[revocations], m.newer[records])))
	}
	if skipped > 0 {
		m.Warnings = append(m.Warnings, fmt.Sprintf("%d objects, such as the CSRs and trust bundles of a takeover, are not restored, "+
			"because this installation does not own their API group", skipped))
	}
	return m.Changes, nil
}

// commonRanges returns the key ranges that the archive covers and the installation owns.
func (d Database) commonRanges(ctx context.Context, archived *ClusterManifest) ([]string, error) {
	if archived == nil {
		return nil, ErrNotCluster
	}
	// Stored objects name their group. A takeover stores the PKI group under the name that the default suffix also gives it.
	fromTakeover := archived.GroupSuffix == "" && kubegroups.WithSuffix(pkiv1alpha1.GroupName, d.GroupSuffix) == pkiv1alpha1.GroupName
	if archived.GroupSuffix != d.GroupSuffix && !fromTakeover {
		return nil, fmt.Errorf("the backup is from an installation with %s, but this one has %s: install it with the values of the backup",
			describeSuffix(archived.GroupSuffix), describeSuffix(d.GroupSuffix))
	}
	ranges, err := d.keyRanges(ctx)
	return slices.DeleteFunc(ranges, func(prefix string) bool { return !slices.Contains(archived.KeyRanges, prefix) }), err
}

func describeSuffix(suffix string) string {
	if suffix == "" {
		return "native API groups (takeover)"
	}
	return "--api-group-suffix=" + suffix
}

func (m *keyMerger) checkEncryption(archived object, archivedPrefix string) error {
	key := strings.TrimPrefix(string(encryptedValue.Find(archived.Value)), "k8s:enc:")
	if key == "" || slices.Contains(m.EncryptionKeys, key) {
		return nil
	}
	m.EncryptionKeys = append(m.EncryptionKeys, key)
	if archivedPrefix != m.database.Prefix { // encryption authenticates the etcd key
		return fmt.Errorf("the backup has encrypted objects, so it needs --etcd-prefix=%s, but this installation has %s", archivedPrefix, m.database.Prefix)
	}
	return nil
}

// merge decides the value of one key. archived and stored are nil if the archive or the database lacks the key.
func (m *keyMerger) merge(relativeKey, archived, stored []byte) error {
	key := m.database.key(string(relativeKey))
	isGrant := isACMEState(key)
	if isGrant && archived != nil {
		m.grants.archived.entries[string(relativeKey)] = archived
	}
	if isGrant && stored != nil {
		m.grants.stored.entries[string(relativeKey)] = stored
	}
	if bytes.Equal(archived, stored) {
		m.SameDatabase = true // the value includes the object's UID
		return nil
	}
	kv, resource := &mvccpb.KeyValue{Key: []byte(key), Value: stored}, resourceOf(key)
	if stored == nil {
		kv.Value = archived
	}
	cas := caComparison{current: m.restore.CurrentCAs, outdated: m.restore.OutdatedCAs}
	switch {
	case isGrant:
		return nil
	case resource == revocations || resource == records:
		if archived == nil {
			m.newer[resource]++
			return nil
		}
		if stored != nil && isObject(kv) && compareReach(stored, reachOf(archived)) >= 0 {
			return nil
		}
	case stored != nil:
		if cas.publishesCurrentCA(kv, m.restore.SameDatabase) && isObject(kv) {
			return nil
		}
	case resource == trustBundles && m.restore.SameDatabase:
		if cas.publishesCurrentCA(kv, true) {
			m.Notes = append(m.Notes, fmt.Sprintf("ClusterTrustBundle %s stays deleted.", path.Base(key)))
			return nil
		}
		m.Warnings = append(m.Warnings, fmt.Sprintf("ClusterTrustBundle %s is back; if it was deleted on purpose, delete it again", path.Base(key)))
	}
	return m.write(key, archived)
}

// writeGrants merges the ACME objects that the walk has collected.
func (m *keyMerger) writeGrants(ctx context.Context, manifest Manifest) error {
	d, s, now := m.database, m.grants, time.Now()
	var baseErr, err error
	s.base, s.stored.markersSince, baseErr = d.readBaseline(ctx, now)
	s.complete, err = d.wasComplete(ctx, m.restore)
	if err := cmp.Or(baseErr, err); err != nil {
		return err
	}
	s.archived.backedUp = manifest.CreatedAt
	s.archived.markersSince = ptr.Deref(manifest.Cluster.MarkersSince, manifest.CreatedAt)
	// The archive does not have its hold, which may still suspend credentials that are active in a copy.
	s.needsHold = manifest.Cluster.Lineage != "" && manifest.Cluster.Lineage != s.base.Lineage && len(s.archived.entries) > 0
	merged := mergeGrants(s, now)
	m.Notes = append(m.Notes, merged.Notes...)
	m.Warnings = append(m.Warnings, merged.Warnings...)
	if merged.hold != "" {
		m.Warnings = append(m.Warnings, "ACME credentials are suspended, because some may have been withdrawn since the backup: "+rollback.Remedy)
		if err := m.commit([]clientv3.Op{clientv3.OpPut(d.stateKey(rollback.HoldKey), merged.hold)}); err != nil {
			return err
		}
	}
	// An interruption must leave no object without its dispute, and no marker without its object. Markers sort last.
	keys := sets.List(sets.KeySet(s.stored.entries).Union(sets.KeySet(merged.entries)))
	for _, disputes := range []bool{true, false} {
		for _, key := range keys {
			if isDispute(key) != disputes || bytes.Equal(merged.entries[key], s.stored.entries[key]) {
				continue
			}
			if err := m.write(d.key(key), merged.entries[key]); err != nil {
				return err
			}
		}
	}
	if err := m.flush(); err != nil || merged.markersSince.IsZero() {
		return err
	}
	return m.commit([]clientv3.Op{
		clientv3.OpPut(d.stateKey(markersSinceKey), rollback.Timestamp(merged.markersSince)), clientv3.OpDelete(d.stateKey(baselineKey)),
	})
}

// readBaseline also returns side.markersSince.
func (d Database) readBaseline(ctx context.Context, now time.Time) (baseline, time.Time, error) {
	base, baseErr := d.readState(ctx, baselineKey)
	since, sinceErr := d.readState(ctx, markersSinceKey)
	hold, holdErr := d.readState(ctx, rollback.HoldKey) // an aggregated server never deletes it
	return parseBaseline(base, string(hold)), markersSince(base, since, now), cmp.Or(baseErr, sinceErr, holdErr)
}

// write adds a put, or a deletion if value is nil, to the next transaction.
func (m *keyMerger) write(key string, value []byte) error {
	size := len(key) + len(value)
	if len(m.ops) == maxTxnOps || m.opsBytes+size > maxTxnBytes {
		if err := m.flush(); err != nil {
			return err
		}
	}
	op := clientv3.OpPut(key, string(value))
	if value == nil {
		op = clientv3.OpDelete(key)
		m.Deleted++
	} else if !isMarkerOrDispute(key) {
		m.Written++
	}
	m.ops, m.opsBytes, m.Bytes = append(m.ops, op), m.opsBytes+size, m.Bytes+int64(size)
	return nil
}

func (m *keyMerger) flush() error {
	ops := m.ops
	m.ops, m.opsBytes = nil, 0
	if len(ops) == 0 {
		return nil
	}
	return m.commit(ops)
}
