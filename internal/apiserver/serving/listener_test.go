// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type fakeConn struct {
	net.Conn
	closed bool
}

func (c *fakeConn) Close() error {
	c.closed = true
	return nil
}

func TestSilentConnectionsAreClosed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l := newTrackingListener(nil)
		add := func(silent time.Duration, used bool) *fakeConn {
			conn := &fakeConn{}
			c := &trackedConn{Conn: conn, listener: l}
			c.hadRequest.Store(used)
			if silent > 0 {
				c.waitingSince.Store(time.Now().Add(-silent).UnixNano())
			}
			l.mu.Lock()
			defer l.mu.Unlock()
			l.open[c] = struct{}{}
			return conn
		}
		reset := func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			clear(l.open)
		}
		connections := map[string]struct {
			*fakeConn
			want bool
		}{
			"longest silent":           {add(3*time.Minute, false), true},
			"second longest silent":    {add(2*time.Minute, false), true},
			"silent, within the limit": {add(30*time.Second, false), false},
			"used":                     {add(time.Hour, true), false},
			"no pending read":          {add(0, false), false},
		}
		for range maxSilent - 1 {
			add(time.Minute, false)
		}
		l.closeSilent()
		for name, c := range connections {
			if c.closed != c.want {
				t.Errorf("%s: closed is %t, want %t", name, c.closed, c.want)
			}
		}
		reset()
		var recent []*fakeConn
		for range 2 * maxSilent {
			recent = append(recent, add(silentAfter/2, false))
		}
		l.closeSilent()
		if slices.ContainsFunc(recent, func(c *fakeConn) bool { return c.closed }) {
			t.Error("a recently active connection was closed")
		}
		reset()
		time.Sleep(silentAfter)
		synctest.Wait()
		l.mu.Lock()
		if l.sweeping {
			t.Error("closeSilent is still scheduled although no connection is open")
		}
		l.mu.Unlock()
	})
}

func TestRequestMarksConnectionUsed(t *testing.T) {
	t.Parallel()
	for protocol, http2 := range map[string]bool{"HTTP/1.1": false, "HTTP/2.0": true} {
		l := newTrackingListener(nil)
		used := func() (sum int) {
			l.mu.Lock()
			defer l.mu.Unlock()
			for c := range l.open {
				if c.hadRequest.Load() {
					sum++
				}
			}
			return sum
		}
		server := httptest.NewUnstartedServer(withConnectionTracking(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if got := used(); got != 1 || r.Proto != protocol {
				t.Errorf("%s: %d connections are marked as used, want 1", r.Proto, got)
			}
		})))
		l.Listener, server.Listener, server.EnableHTTP2 = server.Listener, l, http2
		server.StartTLS()
		defer server.Close()
		if used() != 0 {
			t.Errorf("%s: a connection is marked as used before any request", protocol)
		}
		response, err := server.Client().Get(server.URL)
		require.NoError(t, err)
		_ = response.Body.Close()
	}
}

func TestDisconnectWaitsForLastResponse(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		listener := newTrackingListener(nil)
		listener.open[&trackedConn{Conn: server, listener: listener}] = struct{}{}
		drained := make(chan struct{})
		go listener.disconnectOn(drained, nil)
		go func() {
			time.Sleep(time.Minute)
			close(drained)
			time.Sleep(disconnectDelay / 2)
			_, _ = io.WriteString(server, "response")
		}()
		if got, err := io.ReadAll(client); err != nil || string(got) != "response" {
			t.Errorf("read %q and error %v until the connection closed, want the response", got, err)
		}
	})
}

// The HTTP server sends no GOAWAY on a connection whose TLS handshake ends after shutdown has begun.
func TestConnectionsEndAfterTheListenerCloses(t *testing.T) {
	t.Parallel()
	tcp, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	listener := newTrackingListener(tcp)
	defer listener.closeAll()
	client, err := new(net.Dialer).DialContext(t.Context(), "tcp", tcp.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := listener.Close(); err != nil {
		t.Fatal(err)
	}

	if err := conn.SetReadDeadline(time.Now().Add(10 * silentAfter)); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, net.ErrClosed) {
		t.Errorf("reading from a silent connection returned %v, want %v", err, net.ErrClosed)
	}

	ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, conn.LocalAddr())
	for name, test := range map[string]struct {
		protoMajor       int
		connection, want string
	}{
		"HTTP/1":  {protoMajor: 1, want: "close"},
		"HTTP/2":  {protoMajor: 2, want: "close"},
		"upgrade": {protoMajor: 1, connection: "Upgrade"},
	} {
		request := httptest.NewRequestWithContext(ctx, http.MethodGet, "/", nil)
		request.ProtoMajor = test.protoMajor
		request.Header.Set("Connection", test.connection)
		response := httptest.NewRecorder()
		withConnectionTracking(http.NotFoundHandler()).ServeHTTP(response, request)
		if got := response.Header().Get("Connection"); got != test.want {
			t.Errorf("%s: the response has the Connection header %q, want %q", name, got, test.want)
		}
	}
}

// A handler can hijack its connection, and leave it open after the server has stopped.
func TestSweepingEndsWhenAllConnectionsAreUsed(t *testing.T) {
	t.Parallel()
	l := newTrackingListener(nil)
	used := &trackedConn{Conn: &fakeConn{}, listener: l}
	used.hadRequest.Store(true)
	l.open[used] = struct{}{}
	l.closed.Store(true)
	l.closeSilent()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.sweeping {
		t.Error("closeSilent is still scheduled although no connection can become silent")
	}
}
