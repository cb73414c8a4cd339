// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/apiserver/pkg/storage"
)

// slowStorage takes 30 seconds to respond.
type slowStorage struct{ storage.Interface }

func (slowStorage) Get(ctx context.Context, _ string, _ storage.GetOptions, _ runtime.Object) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(30 * time.Second):
		return nil
	}
}

func TestFailFast(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		check   error
		took    time.Duration
		wantErr func(error) bool
	}{
		"etcd is unreachable": {status.Error(codes.Unavailable, "refused"), probeInterval, apierrors.IsServiceUnavailable},
		"etcd is slow": {status.FromContextError(context.DeadlineExceeded).Err(), 30 * time.Second,
			func(err error) bool { return err == nil }},
		"etcd is healthy": {nil, 30 * time.Second, func(err error) bool { return err == nil }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				check := healthz.NamedCheck("etcd", func(*http.Request) error {
					if test.check == nil {
						return nil
					}
					return fmt.Errorf("etcd at a: %w", test.check)
				})
				began := time.Now()
				err := failFastStorage{Interface: slowStorage{}, checks: []healthz.HealthChecker{check}}.Get(t.Context(), "", storage.GetOptions{}, nil)
				if took := time.Since(began); !test.wantErr(err) || took != test.took {
					t.Errorf("after %s: %v", took, err)
				}
			})
		})
	}
}
