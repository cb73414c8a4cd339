// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package dbfile reads and modifies etcd's files without starting etcd, which would need free disk space and can exit
// the process if the files are damaged.
//
// The package depends on etcd's key bucket and on bbolt's page format.
package dbfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"

	"github.com/pinnace-io/pinnace/internal/etcd/preflight"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const lockTimeout = 5 * time.Second

// Read reads the data directory of a stopped etcd without modifying it. It passes the current value of each matching key to the
// visit function. A write that is only in the write-ahead log gets the highest possible ModRevision. If the files are damaged,
// Read visits the readable keys and returns an error.
func Read(dir string, match func(key string) bool, visit func(*mvccpb.KeyValue)) error {
	path := etcddatadir.ToBackendFileName(dir)
	var applied uint64
	dbErr := view(path, func(tx *bbolt.Tx) error {
		applied = appliedIndex(tx)
		return nil
	})
	logged := map[string][]loggedWrite{}
	logErr := preflight.ReadLog(dir, applied, func(request *etcdserverpb.InternalRaftRequest) {
		if key, write, ok := writeOf(request.GetTxn()); ok && match(key) {
			logged[key] = append(logged[key], write)
		}
	})
	finish := func(key string, current *mvccpb.KeyValue) {
		for _, write := range logged[key] {
			if !write.create || current == nil {
				current = write.result
			}
		}
		delete(logged, key)
		if current != nil {
			visit(current)
		}
	}
	if dbErr == nil {
		dbErr = view(path, func(tx *bbolt.Tx) error { return readLatest(tx, match, finish) })
	}
	for key := range logged {
		finish(key, nil)
	}
	if dbErr != nil {
		return fmt.Errorf("%s: %w", path, datadir.StripPath(dbErr))
	}
	return logErr
}

// LastRevision returns the revision of the last write in the database file, or 0 if there is none.
func LastRevision(dir string) (revision int64, _ error) {
	err := view(etcddatadir.ToBackendFileName(dir), func(tx *bbolt.Tx) error {
		if last, _ := tx.Bucket(schema.Key.Name()).Cursor().Last(); last != nil {
			revision = mvcc.BytesToRev(last).Main
		}
		return nil
	})
	return revision, err
}

// RevisionBound returns a revision that the data directory of a stopped etcd has not passed. It counts each request that is only in
// the write-ahead log as a write.
func RevisionBound(dir string) (int64, error) {
	revision, err := LastRevision(dir)
	if err != nil {
		return 0, err
	}
	var applied uint64
	err = view(etcddatadir.ToBackendFileName(dir), func(tx *bbolt.Tx) error {
		applied = appliedIndex(tx)
		// A compaction can remove the last write, if that was a deletion.
		if compacted := tx.Bucket(schema.Meta.Name()).Get(schema.ScheduledCompactKeyName); compacted != nil {
			revision = max(revision, mvcc.BytesToRev(compacted).Main)
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	err = preflight.ReadLog(dir, applied, func(*etcdserverpb.InternalRaftRequest) { revision++ })
	return max(revision, 1), err // an empty etcd has revision 1
}

func appliedIndex(tx *bbolt.Tx) uint64 {
	if index := tx.Bucket(schema.Meta.Name()).Get(schema.MetaConsistentIndexKeyName); len(index) == 8 {
		return binary.BigEndian.Uint64(index)
	}
	return 0
}

// loggedWrite is an API server transaction from the write-ahead log. It writes one key if that key has the expected revision.
// Read replays every update without checking the revision, because the API server retries an update that conflicts. The API
// server does not retry a create, so Read replays a create only if the key does not exist.
type loggedWrite struct {
	create bool
	// result is nil for a deletion.
	result *mvccpb.KeyValue
}

func writeOf(txn *etcdserverpb.TxnRequest) (key string, _ loggedWrite, ok bool) {
	if len(txn.GetCompare()) == 0 {
		return "", loggedWrite{}, false
	}
	for _, op := range txn.GetSuccess() {
		if put := op.GetRequestPut(); put != nil {
			result := &mvccpb.KeyValue{Key: put.Key, Value: put.Value, ModRevision: math.MaxInt64}
			return string(put.Key), loggedWrite{create: txn.Compare[0].GetModRevision() == 0, result: result}, true
		}
		if deletion := op.GetRequestDeleteRange(); deletion != nil {
			return string(deletion.Key), loggedWrite{}, true
		}
	}
	return "", loggedWrite{}, false
}

// readLatest visits the newest revision of each matching key. For a deleted key, it passes a nil KeyValue.
func readLatest(tx *bbolt.Tx, match func(string) bool, visit func(string, *mvccpb.KeyValue)) error {
	seen := map[string]bool{}
	var previous []byte
	cursor := tx.Bucket(schema.Key.Name()).Cursor()
	for revision, record := cursor.Last(); revision != nil; revision, record = cursor.Prev() {
		if previous != nil && bytes.Compare(revision, previous) >= 0 {
			return errors.New("the revisions are out of order")
		}
		previous = revision
		kv := &mvccpb.KeyValue{}
		if err := proto.Unmarshal(record, kv); err != nil {
			return fmt.Errorf("the record of revision %#.8x is invalid: %w", revision, err)
		}
		if key := string(kv.Key); match(key) && !seen[key] {
			seen[key] = true
			if mvcc.IsTombstone(revision) {
				kv = nil
			}
			visit(key, kv)
		}
	}
	return nil
}

// view runs a read-only transaction. If bbolt panics on a damaged file, view returns an error.
func view(path string, read func(*bbolt.Tx) error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if recovered := recover(); recovered != nil {
			err = fmt.Errorf("invalid page: %v", recovered)
		}
	}()
	db, err := bbolt.Open(path, datadir.FileMode, &bbolt.Options{ReadOnly: true, Timeout: lockTimeout})
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // the database is read-only, so a close error does not matter
	return db.View(read)
}
