// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/server"
)

// slowServer is a fake server that becomes ready after a delay. Until then, WaitReady times out with the configured error.
type slowServer struct {
	ready   <-chan time.Time
	waiting error
}

func (s slowServer) WaitReady(ctx context.Context) error {
	select {
	case <-s.ready:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("not ready: %w: %w", ctx.Err(), s.waiting)
	}
}

type failingServer struct{ err error }

func (s failingServer) WaitReady(context.Context) error { return s.err }

func TestAwaitReady(t *testing.T) {
	t.Parallel()
	unready := &server.UnreadyError{Status: "500 Internal Server Error", Body: "[+]ping ok\n[-]etcd failed: reason withheld\n[-]informer-sync failed: reason withheld\nreadyz check failed\n"}
	for name, test := range map[string]struct {
		waiting error
		want    string
	}{
		"checks fail":       {unready, `"msg"="Still waiting to be ready" "error"=null "failing"=["etcd" "informer-sync"]`},
		"nothing is served": {errors.New("no answer yet"), `"msg"="Still waiting to be ready" "error"="not ready: context deadline exceeded: no answer yet"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var logged []string
				logger := funcr.New(func(_, args string) { logged = append(logged, args) }, funcr.Options{})
				// The delay is long enough to show that awaitReady has no timeout of its own.
				s := slowServer{ready: time.After(10*time.Minute + time.Second), waiting: test.waiting}
				if err := awaitReady(klog.NewContext(t.Context(), logger), s); err != nil {
					t.Errorf("awaitReady returned %v, want nil", err)
				}
				if len(logged) != 60 {
					t.Fatalf("logged %d progress messages in ten minutes, want 60", len(logged))
				}
				if diff := cmp.Diff(test.want, logged[0]); diff != "" {
					t.Errorf("log entry (-want +got):\n%s", diff)
				}
			})
		})
	}
}

func TestAwaitReadyEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		begun := time.Now()
		if err := awaitReady(ctx, slowServer{waiting: errors.New("still starting")}); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("error is %v, want context.DeadlineExceeded", err)
		}
		if took := time.Since(begun); took != time.Second {
			t.Errorf("waited for %s, want 1s", took)
		}
	})
	unable := errors.New("unable")
	if err := awaitReady(t.Context(), failingServer{unable}); !errors.Is(err, unable) {
		t.Errorf("error is %v, want %v", err, unable)
	}
}
