// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type slowStorage struct{ storage.Interface }

func (slowStorage) Get(ctx context.Context, _ string, _ storage.GetOptions, _ runtime.Object) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(30 * time.Second):
		return nil
	}
}

// Watch returns no error if ctx is canceled. It stops the returned watch instead, as the watch cache does.
func (s slowStorage) Watch(ctx context.Context, key string, _ storage.ListOptions) (watch.Interface, error) {
	_ = s.Get(ctx, key, storage.GetOptions{}, nil)
	w := watch.NewFake()
	context.AfterFunc(ctx, w.Stop)
	return w, nil
}

// newFailFast returns a failFastStorage that wraps a slowStorage. The check function is its health check, and receives the time
// that has elapsed since newFailFast was called.
func newFailFast(check func(elapsed time.Duration) error) failFastStorage {
	began := time.Now()
	named := healthz.NamedCheck("etcd", func(*http.Request) error { return check(time.Since(began)) })
	return failFastStorage{Interface: slowStorage{}, detector: &outageDetector{checks: []healthz.HealthChecker{named}}}
}

func healthy(time.Duration) error { return nil }

func refused(time.Duration) error {
	return fmt.Errorf("etcd at a: %w", status.Error(codes.Unavailable, "refused"))
}

// timesOutIf simulates a health check. If its argument is true, it waits for the check's timeout and then fails.
func timesOutIf(down bool) error {
	if !down {
		return nil
	}
	time.Sleep(2 * time.Second)
	return status.FromContextError(context.DeadlineExceeded).Err()
}

func TestFailFast(t *testing.T) {
	t.Parallel()
	const s = time.Second
	for name, test := range map[string]struct {
		check func(time.Duration) error
		// took is the expected duration of each consecutive request.
		took        []time.Duration
		unavailable bool
	}{
		"etcd is unreachable":  {refused, []time.Duration{probeInterval}, true},
		"etcd has no quorum":   {func(time.Duration) error { return timesOutIf(true) }, []time.Duration{7 * s, 4 * s}, true},
		"etcd elects a leader": {func(at time.Duration) error { return timesOutIf(at < 4*s) }, []time.Duration{30 * s}, false},
		"etcd is slow":         {func(at time.Duration) error { return timesOutIf(at%(4*s) == 2*s) }, []time.Duration{30 * s}, false},
		"etcd is healthy":      {healthy, []time.Duration{30 * s}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				store := newFailFast(test.check)
				for _, want := range test.took {
					began := time.Now()
					err := store.Get(t.Context(), "", storage.GetOptions{}, nil)
					if took := time.Since(began); took != want || (err != nil) != test.unavailable || (err != nil && !apierrors.IsServiceUnavailable(err)) {
						t.Errorf("after %s, want %s: %v", took, want, err)
					}
				}
				time.Sleep(time.Minute) // let the last check finish
			})
		})
	}
}

func TestSeparateElectionsAreNoOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		detector := newFailFast(func(time.Duration) error { return timesOutIf(true) }).detector
		for i := range 2 {
			if detector.probe(t.Context()) {
				t.Errorf("isolated health check failure %d was reported as an outage", i)
			}
			time.Sleep(time.Hour)
		}
	})
}

func TestWriteToAFailedMemberIs503(t *testing.T) {
	t.Parallel()
	closed := status.Error(codes.Unavailable, "error reading from server: use of closed network connection")
	for name, check := range map[string]func(time.Duration) error{"an outage": refused, "other members respond": healthy} {
		for _, cause := range []error{closed, rpctypes.ErrTimeout, rpctypes.ErrLeaderChanged} {
			err := newFailFast(check).write(t.Context(), func(context.Context) error { return cause })
			if !apierrors.IsServiceUnavailable(err) || err.Error() != writeUnavailable {
				t.Errorf("%s: got %v, want 503", name, err)
			}
		}
	}
	encryption := storage.NewInternalError(closed)
	if err := newFailFast(healthy).write(t.Context(), func(context.Context) error { return encryption }); !errors.Is(err, encryption) {
		t.Errorf("got %v, want the error of the KMS plugin", err)
	}
}

// unreadyCache responds like a watch cache that has lost its etcd watch.
type unreadyCache struct{ storage.Interface }

func (unreadyCache) GetList(context.Context, string, storage.ListOptions, runtime.Object) error {
	return apierrors.NewTooManyRequests("storage is (re)initializing", 1)
}

func (c unreadyCache) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	return nil, c.GetList(ctx, key, opts, nil)
}

func TestUnreadyCacheIs503OnlyDuringAnOutage(t *testing.T) {
	t.Parallel()
	for _, down := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			store := newFailFast(func(time.Duration) error { return timesOutIf(down) })
			store.Interface = unreadyCache{}
			listErr := store.GetList(t.Context(), "", storage.ListOptions{}, nil)
			_, watchErr := store.Watch(t.Context(), "", storage.ListOptions{})
			for _, err := range []error{listErr, watchErr} {
				if apierrors.IsServiceUnavailable(err) != down || apierrors.IsTooManyRequests(err) == down {
					t.Errorf("etcd down = %t: got %v, want 503 if etcd is down and 429 otherwise", down, err)
				}
			}
			time.Sleep(time.Minute) // let the last check finish
		})
	}
}

func TestFailFastWatch(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		store := newFailFast(func(at time.Duration) error { return timesOutIf(at > time.Minute) })
		established, err := store.Watch(t.Context(), "", storage.ListOptions{})
		require.NoError(t, err)
		time.Sleep(time.Hour)
		if _, err := store.Watch(t.Context(), "", storage.ListOptions{}); !apierrors.IsServiceUnavailable(err) {
			t.Errorf("a new watch got %v, want 503", err)
		}
		select {
		case <-established.ResultChan():
			t.Error("the outage ended an established watch")
		default:
		}
	})
}
