// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/etcd/paging"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/sleep"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// The keys in which backups and restores keep their own state. They are outside every key range, so no archive has them.
const (
	// restoreKey holds the ID of the running restore. No replica starts while it exists, and only that restore may write.
	restoreKey = "restore"
	// incompleteKey exists from the first write of a restore until a restore finishes. It holds inPlace, or else the restore's ID.
	incompleteKey = "incomplete"
	// databaseIDKey holds a random ID, which changes when the database is lost or restored.
	databaseIDKey = "database-id"
)

// inPlace says that the database was complete before the restore began.
const inPlace = "in-place"

const (
	restorePoll      = 500 * time.Millisecond
	restoreLogPeriod = 10 * time.Second
)

var errRestoring = errors.New(`a restore is in progress; if it was interrupted, run "pinnace restore" again`)

// Database is the part of an external etcd that belongs to one aggregated installation.
type Database struct {
	KV clientv3.KV
	// Prefix and GroupSuffix are the server's --etcd-prefix and --api-group-suffix.
	Prefix, GroupSuffix string
	// Groups are the API groups that the server's binary has.
	Groups []registry.Group
}

func (d Database) key(relative string) string {
	return strings.TrimSuffix(d.Prefix, "/") + "/" + relative
}

// stateKey includes the group suffix, because installations with different suffixes can share a prefix.
func (d Database) stateKey(name string) string {
	return d.key("backup." + cmp.Or(d.GroupSuffix, "k8s.io") + "/" + name)
}

// StatePrefix starts the keys in which the installation keeps state that no archive has.
func (d Database) StatePrefix() string { return d.stateKey("") }

// readState returns the value of a state key, or nil.
func (d Database) readState(ctx context.Context, name string) ([]byte, error) {
	response, err := d.KV.Get(ctx, d.stateKey(name))
	if err != nil {
		return nil, fmt.Errorf("reading etcd: %w", err)
	} else if len(response.Kvs) == 0 {
		return nil, nil
	}
	return response.Kvs[0].Value, nil
}

// keyRanges returns the sorted prefixes of the installation's keys. If another API server has the same etcd prefix, the keys of
// native groups may be that server's, and are left out.
func (d Database) keyRanges(ctx context.Context) ([]string, error) {
	// kube-apiserver stores Namespaces, and an aggregated server never does.
	namespaces, err := d.KV.Get(ctx, d.key("namespaces/"), clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return nil, fmt.Errorf("reading etcd: %w", err)
	}
	var ranges []string
	for _, group := range d.Groups {
		switch name := kubegroups.WithSuffix(group.Name, d.GroupSuffix); {
		case group.StandaloneOnly:
		case !kubegroups.Contains(name):
			ranges = append(ranges, name+"/")
		case namespaces.Count == 0:
			for _, resource := range group.Resources {
				if resource.Stored() {
					ranges = append(ranges, resource.Plural+"/")
				}
			}
		}
	}
	slices.Sort(ranges)
	return slices.Compact(ranges), nil
}

// scan yields the objects in sorted key ranges, at a revision or, for revision 0, as they are when each page is read. It skips
// keys with a lease: they expire, and a restored copy would not.
func (d Database) scan(ctx context.Context, ranges []string, revision int64) iter.Seq2[object, error] {
	return func(yield func(object, error) bool) {
		for _, prefix := range ranges {
			end := clientv3.WithRange(clientv3.GetPrefixRangeEnd(d.key(prefix)))
			var pager paging.Pager
			for kv, err := range paging.Scan(d.key(prefix), func(from string) (*clientv3.GetResponse, error) {
				return d.KV.Get(ctx, from, end, clientv3.WithLimit(pager.Limit()), clientv3.WithRev(revision))
			}) {
				if errors.Is(err, rpctypes.ErrCompacted) {
					err = fmt.Errorf("the backup took longer than etcd keeps old revisions; "+
						"try again, or increase the server's --etcd-compaction-interval: %w", err)
				}
				if err != nil {
					yield(object{}, fmt.Errorf("reading etcd: %w", err))
					return
				}
				stored := object{Key: kv.Key[len(d.key("")):], Value: kv.Value}
				if kv.Lease == 0 && !yield(stored, nil) {
					return
				}
				pager.Add(len(kv.Value))
			}
		}
	}
}

// AwaitRestore blocks while a restore is running or was interrupted, so that the server never uses partly restored data.
func (d Database) AwaitRestore(ctx context.Context) error {
	for logged := (time.Time{}); ; {
		attempt, cancel := context.WithTimeout(ctx, restoreLogPeriod)
		_, err := d.settledRevision(attempt)
		cancel()
		if err == nil {
			return nil
		}
		if time.Since(logged) >= restoreLogPeriod && ctx.Err() == nil {
			logged = time.Now()
			klog.FromContext(ctx).Error(err, "Waiting to start")
		}
		if !sleep.For(ctx, restorePoll) {
			return context.Cause(ctx)
		}
	}
}

// settledRevision returns the current revision, or an error during a restore.
func (d Database) settledRevision(ctx context.Context) (int64, error) {
	response, err := d.KV.Get(ctx, d.stateKey(restoreKey))
	switch {
	case err != nil:
		return 0, fmt.Errorf("reading etcd: %w", err)
	case response.Count > 0:
		return 0, errRestoring
	}
	return response.Header.Revision, nil
}

// BeginRestore keeps replicas from starting, and keeps any earlier restore from writing. The caller must then stop the running
// replicas.
func (d Database) BeginRestore(ctx context.Context, id string) error {
	if _, err := d.KV.Put(ctx, d.stateKey(restoreKey), id); err != nil {
		return fmt.Errorf("writing to etcd: %w", err)
	}
	return nil
}

// CancelRestore lets the replicas start again. It fails if this or an interrupted restore has already changed data.
func (d Database) CancelRestore(ctx context.Context, id string) error {
	response, err := d.KV.Txn(ctx).
		If(d.isRestoring(id), clientv3.Compare(clientv3.Version(d.stateKey(incompleteKey)), "=", 0)).
		Then(clientv3.OpDelete(d.stateKey(restoreKey))).
		Else(clientv3.OpGet(d.stateKey(restoreKey))).Commit()
	if err == nil && !response.Succeeded && response.Responses[0].GetResponseRange().GetCount() > 0 {
		return errRestoring
	}
	return err
}

// FinishRestore lets the replicas start with the restored data.
func (d Database) FinishRestore(ctx context.Context, id string) error {
	return d.commit(ctx, id, clientv3.OpPut(d.stateKey(rollback.RestoredKey), string(rollback.RestoredWithKeys)),
		clientv3.OpDelete(d.stateKey(restoreKey)), clientv3.OpDelete(d.stateKey(incompleteKey)), clientv3.OpDelete(d.stateKey(databaseIDKey)))
}

func (d Database) isRestoring(id string) clientv3.Cmp {
	return clientv3.Compare(clientv3.Value(d.stateKey(restoreKey)), "=", id)
}

// commit applies ops atomically, unless another restore has begun.
func (d Database) commit(ctx context.Context, id string, ops ...clientv3.Op) error {
	response, err := d.KV.Txn(ctx).If(d.isRestoring(id)).Then(ops...).Commit()
	switch {
	case err != nil:
		return fmt.Errorf("writing to etcd: %w", err)
	case !response.Succeeded:
		return errors.New("another restore has taken over")
	}
	return nil
}
