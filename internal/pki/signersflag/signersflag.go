// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package signersflag remembers that a standalone server has run with --signers-config. Without that file, the built-in signers would
// take the place of its rules and CAs.
package signersflag

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// valuePrefix precedes the path in etcd, because a restore cannot carry an empty value over.
	valuePrefix = "file="
	remedy      = `set the flag again, or set --signers-config="" once to return to the built-in signers`
)

// Record is where a database has the last --signers-config.
type Record struct {
	KV clientv3.KV
	// StatePrefix precedes etcdkeys.SignersFile, and EtcdPrefix the API objects.
	StatePrefix, EtcdPrefix string
}

// Check is for a server without the flag. It fails if the last one had a file.
func (r Record) Check(ctx context.Context) error {
	value, err := r.read(ctx)
	switch file := strings.TrimPrefix(value, valuePrefix); {
	case err != nil:
		return err
	case value == "":
		return r.checkAuthorities(ctx)
	case file != "":
		return fmt.Errorf("this database was last used with --signers-config=%q, and the built-in signers lack that file's rules and CAs: %s", file, remedy)
	}
	return nil
}

// checkAuthorities recognizes a file that v0.10.0 or earlier has used, if it had a CA of its own. A server without that file deletes
// the CA's object.
func (r Record) checkAuthorities(ctx context.Context) error {
	prefix := etcdkeys.Prefix(r.EtcdPrefix, pkiv1alpha1.GroupName+"/"+etcdkeys.Authorities)
	response, err := r.KV.Get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return fmt.Errorf("reading the CAs from etcd: %w", err)
	}
	for _, stored := range response.Kvs {
		name := path.Base(string(stored.Key))
		isNamed := func(a signers.Authority) bool { return a.Name == name }
		if name != keyring.OwnAuthority && !slices.ContainsFunc(signers.Standalone().Authorities, isNamed) {
			return fmt.Errorf("this database was last used with --signers-config, and the built-in signers lack its CA %q: %s", name, remedy)
		}
	}
	return nil
}

// Save is for a server that has the flag. The file is empty for the built-in signers.
func (r Record) Save(ctx context.Context, file string) error {
	key, value := r.StatePrefix+etcdkeys.SignersFile, valuePrefix+file
	if last, err := r.read(ctx); err != nil || last == value {
		return err
	}
	// After a crash, a restore reads only conditional writes from the write-ahead log.
	always := clientv3.Compare(clientv3.ModRevision(key), ">", -1)
	_, err := r.KV.Txn(ctx).If(always).Then(clientv3.OpPut(key, value)).Commit()
	if errors.Is(err, rpctypes.ErrNoSpace) { // the server must start so that space can be freed
		klog.FromContext(ctx).Error(err, "Failed to record --signers-config in the database; the next startup tries again")
	} else if err != nil {
		return fmt.Errorf("writing %s to etcd: %w", key, err)
	}
	return nil
}

// read returns "" if there is no record.
func (r Record) read(ctx context.Context) (value string, _ error) {
	key := r.StatePrefix + etcdkeys.SignersFile
	response, err := r.KV.Get(ctx, key)
	if err != nil {
		return "", fmt.Errorf("reading %s from etcd: %w", key, err)
	}
	for _, stored := range response.Kvs {
		value = string(stored.Value)
	}
	return value, nil
}
