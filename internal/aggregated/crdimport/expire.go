// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdimport

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
)

// expiringStorage makes a client relist if its resource version is ahead of the database, as one from the host's etcd usually is.
// Otherwise its watch would succeed, and miss every event until the database reaches that version.
type expiringStorage struct{ storage.Interface }

func (s expiringStorage) GetList(ctx context.Context, key string, options storage.ListOptions, list runtime.Object) error {
	if err := s.check(ctx, options.ResourceVersion); err != nil {
		return err
	}
	return s.Interface.GetList(ctx, key, options, list)
}

func (s expiringStorage) Watch(ctx context.Context, key string, options storage.ListOptions) (watch.Interface, error) {
	if err := s.check(ctx, options.ResourceVersion); err != nil {
		return nil, err
	}
	return s.Interface.Watch(ctx, key, options)
}

func (s expiringStorage) check(ctx context.Context, resourceVersion string) error {
	// The storage itself reports a malformed version.
	requested, _ := s.Versioner().ParseResourceVersion(resourceVersion)
	if requested == 0 {
		return nil
	}
	current, err := s.GetCurrentResourceVersion(ctx)
	if err == nil && requested > current {
		return apierrors.NewResourceExpired(fmt.Sprintf("resource version %d is not from this server, which is at %d", requested, current))
	}
	return err
}
