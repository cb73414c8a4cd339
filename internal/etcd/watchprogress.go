// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"

	"k8s.io/apiserver/pkg/storage"
)

// withImmediateProgress requests progress as soon as a watch cache has read the revision that a consistent read must wait for. After a write to
// another resource, only a progress notification brings the cache there, and the cache itself requests one at most every 100 ms.
func withImmediateProgress(inner storage.Interface) storage.Interface { return immediate{inner} }

type immediate struct{ storage.Interface }

func (s immediate) GetCurrentResourceVersion(ctx context.Context) (uint64, error) {
	revision, err := s.Interface.GetCurrentResourceVersion(ctx)
	if err == nil {
		_ = s.RequestWatchProgress(ctx) // the cache's own requests follow
	}
	return revision, err
}
