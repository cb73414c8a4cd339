// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/paging"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// encryptedPrefix starts each value that k8s.io/apiserver has encrypted.
const encryptedPrefix = "k8s:enc:"

// moveSource describes an embedded database.
type moveSource struct {
	etcd *etcd.Embedded
	// prefix is the --etcd-prefix with which the server last ran.
	prefix    string
	revision  int64
	encrypted bool
	// keys are in the order of their last writes. A hold depends on it, because it covers the objects with earlier revisions.
	keys []embeddedKey
	// claim and record tie the CA keys to the copy.
	claim  binding.Claim
	record []byte
}

type embeddedKey struct {
	name      string
	revision  int64
	encrypted bool
}

// isState is true for a key that is no API object. Only external etcd has those below the prefix.
func (k embeddedKey) isState() bool {
	return !strings.HasPrefix(k.name, "/") && k.name != etcd.CompactRevisionKey
}

func readMoveSource(ctx context.Context, embedded *etcd.Embedded, claim binding.Claim) (*moveSource, error) {
	s := &moveSource{etcd: embedded}
	var pager paging.Pager
	for kv, err := range paging.Scan("\x00", func(from string) (*clientv3.GetResponse, error) {
		return embedded.KV().Get(ctx, from, clientv3.WithFromKey(), clientv3.WithLimit(pager.Limit()))
	}) {
		if err != nil {
			return nil, fmt.Errorf("reading %s: %w", embedded, err)
		}
		pager.Add(len(kv.Value))
		name := string(kv.Key)
		if prefix, isRecord := strings.CutSuffix(name, etcdkeys.Binding("", pkiv1alpha1.GroupName)); isRecord {
			if next, record, ok := claim.Move(kv.Value, time.Now()); ok {
				s.prefix, s.claim, s.record = prefix, next, record
			}
			continue
		}
		s.keys = append(s.keys, embeddedKey{name: name, revision: kv.ModRevision, encrypted: bytes.HasPrefix(kv.Value, []byte(encryptedPrefix))})
	}
	restored, err := embedded.KV().Get(ctx, rollback.RestoredKey)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", embedded, err)
	}
	if s.prefix == "" || restored.Count > 0 {
		return nil, errors.New("the embedded database has not been checked against the CA keys, as after a restore or an upgrade: " +
			"start the server once without --etcd-servers")
	}
	s.revision = restored.Header.Revision
	s.keys = slices.DeleteFunc(s.keys, func(k embeddedKey) bool { return !k.isState() && !strings.HasPrefix(k.name, s.prefix+"/") })
	s.encrypted = slices.ContainsFunc(s.keys, func(k embeddedKey) bool { return k.encrypted })
	slices.SortFunc(s.keys, func(a, b embeddedKey) int { return cmp.Compare(a.revision, b.revision) })
	return s, nil
}
