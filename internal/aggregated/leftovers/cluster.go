// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package leftovers

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apiserver/pkg/server/healthz"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
)

// ClusterRecord remembers the cluster in which the objects of an API group were stored. In another cluster, all namespaces are
// different ones, even those that are older than the objects.
type ClusterRecord struct {
	kv       clientv3.KV
	key      string
	failFast func(context.Context, func(context.Context) error) error
	// arrived never changes once it is set, because a restore restarts the server.
	arrived atomic.Pointer[time.Time]
}

// NewClusterRecord keeps the record among the group's objects, so that a backup has both. Its key cannot be that of an object,
// because no resource name has an underscore.
func NewClusterRecord(kv clientv3.KV, checks []healthz.HealthChecker, etcdPrefix, group string) *ClusterRecord {
	return &ClusterRecord{kv: kv, key: path.Join("/", etcdPrefix, group, "host_cluster"), failFast: pinnacestorage.FailFast(checks)}
}

// storedCluster is the value of a ClusterRecord.
type storedCluster struct {
	// UID makes the value unique. A restore takes a value that equals the archived one for proof of the same database.
	UID types.UID `json:"uid"`
	// Cluster is the UID of the namespace kube-system.
	Cluster types.UID `json:"cluster"`
	// Arrived is zero if the objects are not known to have been in another cluster.
	Arrived metav1.Time `json:"arrived,omitzero"`
}

// arrival returns when the objects came to the host's cluster, or zero. The first request that needs the record writes it, so that
// neither startup nor readiness depends on it. That is early enough, because every creation needs it.
func (r *ClusterRecord) arrival(ctx context.Context, host Host) (arrived time.Time, err error) {
	if known := r.arrived.Load(); known != nil {
		return *known, nil
	}
	err = r.failFast(ctx, func(ctx context.Context) error {
		arrived, err = r.load(ctx, host)
		return err
	})
	return arrived, err
}

// load reads the record, and first replaces it if it does not name the host's cluster.
func (r *ClusterRecord) load(ctx context.Context, host Host) (time.Time, error) {
	system, err := host.namespace(ctx, metav1.NamespaceSystem)
	if err != nil || system == nil { // a new kube-apiserver serves before it has created the namespace
		return time.Time{}, err
	}
	for {
		stored, revision, err := r.read(ctx)
		if err != nil {
			return time.Time{}, err
		}
		if stored.Cluster == system.UID {
			r.arrived.Store(&stored.Arrived.Time)
			return stored.Arrived.Time, nil
		}
		next, moved := storedCluster{UID: uuid.NewUUID(), Cluster: system.UID}, revision != 0
		if moved {
			next.Arrived = metav1.NewTime(host.now())
		}
		if err := r.write(ctx, next, revision); err != nil && moved {
			return time.Time{}, err
		} else if err != nil {
			return time.Time{}, nil // reads and deletions must work while etcd is full, and the next request tries again
		}
	}
}

// read returns the revision 0 if there is no record.
func (r *ClusterRecord) read(ctx context.Context) (stored storedCluster, revision int64, _ error) {
	response, err := r.kv.Get(ctx, r.key)
	if err == nil && len(response.Kvs) > 0 {
		revision = response.Kvs[0].ModRevision
		err = json.Unmarshal(response.Kvs[0].Value, &stored)
	}
	if err != nil {
		return storedCluster{}, 0, fmt.Errorf("reading the etcd key %s: %w", r.key, err)
	}
	return stored, revision, nil
}

// write does nothing if another request has replaced the given revision.
func (r *ClusterRecord) write(ctx context.Context, next storedCluster, revision int64) error {
	value, err := json.Marshal(next)
	if err != nil {
		return err
	}
	unchanged := clientv3.Compare(clientv3.ModRevision(r.key), "=", revision)
	if _, err := r.kv.Txn(ctx).If(unchanged).Then(clientv3.OpPut(r.key, string(value))).Commit(); err != nil {
		return fmt.Errorf("writing the etcd key %s: %w", r.key, err)
	}
	return nil
}
