// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	etcddir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.uber.org/zap"
	"k8s.io/apimachinery/pkg/util/uuid"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const (
	csrKeys    = "/registry/certificatesigningrequests/"
	recordKeys = "/registry/pki.pinnace.dev/issuedcertificates/"
)

// prefill copies the seed directory to dir, and adds n objects under each etcd key prefix by duplicating the existing objects.
// It writes directly to etcd's database file, which takes seconds. Issuing the certificates would take minutes.
func prefill(ctx context.Context, seed, dir string, n int, prefixes ...string) (err error) {
	if err := copyPrivate(seed, dir); err != nil {
		return err
	}
	store, closeStore := openDatabase(dir)
	defer func() { err = errors.Join(err, closeStore()) }()
	var originals [][]*mvccpb.KeyValue
	for _, prefix := range prefixes {
		found, err := store.Range(ctx, []byte(prefix), []byte(clientv3.GetPrefixRangeEnd(prefix)), mvcc.RangeOptions{})
		if err != nil {
			return err
		}
		if len(found.KVs) != seedCount {
			return fmt.Errorf("%s has %d objects after %d certificates were issued", prefix, len(found.KVs), seedCount)
		}
		originals = append(originals, found.KVs)
	}
	for i := range n {
		for _, objects := range originals {
			key, value := copyObject(objects[i%len(objects)])
			store.Put(key, value, lease.NoLease)
		}
	}
	return nil
}

// openDatabase opens the embedded etcd's database in the data directory of a stopped server.
func openDatabase(dir string) (_ mvcc.KV, closeStore func() error) {
	database := backend.NewDefaultBackend(zap.NewNop(), etcddir.ToBackendFileName(filepath.Join(dir, datadir.EtcdDir)))
	store := mvcc.NewStore(zap.NewNop(), database, &lease.FakeLessor{}, mvcc.StoreConfig{})
	return store, func() error { return errors.Join(store.Close(), database.Close()) }
}

var uidPattern = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// copyObject returns a copy of a stored object with a random name and UID. Their lengths are unchanged, so the protobuf encoding
// stays valid.
func copyObject(original *mvccpb.KeyValue) (key, value []byte) {
	prefix, name := path.Split(string(original.Key))
	random := make([]byte, len(name))
	_, _ = rand.Read(random) // never fails
	renamed := hex.EncodeToString(random)[:len(name)]
	value = bytes.ReplaceAll(original.Value, []byte(name), []byte(renamed))
	copy(uidPattern.Find(value), uuid.NewUUID())
	return []byte(prefix + renamed), value
}

// copyPrivate copies a directory and makes the copy readable only by its owner. Pinnace requires this for private keys.
func copyPrivate(from, to string) error {
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return err
	}
	return filepath.WalkDir(to, func(name string, entry os.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			return os.Chmod(name, 0o700)
		}
		return os.Chmod(name, 0o600)
	})
}
