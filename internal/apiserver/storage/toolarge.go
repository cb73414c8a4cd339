// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/etcd/sizelimit"
)

// WithSizeErrors returns 413 for an object that is too large for etcd. Kubernetes' own kinds get 500, as they do from kube-apiserver.
func WithSizeErrors(decorate generic.StorageDecorator) generic.StorageDecorator {
	return Wrap(decorate, func(s storage.Interface) storage.Interface { return sizeErrors{s} })
}

type sizeErrors struct{ storage.Interface }

// Create implements storage.Interface.
func (s sizeErrors) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	return sizelimit.Explain(s.Interface.Create(ctx, key, obj, out, ttl))
}

// GuaranteedUpdate implements storage.Interface.
func (s sizeErrors) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions,
	update storage.UpdateFunc, cached runtime.Object,
) error {
	return sizelimit.Explain(s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, preconditions, update, cached))
}
