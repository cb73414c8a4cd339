// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// encryptedPrefix starts every value that is encrypted at rest.
const encryptedPrefix = "k8s:enc:"

// CheckFormerGroup fails if group has no objects yet, and etcd has one of the CAs under pki.pinnace.dev, the group of a takeover.
// Keys include the group's name, so the server would sign CRLs that lack the CA's revocations.
func CheckFormerGroup(ctx context.Context, kv clientv3.KV, etcdPrefix, group string, authorities []cacontroller.Authority) error {
	if group == pkiv1alpha1.GroupName || len(authorities) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	own, err := kv.Get(ctx, etcdkeys.Prefix(etcdPrefix, group), clientv3.WithPrefix(), clientv3.WithKeysOnly(), clientv3.WithLimit(2))
	if err != nil {
		return fmt.Errorf("looking for %s in etcd: %w", group, err)
	}
	if slices.ContainsFunc(own.Kvs, func(kv *mvccpb.KeyValue) bool { return string(kv.Key) != etcdkeys.Binding(etcdPrefix, group) }) {
		return nil
	}
	prefix := etcdkeys.Prefix(etcdPrefix, pkiv1alpha1.GroupName+"/"+etcdkeys.Authorities)
	former, err := kv.Get(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return fmt.Errorf("looking for %s in etcd: %w", pkiv1alpha1.GroupName, err)
	}
	for _, stored := range former.Kvs {
		for _, authority := range authorities {
			sameKey := slices.ContainsFunc(authority.Ring.Keys, func(key keyring.Key) bool { return bytes.Contains(stored.Value, []byte(key.ID())) })
			// An encrypted object does not show its key IDs, so the name must do.
			encryptedWithSameName := bytes.HasPrefix(stored.Value, []byte(encryptedPrefix)) && string(stored.Key) == prefix+authority.Name
			if sameKey || encryptedWithSameName {
				return fmt.Errorf("the records and revocations of CA %q are stored in %s, and its CRLs in %s would lack them: "+
					"set --api-group-suffix=pinnace.dev to keep them, or give a separate installation another --etcd-prefix",
					authority.Name, pkiv1alpha1.GroupName, group)
			}
		}
	}
	return nil
}
