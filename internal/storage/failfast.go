// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"errors"
	"net/http"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/apiserver/pkg/storage"
)

// probeInterval is the time after which a pending request checks whether etcd is reachable, and between further checks.
const probeInterval = 2 * time.Second

// failFastStorage returns 503 when etcd is unreachable. Otherwise requests would hang until their timeout, and block clients
// that visit every resource of a cluster, such as the namespace controller.
type failFastStorage struct {
	storage.Interface
	checks []healthz.HealthChecker
}

// WithFailFast makes requests fail with 503 while the backend's health checks find etcd unreachable.
func WithFailFast(decorate generic.StorageDecorator, checks []healthz.HealthChecker) generic.StorageDecorator {
	return Wrap(decorate, func(s storage.Interface) storage.Interface { return failFastStorage{Interface: s, checks: checks} })
}

// write returns 503 if etcd is unreachable. The write may still commit.
func (s failFastStorage) write(ctx context.Context, request func(context.Context) error) error {
	return s.do(ctx, "etcd can't be reached; the write may still have been committed", request)
}

// read returns 503 if etcd is unreachable.
func (s failFastStorage) read(ctx context.Context, request func(context.Context) error) error {
	return s.do(ctx, "etcd can't be reached", request)
}

func (s failFastStorage) do(ctx context.Context, message string, request func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	unavailable := apierrors.NewServiceUnavailable(message)
	defer time.AfterFunc(probeInterval, func() {
		for !s.unreachable(ctx) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(probeInterval):
			}
		}
		cancel(unavailable)
	}).Stop()
	err := request(ctx)
	if err != nil && errors.Is(context.Cause(ctx), unavailable) {
		return unavailable
	}
	return err
}

// unreachable reports whether connecting to etcd fails. A slow etcd counts as reachable.
func (s failFastStorage) unreachable(ctx context.Context) bool {
	for _, check := range s.checks {
		if status.Code(check.Check(new(http.Request).WithContext(ctx))) == codes.Unavailable {
			return true
		}
	}
	return false
}

// Create implements storage.Interface.
func (s failFastStorage) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	return s.write(ctx, func(ctx context.Context) error { return s.Interface.Create(ctx, key, obj, out, ttl) })
}

// Delete implements storage.Interface.
func (s failFastStorage) Delete(
	ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions,
	validate storage.ValidateObjectFunc, cached runtime.Object, opts storage.DeleteOptions,
) error {
	return s.write(ctx, func(ctx context.Context) error {
		return s.Interface.Delete(ctx, key, out, preconditions, validate, cached, opts)
	})
}

// Get implements storage.Interface.
func (s failFastStorage) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	return s.read(ctx, func(ctx context.Context) error { return s.Interface.Get(ctx, key, opts, out) })
}

// GetList implements storage.Interface.
func (s failFastStorage) GetList(ctx context.Context, key string, opts storage.ListOptions, out runtime.Object) error {
	return s.read(ctx, func(ctx context.Context) error { return s.Interface.GetList(ctx, key, opts, out) })
}

// GuaranteedUpdate implements storage.Interface.
func (s failFastStorage) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool,
	preconditions *storage.Preconditions, update storage.UpdateFunc, cached runtime.Object,
) error {
	return s.write(ctx, func(ctx context.Context) error {
		return s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, preconditions, update, cached)
	})
}
