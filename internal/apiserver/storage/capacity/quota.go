// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"regexp"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/etcd"
)

const (
	// entryBytes approximates etcd's overhead for each stored value: the key, the revisions and unused parts of pages.
	entryBytes = 512
	// maxEntryBytes is an upper bound on the size of a value that etcd accepts.
	maxEntryBytes = 2 << 20

	statusTimeout      = 500 * time.Millisecond
	maintenanceTimeout = 10 * time.Minute
	// externalPause is the minimum time between compactions of an external etcd. Compactions are rate-limited because each one
	// affects all replicas.
	externalPause = 3 * time.Second
	// recompactAfter is the minimum time before an unchanged database is compacted again. A second compaction can help,
	// because a running backup can keep the first one from freeing pages.
	recompactAfter = 10 * time.Second
)

// Database is an embedded or external etcd.
type Database interface {
	Status(ctx context.Context) (etcd.Status, error)
	Compact(ctx context.Context) error
	Defragment(ctx context.Context) error
}

// IsBundled reports whether the endpoints are those of the etcd that the chart and the overlays install.
func IsBundled(endpoints []string) bool {
	member := regexp.MustCompile(`^https://pinnace-etcd-\d\.pinnace-etcd\.[^.]+\.svc:2379$`)
	return !slices.ContainsFunc(endpoints, func(endpoint string) bool { return !member.MatchString(endpoint) })
}

// reserveFor returns the number of bytes that are reserved for writes with more than ordinary priority. Even a small write can
// need several MiB, because etcd copies the whole page that it changes, and a page holds up to four objects.
func reserveFor(quota int64) int64 { return min(max(quota/8, 64<<20), 256<<20) }

// EmbeddedQuota returns the backend quota for embedded etcd: the given quota for ordinary writes, plus a reserve.
func EmbeddedQuota(quota int64) int64 { return min(quota+reserveFor(quota), etcd.MaxQuotaBackendBytes) }

// quotaSource keeps the database below etcd's quota. At the quota, etcd would reject all writes regardless of priority.
type quotaSource struct {
	Config

	// compactedRevision is the revision that etcd should report after the last compaction. Any other revision means that there
	// have been writes since.
	compactedRevision int64
	compactedAt       time.Time
}

// limits returns two sizes. The ceiling is the database size at which ordinary writes are rejected. The reserve is the space
// between the ceiling and etcd's quota.
func (q *quotaSource) limits(status etcd.Status) (ceiling, reserve int64) {
	quota := status.QuotaBytes
	if quota == 0 && q.QuotaBytes >= etcd.MinQuotaBackendBytes { // old etcd versions do not report their quota
		quota = q.QuotaBytes
	}
	if quota <= 0 {
		return 0, 0
	}
	ceiling = quota - min(reserveFor(quota), quota/2)
	if q.Embedded {
		ceiling = min(q.QuotaBytes, quota-reserveFor(q.QuotaBytes))
	}
	return ceiling, quota - ceiling
}

func isAlarmed(status etcd.Status) bool {
	return slices.Contains(status.Alarms, pb.AlarmType_NOSPACE.String())
}

func (q *quotaSource) read(ctx context.Context) (reading, bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), statusTimeout)
	defer cancel()
	status, err := q.Database.Status(ctx)
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Failed to read the size of the etcd database", "err", err)
		return reading{}, false
	}
	ceiling, reserve := q.limits(status)
	// etcd's quota applies to the whole file, including free pages. Therefore count free pages as used, except for an allowance
	// of half the reserve.
	used := max(status.InUseBytes, status.DatabaseBytes-reserve/2)
	if isAlarmed(status) {
		used = max(used, ceiling+reserve)
	}
	return reading{used: used, ceilings: [numPriorities]int64{ordinary: ceiling, maintenance: ceiling + reserve/4, essential: ceiling + reserve}}, true
}

func (q *quotaSource) reclaim(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, maintenanceTimeout)
	defer cancel()
	if err := q.compactAndDefragment(ctx); err != nil {
		klog.FromContext(ctx).Error(err, "Failed to reclaim space in the etcd database")
	}
}

func (q *quotaSource) compactAndDefragment(ctx context.Context) error {
	status, err := q.Database.Status(ctx)
	if err != nil || !q.Reclaim || (status.Revision == q.compactedRevision && time.Since(q.compactedAt) < recompactAfter) {
		return err
	}
	if err := q.Database.Compact(ctx); err != nil {
		return err
	}
	q.compactedRevision, q.compactedAt = status.Revision+1, time.Now()
	if status, err = q.Database.Status(ctx); err != nil {
		return err
	}
	// Defragmentation blocks etcd, so it runs only if writes are being rejected because of free pages.
	ceiling, reserve := q.limits(status)
	file, inUse := status.DatabaseBytes-reserve/2, status.InUseBytes+reserve/8
	if (file > inUse && file+maxEntryBytes > ceiling) || (isAlarmed(status) && inUse < ceiling+reserve) {
		klog.FromContext(ctx).Info("Defragmenting the etcd database, which is close to its quota", "databaseBytes", status.DatabaseBytes, "inUseBytes", status.InUseBytes)
		return q.Database.Defragment(ctx)
	}
	return nil
}

func (q *quotaSource) refusal(size, used, ceiling int64) error {
	remedy := "raise --etcd-quota-bytes"
	if !q.Embedded {
		remedy = "defragment etcd or raise its --quota-backend-bytes"
	}
	return insufficientStorage("database space exceeded: this write needs %s beyond the %s in use, and the etcd quota allows %d MiB in total. "+
		"The rest is reserved for revoking and deleting. Delete objects, or %s", describeSize(size), describeSize(used), ceiling>>20, remedy)
}
