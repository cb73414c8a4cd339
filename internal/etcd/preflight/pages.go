// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// CheckSnapshot returns an error if path is not a structurally sound etcd database. The file must not be open in any process.
func CheckSnapshot(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	bolt, err := bbolt.Open(path, datadir.FileMode, &bbolt.Options{ReadOnly: true})
	if err != nil {
		return err
	}
	defer func() { _ = bolt.Close() }() // read-only
	db, err := readMeta(bolt, info.Size())
	if err != nil {
		return err
	}
	if db.appliedIndex == 0 {
		return errors.New("it contains no etcd data")
	}
	return checkPages(bolt)
}

// checkPages visits every page that is in use, to find damage before etcd opens the database. It avoids bbolt's own checks, such
// as Tx.Check, because they panic in a goroutine where the panic cannot be recovered. Data pages have no checksums, so damage
// inside an object goes unnoticed.
func checkPages(bolt *bbolt.DB) (err error) {
	if err := readAhead(bolt.Path()); err != nil {
		return datadir.StripPath(err)
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true)) // a damaged offset can point outside the mapping
	defer func() {
		if recovered := recover(); recovered != nil {
			err = fmt.Errorf("invalid page: %v", recovered)
		}
	}()
	return bolt.View(func(tx *bbolt.Tx) error { return tx.ForEach(checkBucket) })
}

// readAhead loads a file into the page cache. bbolt disables the kernel's readahead, which makes a cold scan slow.
func readAhead(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, file)
	return errors.Join(err, file.Close())
}

func checkBucket(name []byte, bucket *bbolt.Bucket) error {
	if len(name) == 0 || bucket == nil {
		return errors.New("invalid list of buckets")
	}
	holdsRevisions := bytes.Equal(name, schema.Key.Name())
	lookup := bucket.Cursor()
	var previous []byte
	return bucket.ForEach(func(key, value []byte) error {
		// Iteration does not read the keys in branch pages, so also look up each key to verify those pages.
		if found, _ := lookup.Seek(key); bytes.Compare(previous, key) >= 0 || !bytes.Equal(found, key) {
			return fmt.Errorf("the keys of bucket %.32q are out of order", name)
		}
		previous = key
		for holdsRevisions && len(value) > 0 {
			_, _, length := protowire.ConsumeField(value)
			if length < 0 {
				return fmt.Errorf("the record of revision %#.8x is invalid", key)
			}
			value = value[length:]
		}
		return nil
	})
}
