// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"

	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
)

const (
	// maxRevisionGap is how far a move advances the target by writing to it. That takes a few minutes, and about 100 MB.
	maxRevisionGap = 1_000_000
	// advanceWriters is the number of those writes in flight, which etcd syncs to disk together.
	advanceWriters = 200
	advanceKey     = moveKey + "-revision"
	// A transaction stays within etcd's default limits of 128 operations and 1.5 MiB, unless one object fills it.
	moveBatchKeys  = 100
	moveBatchBytes = 512 << 10
	// minLeaseSeconds keeps a lease from expiring before its keys are written.
	minLeaseSeconds = 300
)

// moveTarget writes to the external etcd for one attempt at a move.
type moveTarget struct {
	Move
	// marker is the attempt's value of moveKey.
	marker string
}

func (t moveTarget) txn(ctx context.Context, condition clientv3.Cmp, ops ...clientv3.Op) (*clientv3.TxnResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	response, err := t.Target.KV().Txn(ctx).If(condition).Then(ops...).Commit()
	if err != nil {
		return nil, fmt.Errorf("writing to %s: %w; nothing is lost, and the next startup tries again", t.Target, err)
	}
	return response, nil
}

func (t moveTarget) isCurrent() clientv3.Cmp {
	return clientv3.Compare(clientv3.Value(t.key(moveKey)), "=", t.marker)
}

// commit applies ops atomically, unless another attempt has begun.
func (t moveTarget) commit(ctx context.Context, ops ...clientv3.Op) error {
	response, err := t.txn(ctx, t.isCurrent(), ops...)
	if err == nil && !response.Succeeded {
		return errors.New("another move to the same prefix has taken over")
	}
	return err
}

func (t moveTarget) revision(ctx context.Context) (int64, error) {
	response, err := t.txn(ctx, t.isCurrent())
	if err != nil {
		return 0, err
	}
	return response.Header.Revision, nil
}

// reserve writes moveKey if the prefix is empty.
func (t moveTarget) reserve(ctx context.Context) error {
	record := t.recordKey()
	if _, err := t.txn(ctx, clientv3.Compare(clientv3.Value(record), "=", binding.RefusedRecord), clientv3.OpDelete(record)); err != nil {
		return err
	}
	isEmpty := clientv3.Compare(clientv3.CreateRevision(t.key("")), "=", 0).WithPrefix()
	response, err := t.txn(ctx, isEmpty, clientv3.OpPut(t.key(moveKey), t.marker))
	if err == nil && !response.Succeeded {
		return t.inUse()
	}
	return err
}

// restart deletes what an earlier attempt has copied, because the server may have run on the embedded database since.
func (t moveTarget) restart(ctx context.Context, earlierMarker string) error {
	marker, earlier := t.key(moveKey), moveTarget{Move: t.Move, marker: earlierMarker}
	return earlier.commit(ctx,
		clientv3.OpDelete(t.key(""), clientv3.WithRange(marker)),
		clientv3.OpPut(marker, t.marker),
		clientv3.OpDelete(marker+"\x00", clientv3.WithRange(clientv3.GetPrefixRangeEnd(t.key("")))))
}

func (t moveTarget) checkRevision(ctx context.Context, source int64) error {
	current, err := t.revision(ctx)
	if err == nil && source-current > maxRevisionGap {
		return fmt.Errorf("resource versions would go back from %d to %d: restore the members of %s from a snapshot, "+
			`with "etcdutl snapshot restore --bump-revision=%d --mark-compacted"`, source, current, t.Target, source-current)
	}
	return err
}

// passRevision keeps resource versions from going back, and compacts those that clients know, so that their watches get 410.
func (t moveTarget) passRevision(ctx context.Context, source int64) error {
	// A watch from the source's last revision begins at the next one, which etcd still serves if it is the compacted one.
	goal := source + 2
	current, err := t.revision(ctx)
	if err != nil {
		return err
	}
	writers, writeCtx := errgroup.WithContext(ctx)
	writers.SetLimit(advanceWriters)
	report := t.Progress.periodic()
	for revision := current; revision < goal && writeCtx.Err() == nil; revision++ {
		report("Advancing the revision of the external etcd: %d of %d", revision, goal)
		writers.Go(func() error { return t.commit(writeCtx, clientv3.OpPut(t.key(advanceKey), "")) })
	}
	if err := errors.Join(writers.Wait(), context.Cause(ctx)); err != nil {
		return err
	}
	if err := t.commit(ctx, clientv3.OpDelete(t.key(advanceKey))); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	if _, err := t.Target.KV().Compact(ctx, goal); err != nil && !errors.Is(err, rpctypes.ErrCompacted) {
		return fmt.Errorf("compacting %s: %w", t.Target, err)
	}
	return nil
}

func (t moveTarget) copyKeys(ctx context.Context, source *moveSource) error {
	t.Progress.printf("Copying %d keys to %s", len(source.keys), t.Target)
	var batch []clientv3.Op
	var batchBytes int
	leases, report := map[int64]clientv3.LeaseID{0: clientv3.NoLease}, t.Progress.periodic()
	for i, key := range source.keys {
		report("Copied %d of %d keys", int64(i), int64(len(source.keys)))
		response, err := source.etcd.KV().Get(ctx, key.name, clientv3.WithSerializable())
		if err != nil {
			return fmt.Errorf("reading %s: %w", source.etcd, err)
		} else if len(response.Kvs) == 0 {
			continue // it has expired meanwhile
		}
		kv := response.Kvs[0]
		if _, copied := leases[kv.Lease]; !copied {
			if leases[kv.Lease], err = t.copyLease(ctx, source, clientv3.LeaseID(kv.Lease)); err != nil {
				return err
			}
		}
		// A hold must have a later revision than the objects that it covers.
		if key.isState() || len(batch) == moveBatchKeys || batchBytes+len(kv.Value) > moveBatchBytes {
			if err := t.commit(ctx, batch...); err != nil {
				return err
			}
			batch, batchBytes = nil, 0
		}
		name := t.key(strings.TrimPrefix(key.name, source.prefix+"/"))
		batch, batchBytes = append(batch, clientv3.OpPut(name, string(kv.Value), clientv3.WithLease(leases[kv.Lease]))), batchBytes+len(kv.Value)
	}
	return t.commit(ctx, batch...)
}

// copyLease returns a lease that expires at about the same time.
func (t moveTarget) copyLease(ctx context.Context, source *moveSource, id clientv3.LeaseID) (clientv3.LeaseID, error) {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	remaining, err := source.etcd.Leases().TimeToLive(ctx, id)
	if err != nil {
		return 0, fmt.Errorf("reading %s: %w", source.etcd, err)
	}
	granted, err := t.Target.Leases().Grant(ctx, max(remaining.TTL, minLeaseSeconds))
	if err != nil {
		return 0, fmt.Errorf("writing to %s: %w", t.Target, err)
	}
	return granted.ID, nil
}
