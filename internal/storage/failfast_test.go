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

// slow is a storage that needs half a minute.
type slow struct{ storage.Interface }

func (slow) Get(ctx context.Context, _ string, _ storage.GetOptions, _ runtime.Object) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(30 * time.Second):
		return nil
	}
}

func TestAway(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		check error
		took  time.Duration
		ends  func(error) bool
	}{
		"nobody answers: the request ends": {status.Error(codes.Unavailable, "refused"), doubtAfter, apierrors.IsServiceUnavailable},
		"etcd is slow to answer: so is the request": {status.FromContextError(context.DeadlineExceeded).Err(), 30 * time.Second,
			func(err error) bool { return err == nil }},
		"etcd answers": {nil, 30 * time.Second, func(err error) bool { return err == nil }},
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
				err := impatient{Interface: slow{}, checks: []healthz.HealthChecker{check}}.Get(t.Context(), "", storage.GetOptions{}, nil)
				if took := time.Since(began); !test.ends(err) || took != test.took {
					t.Errorf("after %s: %v", took, err)
				}
			})
		})
	}
}
