// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"fmt"
	"iter"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3/metrics"
	"k8s.io/klog/v2"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// etcd blocks writes while it counts the keys in a range, which takes half a second for a million. It does so for the
// storage metrics, and for each page of a list. The periodic tasks use the methods in this file instead.

const countPeriod = 10 * time.Second

// maxLoggedRecords limits the log lines of one scan.
const maxLoggedRecords = 10

// publishCount reports the number of records to the storage metrics and to flow control.
func (x *Index) publishCount(context.Context) {
	x.mu.RLock()
	complete, stats := x.complete, storage.Stats{ObjectCount: x.postings.records}
	x.mu.RUnlock()
	if config := x.store.config; complete && config != nil {
		metrics.UpdateStoreStats(config.GroupResource, stats, nil)
		if config.StorageObjectCountTracker != nil {
			config.StorageObjectCountTracker.Set(config.GroupResource.String(), stats)
		}
	}
}

// Scan yields all records in order of name. It logs and skips those that cannot be decoded, and ends after any other error.
func (x *Index) Scan(ctx context.Context) iter.Seq2[*pkiv1alpha1.IssuedCertificate, error] {
	return func(yield func(*pkiv1alpha1.IssuedCertificate, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		wanted, skipped := true, 0
		_, err := x.store.listRanges(ctx, x.store.prefix, x.store.rangeEnd(x.store.prefix), false, func(kv *mvccpb.KeyValue) {
			if !wanted {
				return
			}
			record, err := x.decode(ctx, kv)
			if err != nil && !isTemporary(ctx, err) {
				skipped++
				if skipped <= maxLoggedRecords {
					klog.FromContext(ctx).Error(err, "Skipping a certificate record that cannot be read; restore its encryption key, or delete it",
						"record", x.store.name(kv))
				}
				return
			} else if err != nil {
				err = fmt.Errorf("reading record %s: %w", x.store.name(kv), err)
			}
			if wanted = yield(&record, err) && err == nil; !wanted {
				cancel()
			}
		})
		if wanted && err != nil {
			yield(nil, err)
		}
	}
}
