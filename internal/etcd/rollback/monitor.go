// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package rollback notices that an external etcd has gone back in time, as it does when it is restored from a snapshot.
package rollback

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
)

const (
	// wentBackKey holds the Unix time, in nanoseconds, at which a replica last saw etcd go back. The others may never see that
	// themselves, because the next writes use the lost revisions again.
	wentBackKey = "rollback.pinnace.dev/went-back"

	pollPeriod  = time.Second
	pollTimeout = 5 * time.Second
)

// ErrWentBack is why a server stops.
var ErrWentBack = errors.New("etcd has gone back to an earlier revision, so the server's caches are stale and it must restart")

// Monitor stops a server whose external etcd has gone back in time. Watch caches and informers ignore the revisions that
// they have already passed, so they would keep a deleted role binding, for example.
type Monitor struct {
	kv  clientv3.KV
	key string
	// opened is what etcd had before the server filled its caches.
	opened observation
	stale  atomic.Bool
	done   chan struct{}

	mu sync.Mutex
	// detectRestore is nil if the server has no grants.
	detectRestore func(ctx context.Context, now time.Time, wentBack bool) error
}

// observation is etcd's revision, and the value of wentBackKey.
type observation struct {
	revision, wentBackAt int64
}

// NewMonitor returns a Monitor for the replicas whose keys start with prefix. Call it before the server reads its objects.
func NewMonitor(ctx context.Context, kv clientv3.KV, prefix string) (_ *Monitor, err error) {
	m := &Monitor{kv: kv, key: prefix + wentBackKey, done: make(chan struct{})}
	if m.opened, err = m.observe(ctx); err != nil {
		return nil, fmt.Errorf("reading etcd: %w", err)
	}
	return m, nil
}

// Done is closed when the server must stop.
func (m *Monitor) Done() <-chan struct{} { return m.done }

// Stale reports whether the server refuses requests because etcd has gone back. The receiver may be nil.
func (m *Monitor) Stale() bool { return m != nil && m.stale.Load() }

// BeforeRelist returns the hook for the revocations of a server that has grants. That server stops only once
// detectRestore has stored the hold, because its next process cannot tell that etcd went back.
func (m *Monitor) BeforeRelist(detectRestore func(ctx context.Context, now time.Time, wentBack bool) error) func(context.Context, bool) error {
	m.detectRestore = detectRestore
	return func(ctx context.Context, wentBack bool) error {
		if wentBack || m.stale.Load() {
			return m.stop(ctx)
		}
		return detectRestore(ctx, time.Now(), false)
	}
}

// Poll follows etcd's revision and the reports of the other replicas, until ctx is done or the server must stop.
func (m *Monitor) Poll(ctx context.Context) {
	latest := m.opened.revision
	_ = wait.PollUntilContextCancel(ctx, pollPeriod, true, func(ctx context.Context) (stopped bool, _ error) {
		ctx, cancel := context.WithTimeout(ctx, pollTimeout)
		defer cancel()
		now, err := m.observe(ctx)
		if err == nil && now.revision < latest {
			now, err = m.observe(ctx) // one response is not enough to suspend every grant
		}
		if err == nil && (now.revision < latest || now.wentBackAt > m.opened.wentBackAt) { // readiness reports an outage
			m.stale.Store(true)
		}
		latest = max(latest, now.revision)
		return m.stale.Load() && errors.Is(m.stop(ctx), ErrWentBack), nil
	})
}

func (m *Monitor) observe(ctx context.Context) (observation, error) {
	response, err := m.kv.Get(ctx, m.key)
	if err != nil {
		return observation{}, err
	}
	out := observation{revision: response.Header.Revision}
	for _, stored := range response.Kvs {
		out.wentBackAt, _ = strconv.ParseInt(string(stored.Value), 10, 64) // the next report replaces a damaged value
	}
	return out, nil
}

// stop returns ErrWentBack once Done is closed. After any other error, it must be called again.
func (m *Monitor) stop(ctx context.Context) error {
	m.stale.Store(true)
	m.mu.Lock()
	defer m.mu.Unlock()
	select {
	case <-m.done:
		return ErrWentBack
	default:
	}
	if err := m.report(ctx); err != nil {
		return err
	}
	close(m.done)
	return ErrWentBack
}

// report always stores the hold, because an earlier report can be from a server without grants. It leaves that report, because a
// second one would restart its server again.
func (m *Monitor) report(ctx context.Context) error {
	if m.detectRestore != nil {
		if err := m.detectRestore(ctx, time.Now(), true); err != nil {
			return err
		}
	}
	now, err := m.observe(ctx)
	if err != nil || now.wentBackAt > m.opened.wentBackAt {
		return err
	}
	at := max(time.Now().UnixNano(), m.opened.wentBackAt+1)
	if _, err := m.kv.Put(ctx, m.key, strconv.FormatInt(at, 10)); !errors.Is(err, rpctypes.ErrNoSpace) {
		return err
	}
	return nil // the server must restart so that space can be freed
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
