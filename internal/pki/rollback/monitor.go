// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
)

const (
	pollPeriod  = time.Second
	pollTimeout = 5 * time.Second
)

// ErrWentBack is why a server stops.
var ErrWentBack = errors.New("etcd has gone back to an earlier revision, so the server's caches are stale and it must restart")

// Monitor stops a server whose external etcd has gone back in time. Watch caches and informers ignore the revisions that
// they have already passed, so they would keep a deleted role binding, for example.
type Monitor struct {
	stale atomic.Bool
	done  chan struct{}
}

// NewMonitor returns a Monitor. The server must use either BeforeRelist or Poll, from one goroutine.
func NewMonitor() *Monitor { return &Monitor{done: make(chan struct{})} }

// Done is closed when the server must stop.
func (m *Monitor) Done() <-chan struct{} { return m.done }

// BeforeRelist returns the hook for the revocations of a server that has grants. That server stops only once the hold
// is stored, because its next process cannot tell that etcd went back.
func (m *Monitor) BeforeRelist(hold Hold) func(ctx context.Context, wentBack bool) error {
	return func(ctx context.Context, wentBack bool) error {
		select {
		case <-m.done:
			return ErrWentBack
		default:
		}
		if wentBack {
			m.stale.Store(true)
		}
		if err := hold.DetectRestore(ctx, time.Now(), wentBack); err != nil || !wentBack {
			return err
		}
		close(m.done)
		return ErrWentBack
	}
}

// Poll follows etcd's revision for a server that has no grants, until ctx is done. The key need not exist.
func (m *Monitor) Poll(ctx context.Context, kv clientv3.KV, key string) {
	var latest int64
	err := wait.PollUntilContextCancel(ctx, pollPeriod, true, func(ctx context.Context) (wentBack bool, _ error) {
		ctx, cancel := context.WithTimeout(ctx, pollTimeout)
		defer cancel()
		if response, err := kv.Get(ctx, key, clientv3.WithCountOnly()); err == nil { // readiness reports an outage
			wentBack = response.Header.Revision < latest
			latest = response.Header.Revision
		}
		return wentBack, nil
	})
	if err == nil {
		m.stale.Store(true)
		close(m.done)
	}
}

// Filter refuses every request once the caches are stale, because a shutdown can take long. The liveness probe passes, so that
// the server is not killed before it has stored the hold.
func (m *Monitor) Filter(next http.Handler, serializer runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !m.stale.Load() || r.URL.Path == "/livez" {
			next.ServeHTTP(w, r)
			return
		}
		err := apierrors.NewServiceUnavailable(ErrWentBack.Error())
		responsewriters.ErrorNegotiated(err, serializer, schema.GroupVersion{Version: "v1"}, w, r)
	})
}
