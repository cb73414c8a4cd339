// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package dbfile

import (
	"errors"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// batchBytes is the amount of pending data at which Writer commits a transaction. It bounds memory use.
const batchBytes = 4 << 20

// Writer appends revisions to a freshly restored database, whose write-ahead log is still empty. It ignores the database quota.
// After an error it skips all further writes, and Close returns the error.
type Writer struct {
	db *bbolt.DB
	// batch holds the pending writes. A nil Value is a deletion.
	batch []*mvccpb.KeyValue
	size  int
	err   error
}

// NewWriter opens the database in an etcd data directory.
func NewWriter(dir string) (*Writer, error) {
	db, err := bbolt.Open(etcddatadir.ToBackendFileName(dir), datadir.FileMode, &bbolt.Options{Timeout: lockTimeout, NoFreelistSync: true})
	return &Writer{db: db}, err
}

// Put sets the value of a key. A nil value deletes the key. The previous argument is the key's current entry, or nil for a new
// key.
func (w *Writer) Put(key string, value []byte, previous *mvccpb.KeyValue) {
	w.batch = append(w.batch, &mvccpb.KeyValue{Key: []byte(key), Value: value, CreateRevision: previous.GetCreateRevision(), Version: previous.GetVersion() + 1})
	w.size += len(key) + len(value)
	if w.size >= batchBytes {
		w.flush()
	}
}

func (w *Writer) flush() {
	if w.err == nil && len(w.batch) > 0 {
		w.err = w.db.Update(w.appendBatch)
	}
	w.batch, w.size = nil, 0
}

func (w *Writer) appendBatch(tx *bbolt.Tx) error {
	bucket := tx.Bucket(schema.Key.Name())
	bucket.FillPercent = 0.9 // as etcd does for appends
	last, _ := bucket.Cursor().Last()
	revision := mvcc.BytesToRev(last).Main
	for _, kv := range w.batch {
		revision++
		name := mvcc.RevToBytes(mvcc.Revision{Main: revision}, mvcc.NewRevBytes())
		kv.ModRevision = revision
		if kv.Value == nil {
			name, kv = append(name, 't'), &mvccpb.KeyValue{Key: kv.Key} // a tombstone
		} else if kv.CreateRevision == 0 {
			kv.CreateRevision = revision
		}
		record, err := proto.Marshal(kv)
		if err == nil {
			err = bucket.Put(name, record)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Close makes the changes durable.
func (w *Writer) Close() error {
	w.flush()
	return errors.Join(w.err, w.db.Close())
}
