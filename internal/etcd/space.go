// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

const (
	// CompactRevisionKey is where k8s.io/apiserver records the compacted revision for all replicas.
	CompactRevisionKey = "compact_rev_key"
	// watchDelay is the pause before compaction. It gives watches time to read the previous values of recently changed keys. A
	// watch is terminated if those values are already compacted.
	watchDelay = 100 * time.Millisecond
)

// Compact discards all old revisions, and waits until the Status method reports their space as free. It increases the current
// revision by one.
func (e *Embedded) Compact(ctx context.Context) error { return compactAll(ctx, e.client) }

// Compact discards all old revisions, and waits until the Status method reports their space as free. It increases the current
// revision by one.
func (x *External) Compact(ctx context.Context) error { return compactAll(ctx, x.client) }

func compactAll(ctx context.Context, client *clientv3.Client) error {
	current, err := client.Get(ctx, CompactRevisionKey)
	if err != nil {
		return fmt.Errorf("compacting: %w", err)
	}
	revisions := []int64{current.Header.Revision}
	// Freed pages count as free only after another commit. Force that commit by writing a key and compacting its revision too.
	// The error is ignored because a full etcd rejects the write.
	if put, err := client.Put(ctx, CompactRevisionKey, strconv.FormatInt(revisions[0], 10)); err == nil {
		revisions = append(revisions, put.Header.Revision)
	}
	time.Sleep(watchDelay)
	for _, revision := range revisions {
		if _, err := client.Compact(ctx, revision, clientv3.WithCompactPhysical()); err != nil && !errors.Is(err, rpctypes.ErrCompacted) {
			return fmt.Errorf("compacting: %w", err)
		}
	}
	return nil
}

// Status returns the state of one member's database. Successive calls query the etcd members in round-robin order. QuotaBytes is
// 0 if etcd is too old to report it.
func (x *External) Status(ctx context.Context) (Status, error) {
	// Reuse the existing connection, because the client's Status method would dial a new one.
	response, err := pb.NewMaintenanceClient(x.client.ActiveConnection()).Status(ctx, &pb.StatusRequest{}, grpc.WaitForReady(false))
	if err != nil {
		return Status{}, fmt.Errorf("%s: %w", x, err)
	}
	status := Status{Revision: response.Header.GetRevision(), DatabaseBytes: response.DbSize, InUseBytes: response.DbSizeInUse, QuotaBytes: response.DbSizeQuota}
	if status.QuotaBytes == 0 && strings.HasPrefix(response.Version, "3.6.") { // etcd 3.6 reports the default quota as 0
		status.QuotaBytes = DefaultQuotaBackendBytes
	}
	for _, alarm := range []string{pb.AlarmType_NOSPACE.String(), pb.AlarmType_CORRUPT.String()} {
		if strings.Contains(strings.Join(response.Errors, " "), alarm) {
			status.Alarms = append(status.Alarms, alarm)
		}
	}
	return status, nil
}

// Defragment defragments the members one at a time. A member serves no requests while it is being defragmented. Defragment then
// clears the NOSPACE alarms, which etcd raises again if the database is still full.
func (x *External) Defragment(ctx context.Context) error {
	var errs []error
	for _, endpoint := range x.config.Endpoints {
		// A member that is down must not keep the others full.
		if _, err := x.direct.Defragment(ctx, endpoint); err != nil {
			errs = append(errs, fmt.Errorf("defragmenting etcd at %s: %w", endpoint, err))
		}
	}
	if len(errs) < len(x.config.Endpoints) {
		errs = append(errs, x.clearSpaceAlarms(ctx))
	}
	return errors.Join(errs...)
}

func (x *External) clearSpaceAlarms(ctx context.Context) error {
	active, err := x.client.AlarmList(ctx)
	if err != nil {
		return fmt.Errorf("%s: listing alarms: %w", x, err)
	}
	for _, alarm := range active.Alarms {
		if alarm.Alarm != pb.AlarmType_NOSPACE {
			continue
		}
		if _, err := x.client.AlarmDisarm(ctx, (*clientv3.AlarmMember)(alarm)); err != nil {
			return fmt.Errorf("%s: clearing the NOSPACE alarm: %w", x, err)
		}
	}
	return nil
}
