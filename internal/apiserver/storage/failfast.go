// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/klog/v2"
)

const (
	readUnavailable  = "etcd can't be reached"
	writeUnavailable = readUnavailable + "; the write may still have been committed"
)

var errOutage = errors.New("etcd is down")

// failFastStorage returns 503 when etcd is down. Otherwise requests would hang until their timeout, delay shutdown, and block
// clients that visit every resource of a cluster, such as the namespace controller.
type failFastStorage struct {
	storage.Interface
	detector *outageDetector
}

// WithFailFast makes requests fail with 503 while the backend's health checks find etcd unreachable, unresponsive or
// without a quorum.
func WithFailFast(decorate generic.StorageDecorator, checks []healthz.HealthChecker) generic.StorageDecorator {
	detector := &outageDetector{checks: checks}
	return Wrap(decorate, func(s storage.Interface) storage.Interface { return failFastStorage{Interface: s, detector: detector} })
}

// FailFast returns a function that does the same for a request that goes to etcd directly.
func FailFast(checks []healthz.HealthChecker) func(context.Context, func(context.Context) error) error {
	return failFastStorage{detector: &outageDetector{checks: checks}}.read
}

func (s failFastStorage) write(ctx context.Context, request func(context.Context) error) error {
	return s.do(ctx, writeUnavailable, request)
}

func (s failFastStorage) read(ctx context.Context, request func(context.Context) error) error {
	return s.do(ctx, readUnavailable, request)
}

func (s failFastStorage) do(ctx context.Context, message string, request func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer s.cancelOnOutage(ctx, cancel).Stop()
	err := request(ctx)
	if err != nil && s.endedByOutage(ctx, err) {
		klog.FromContext(ctx).Info("Returning 503 for a failed etcd request", "err", err)
		return apierrors.NewServiceUnavailable(message)
	}
	return err
}

// endedByOutage reports whether a request failed because etcd, or the member that had the request, is down. etcd's own error would
// become a 500. The watch cache returns 429 when it loses its etcd watch, but also for other reasons.
func (s failFastStorage) endedByOutage(ctx context.Context, err error) bool {
	if isUnavailable(err) || (apierrors.IsTooManyRequests(err) && s.detector.confirmOutage(ctx)) {
		return true
	}
	return errors.Is(context.Cause(ctx), errOutage)
}

// cancelOnOutage calls cancel if an etcd outage is detected before pendingCtx is done. The caller must stop the returned timer.
func (s failFastStorage) cancelOnOutage(pendingCtx context.Context, cancel context.CancelCauseFunc) *time.Timer {
	return time.AfterFunc(probeInterval, func() {
		if s.detector.waitForOutage(pendingCtx) {
			cancel(errOutage)
		}
	})
}

// isUnavailable reports whether err is a lost connection, or etcd's own report of a timeout or a missing leader.
func isUnavailable(err error) bool {
	if storage.IsInternalError(err) { // a KMS plugin uses gRPC too
		return false
	}
	if etcdErr, ok := errors.AsType[rpctypes.EtcdError](err); ok {
		return etcdErr.Code() == codes.Unavailable
	}
	return status.Code(err) == codes.Unavailable
}

// Watch implements storage.Interface. Starting a watch may need a read from etcd, so it fails during an outage. An outage does
// not cancel a watch that is already established.
func (s failFastStorage) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	ctx, cancel := context.WithCancelCause(ctx) // not canceled on return, because the watch keeps using ctx
	pendingCtx, established := context.WithCancel(ctx)
	defer established()
	defer s.cancelOnOutage(pendingCtx, cancel).Stop()
	w, err := s.Interface.Watch(ctx, key, opts)
	if !s.endedByOutage(ctx, err) {
		return w, err
	}
	if err == nil { // the watch cache returns a watch even on failure, and sends the error as an event
		w.Stop()
	}
	return nil, apierrors.NewServiceUnavailable(readUnavailable)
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
