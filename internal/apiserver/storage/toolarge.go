// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"errors"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
)

// WithSizeErrors returns 413 for an object that is too large for etcd. Kubernetes' own kinds get 500, as they do from kube-apiserver.
func WithSizeErrors(decorate generic.StorageDecorator) generic.StorageDecorator {
	return Wrap(decorate, func(s storage.Interface) storage.Interface { return sizeErrors{s} })
}

type sizeErrors struct{ storage.Interface }

// Create implements storage.Interface.
func (s sizeErrors) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	return explainSize(s.Interface.Create(ctx, key, obj, out, ttl))
}

// GuaranteedUpdate implements storage.Interface.
func (s sizeErrors) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions,
	update storage.UpdateFunc, cached runtime.Object,
) error {
	return explainSize(s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, preconditions, update, cached))
}

// sendLimitText starts the error of an etcd client that refuses to send a request.
const sendLimitText = "trying to send message larger than max"

func explainSize(err error) error {
	unsent := status.Code(err) == codes.ResourceExhausted && strings.Contains(err.Error(), sendLimitText)
	if !unsent && !errors.Is(err, rpctypes.ErrRequestTooLarge) {
		return err
	}
	return sizeError{apierrors.NewRequestEntityTooLargeError(
		"the object exceeds the size limit of etcd, which is 1.5 MiB by default")}
}

type sizeError struct{ *apierrors.StatusError }

// GRPCStatus makes k8s.io/apiserver retry the write without managedFields, as it does for the original error.
func (sizeError) GRPCStatus() *status.Status {
	return status.New(codes.ResourceExhausted, sendLimitText)
}
