// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"k8s.io/apiserver/pkg/registry/generic"

	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage/capacity"
)

// storeLimits gives the stores of authors the limits that do not depend on etcd. See handlers.StoreConfig.
type storeLimits struct {
	generic.RESTOptionsGetter
	*capacity.Guard
	maxBytes int64
}

// LimitStore returns a decorator that adds the limits to open, and the largest size of an object.
func (l storeLimits) LimitStore(open generic.StorageDecorator) (generic.StorageDecorator, int64) {
	return patch.WithCostLimit(storage.WithShardSelectorErrors(open)), l.maxBytes
}
