// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package sizelimit recognizes writes that are too large for etcd.
package sizelimit

import (
	"errors"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// DefaultBytes is etcd's default limit for a request.
const DefaultBytes = 1536 << 10

// sendLimitText starts the error of an etcd client that refuses to send a request.
const sendLimitText = "trying to send message larger than max"

// Explain returns 413 for the error of a write that is too large, and any other error unchanged.
func Explain(err error) error {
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
