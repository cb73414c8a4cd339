// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"
)

const smallPage = 1000

// smallPages shortens the pages of lists that belong to no request. Every few minutes, k8s.io/apiserver compares each watch cache
// with etcd in pages of 10,000 objects. Such a page of CSRs takes 100 MiB, which would count toward the memory limit.
type smallPages struct{ storage.Interface }

// GetList implements storage.Interface.
func (s smallPages) GetList(ctx context.Context, key string, opts storage.ListOptions, list runtime.Object) error {
	if _, isRequest := request.RequestInfoFrom(ctx); !isRequest {
		opts.Predicate.Limit = min(opts.Predicate.Limit, smallPage)
	}
	return s.Interface.GetList(ctx, key, opts, list)
}
