// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/klog/v2"
	"k8s.io/streaming/pkg/httpstream"
)

const (
	// maxSilent is the maximum number of silent connections. A connection is silent if it has never sent a request and has been idle
	// for silentAfter. Each one uses about 40 KiB, needs no credentials, and would otherwise stay open for 30 seconds.
	maxSilent   = 1000
	silentAfter = time.Second
)

// trackingListener tracks open connections. It limits the number that never send a request, and closes any that block shutdown.
type trackingListener struct {
	net.Listener
	closed atomic.Bool

	mu   sync.Mutex
	open map[*trackedConn]struct{}
	// sweeping is true while closeSilent is scheduled.
	sweeping bool
}

func newTrackingListener(listener net.Listener) *trackingListener {
	return &trackingListener{Listener: listener, open: map[*trackedConn]struct{}{}}
}

type trackedConn struct {
	net.Conn
	listener *trackingListener
	// hadRequest is true once the connection has carried a request.
	hadRequest atomic.Bool
	// waitingSince is when the pending Read began, in Unix nanoseconds, or 0. It is updated only until the first request arrives.
	waitingSince atomic.Int64
}

func (l *trackingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c := &trackedConn{Conn: conn, listener: l}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open[c] = struct{}{}
	l.startSweeping()
	return c, nil
}

// Close also makes the remaining connections end, once they are silent or after their next response. The HTTP server sends no GOAWAY
// on a connection whose TLS handshake ends after shutdown has begun, so an idle client could delay shutdown until its timeout.
func (l *trackingListener) Close() error {
	l.mu.Lock()
	l.closed.Store(true)
	l.startSweeping()
	l.mu.Unlock()
	return l.Listener.Close()
}

// silentLimit returns how many silent connections may stay open.
func (l *trackingListener) silentLimit() int {
	if l.closed.Load() {
		return 0
	}
	return maxSilent
}

// startSweeping schedules closeSilent if it may have work to do. The caller must hold l.mu.
func (l *trackingListener) startSweeping() {
	if len(l.open) > l.silentLimit() && !l.sweeping {
		l.sweeping = true
		time.AfterFunc(silentAfter, l.closeSilent)
	}
}

// closeSilent closes silent connections, longest idle first, until silentLimit remain. It reschedules itself while more
// connections than that have not carried a request. It skips the others, because the HTTP server closes those gracefully.
func (l *trackingListener) closeSilent() {
	l.mu.Lock()
	defer l.mu.Unlock()
	var unused []*trackedConn
	for c := range l.open {
		if !c.hadRequest.Load() {
			unused = append(unused, c)
		}
	}
	l.sweeping = len(unused) > l.silentLimit()
	if !l.sweeping {
		return
	}
	defer time.AfterFunc(silentAfter/3, l.closeSilent)
	type silent struct {
		net.Conn
		since int64
	}
	var found []silent
	before := time.Now().Add(-silentAfter).UnixNano()
	for _, c := range unused {
		if since := c.waitingSince.Load(); since != 0 && since < before {
			found = append(found, silent{c.Conn, since})
		}
	}
	slices.SortFunc(found, func(a, b silent) int { return cmp.Compare(a.since, b.since) })
	for _, c := range found[:max(0, len(found)-l.silentLimit())] {
		_ = c.Close() // the HTTP server's pending Read then fails, and the server closes the trackedConn
	}
}

func (c *trackedConn) Read(b []byte) (int, error) {
	if !c.hadRequest.Load() {
		c.waitingSince.Store(time.Now().UnixNano())
		defer c.waitingSince.Store(0)
	}
	return c.Conn.Read(b)
}

func (c *trackedConn) Close() error {
	c.listener.mu.Lock()
	delete(c.listener.open, c)
	c.listener.mu.Unlock()
	return c.Conn.Close()
}

// LocalAddr implements net.Conn. The returned address holds a pointer to c, so that a handler can get its connection from
// http.LocalAddrContextKey. A handler has no other way to reach its connection.
func (c *trackedConn) LocalAddr() net.Addr { return trackedAddr{c.Conn.LocalAddr(), c} }

type trackedAddr struct {
	net.Addr
	conn *trackedConn
}

// withConnectionTracking exempts a connection from the limit on silent connections once it has carried a request.
// A connection is closed after its response, whatever the status, if it was accepted near the open file limit.
// The same applies once its listener is closed, except to upgrade requests.
func withConnectionTracking(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		address, tracked := r.Context().Value(http.LocalAddrContextKey).(trackedAddr)
		if tracked {
			address.conn.hadRequest.Store(true)
		}
		// A SPDY client rejects an upgrade whose response has this header.
		draining := tracked && address.conn.listener.closed.Load() && !httpstream.IsUpgradeRequest(r)
		if draining || usesReservedConn(r) {
			w.Header().Set("Connection", "close")
		}
		next.ServeHTTP(w, r)
	})
}

// CloseConnection closes the TCP connection of a request without a TLS shutdown, which interrupts blocked writes.
func CloseConnection(r *http.Request) {
	if address, ok := r.Context().Value(http.LocalAddrContextKey).(trackedAddr); ok {
		_ = address.conn.Close()
	}
}

// closeAfter closes all connections once the timeout has passed after ctx is done. Without this, k8s.io/apiserver would wait
// forever for a client that does not read its response. closeAfter returns early if the stopped channel is closed.
func (l *trackingListener) closeAfter(ctx context.Context, timeout time.Duration, stopped <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-stopped:
		return
	}
	select {
	case <-time.After(timeout):
	case <-stopped:
		return
	}
	l.mu.Lock()
	count := len(l.open)
	l.mu.Unlock()
	klog.FromContext(ctx).Error(nil, "Closing connections that are blocking shutdown", "count", count, "after", timeout)
	l.closeAll()
}

// disconnectDelay lets the HTTP server write the last responses, which it does after their handlers have returned.
const disconnectDelay = 100 * time.Millisecond

// disconnectOn closes all connections shortly after the signal, unless the server has stopped first.
func (l *trackingListener) disconnectOn(signal, stopped <-chan struct{}) {
	select {
	case <-signal:
	case <-stopped:
		return
	}
	select {
	case <-time.After(disconnectDelay):
		l.closeAll()
	case <-stopped:
	}
}

func (l *trackingListener) closeAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.open {
		// Close the TCP connection directly, because sending the TLS close_notify alert would also block.
		_ = c.Conn.Close()
	}
}
