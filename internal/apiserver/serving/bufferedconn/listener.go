// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package bufferedconn coalesces small writes to a connection into fewer system calls.
//
// Go's HTTP/2 server flushes each watch event separately. A buffer underneath the TLS layer lets one system call send all the
// events that are ready. The drawback is that write errors are reported late, and the process must call Flush before it exits.
package bufferedconn

import (
	"net"
	"sync"
	"time"
)

// Listener buffers writes to the connections that it accepts.
type Listener struct {
	net.Listener
	buffers sync.Pool

	mu   sync.Mutex
	open map[*conn]struct{}
}

// NewListener wraps listener.
func NewListener(listener net.Listener) *Listener {
	return &Listener{Listener: listener, open: map[*conn]struct{}{}, buffers: sync.Pool{New: func() any { return new([]byte) }}}
}

// Accept implements net.Listener.
func (l *Listener) Accept() (net.Conn, error) {
	raw, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.wrap(raw), nil
}

func (l *Listener) wrap(raw net.Conn) (c *conn) {
	c = newConn(raw, &l.buffers, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.open, c)
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open[c] = struct{}{}
	return c
}

// Flush waits up to timeout for all buffered data to reach the kernel.
func (l *Listener) Flush(timeout time.Duration) {
	for start := time.Now(); l.sending() && time.Since(start) < timeout; {
		time.Sleep(time.Millisecond)
	}
}

func (l *Listener) sending() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.open {
		if c.isSending() {
			return true
		}
	}
	return false
}
