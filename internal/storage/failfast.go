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

// doubtAfter is how long a request may take until somebody looks whether etcd is there at all.
const doubtAfter = 2 * time.Second

// impatient is a storage whose requests fail soon when etcd can't be reached. The library waits for etcd as long as a request may
// last, and with it waits whoever goes through all kinds of a cluster, as the deletion of every namespace does.
type impatient struct {
	storage.Interface
	checks []healthz.HealthChecker
}

// WithFailFast makes the storages of a decorator impatient. checks are those of the backend.
func WithFailFast(decorate generic.StorageDecorator, checks []healthz.HealthChecker) generic.StorageDecorator {
	return Wrap(decorate, func(s storage.Interface) storage.Interface { return impatient{Interface: s, checks: checks} })
}

// write ends a write when etcd turns out to be away.
func (s impatient) write(ctx context.Context, request func(context.Context) error) error {
	return s.do(ctx, "etcd can't be reached; the change may have been stored all the same", request)
}

// read ends a read when etcd turns out to be away.
func (s impatient) read(ctx context.Context, request func(context.Context) error) error {
	return s.do(ctx, "etcd can't be reached", request)
}

func (s impatient) do(ctx context.Context, message string, request func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	away := apierrors.NewServiceUnavailable(message)
	defer time.AfterFunc(doubtAfter, func() {
		for !s.away(ctx) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(doubtAfter):
			}
		}
		cancel(away)
	}).Stop()
	err := request(ctx)
	if err != nil && errors.Is(context.Cause(ctx), away) {
		return away
	}
	return err
}

// away tells whether nobody answers. An etcd that is slow to answer is there.
func (s impatient) away(ctx context.Context) bool {
	for _, check := range s.checks {
		if status.Code(check.Check(new(http.Request).WithContext(ctx))) == codes.Unavailable {
			return true
		}
	}
	return false
}

// Create implements storage.Interface.
func (s impatient) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	return s.write(ctx, func(ctx context.Context) error { return s.Interface.Create(ctx, key, obj, out, ttl) })
}

// Delete implements storage.Interface.
func (s impatient) Delete(
	ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions,
	validate storage.ValidateObjectFunc, cached runtime.Object, opts storage.DeleteOptions,
) error {
	return s.write(ctx, func(ctx context.Context) error {
		return s.Interface.Delete(ctx, key, out, preconditions, validate, cached, opts)
	})
}

// Get implements storage.Interface.
func (s impatient) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	return s.read(ctx, func(ctx context.Context) error { return s.Interface.Get(ctx, key, opts, out) })
}

// GetList implements storage.Interface.
func (s impatient) GetList(ctx context.Context, key string, opts storage.ListOptions, out runtime.Object) error {
	return s.read(ctx, func(ctx context.Context) error { return s.Interface.GetList(ctx, key, opts, out) })
}

// GuaranteedUpdate implements storage.Interface.
func (s impatient) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool,
	preconditions *storage.Preconditions, update storage.UpdateFunc, cached runtime.Object,
) error {
	return s.write(ctx, func(ctx context.Context) error {
		return s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, preconditions, update, cached)
	})
}
