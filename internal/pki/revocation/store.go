// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sort"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/paging"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// pageSize is the number of objects that are read from etcd per request. Paging limits memory use.
const pageSize = 500

// Etcd gives access to etcd without a registry.
type Etcd interface {
	KV() clientv3.KV
	NewWatcher() (clientv3.Watcher, error)
}

// store reads the objects of a resource directly from etcd and decodes each one separately. A list through the registry would fail
// entirely if one value were unreadable.
type store struct {
	Etcd
	config      *storagebackend.ConfigForResource
	prefix      string
	codec       runtime.Codec
	transformer value.Transformer
}

func newStore(client Etcd, options generic.RESTOptions) store {
	config := options.StorageConfig
	s := store{
		Etcd: client, prefix: etcdkeys.Prefix(cmp.Or(config.Prefix, etcd.DefaultPrefix), options.ResourcePrefix),
		config: config, codec: config.Codec, transformer: config.Transformer,
	}
	if s.transformer == nil {
		s.transformer = identity.NewEncryptCheckTransformer()
	}
	return s
}

func (s store) revision(ctx context.Context) (int64, error) {
	response, err := s.KV().Get(ctx, s.prefix, clientv3.WithCountOnly())
	if err != nil {
		return 0, err
	}
	return response.Header.Revision, nil
}

// list calls visit for each value from a key on. If consistent is true, they are all from the returned revision.
func (s store) list(ctx context.Context, from string, consistent bool, visit func(*mvccpb.KeyValue)) (int64, error) {
	return s.listRanges(ctx, from, clientv3.GetPrefixRangeEnd(s.prefix), consistent, visit)
}

// listRanges is like list, but its first request ends at the given key. That of list covers all keys, which is the
// fastest way to read a few.
func (s store) listRanges(
	ctx context.Context, from, to string, consistent bool, visit func(*mvccpb.KeyValue),
) (revision int64, _ error) {
	requests := 0
	getPage := func(from string) (*clientv3.GetResponse, error) {
		requests++
		if requests > 1 {
			to = s.rangeEnd(from)
		}
		ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
		defer cancel()
		page, err := s.KV().Get(ctx, from,
			clientv3.WithRange(to), clientv3.WithLimit(pageSize), clientv3.WithRev(revision))
		if err == nil && consistent {
			revision = cmp.Or(revision, page.Header.Revision)
		}
		return page, err
	}
	for end := clientv3.GetPrefixRangeEnd(s.prefix); from < end; from = to {
		for kv, err := range paging.Scan(from, getPage) {
			if err != nil {
				return 0, err
			}
			visit(kv)
		}
	}
	return revision, nil
}

// rangeEnd splits the keys by the first byte of the serial number in their names. For each page, etcd counts all keys up
// to the end of the range, which would otherwise take quadratic time.
func (s store) rangeEnd(from string) string {
	boundary := func(first int) string { return fmt.Sprintf("%s%02x", s.prefix, first) }
	if first := sort.Search(256, func(first int) bool { return boundary(first) > from }); first < 256 {
		return boundary(first)
	}
	return clientv3.GetPrefixRangeEnd(s.prefix)
}

func (s store) name(kv *mvccpb.KeyValue) string { return strings.TrimPrefix(string(kv.Key), s.prefix) }

// entry decodes a stored revocation. If decoding fails, the result still revokes the serial number that the name starts with.
func (s store) entry(ctx context.Context, kv *mvccpb.KeyValue) *entry {
	name := s.name(kv)
	serial, _, _ := strings.Cut(name, ".")
	revocation := &pkiv1alpha1.CertificateRevocation{}
	content, _, err := s.transformer.TransformFromStorage(ctx, kv.Value, value.DefaultContext(kv.Key))
	if err == nil {
		err = runtime.DecodeInto(s.codec, content, revocation)
	}
	if err == nil && (revocation.Name != name || revocation.Status.SerialNumber != serial || len(revocation.Status.Issuers) == 0) {
		err = errors.New("the stored object does not match its name")
	}
	if err != nil {
		revocation = &pkiv1alpha1.CertificateRevocation{
			Name: name, CreationTimestamp: metav1.Now(), Status: pkiv1alpha1.CertificateRevocationStatus{SerialNumber: serial},
		}
	}
	e := newEntry(revocation)
	e.revision, e.unreadable = kv.ModRevision, err
	return e
}

// replace overwrites an unreadable value in place. Deleting it first would make the certificate valid for a moment.
func (s store) replace(ctx context.Context, old *entry, revocation runtime.Object) error {
	key := s.prefix + old.Name
	content, err := runtime.Encode(s.codec, revocation)
	if err == nil {
		content, err = s.transformer.TransformToStorage(ctx, content, value.DefaultContext(key))
	}
	if err == nil {
		// A failed comparison is not an error: it means that another request has already replaced the unreadable value.
		_, err = s.KV().Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", old.revision)).Then(clientv3.OpPut(key, string(content))).Commit()
	}
	if err != nil {
		return fmt.Errorf("replacing the unreadable revocation %s: %w", old.Name, err)
	}
	return nil
}
