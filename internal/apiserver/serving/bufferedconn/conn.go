// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package bufferedconn

import (
	"net"
	"os"
	"sync"
	"time"
)

const (
	// bufferSize is the number of pending bytes at which Write blocks. The bytes that are being sent do not count.
	bufferSize = 64 << 10
	// lingerTimeout is how long a client may take to receive pending data after Close.
	lingerTimeout = time.Minute
)

// conn is a net.Conn that buffers writes. A separate goroutine sends all buffered data in one batch.
//
// A send error is returned by the next Write. The write deadline applies to waiting for buffer space.
type conn struct {
	net.Conn
	buffers *sync.Pool // of *[]byte
	// onClosed is called once the underlying connection is closed.
	onClosed func()

	mu sync.Mutex
	// pending is the unsent data, or nil. While it is not nil, sending is true.
	pending *[]byte
	sending bool
	// full is true while a Write waits for buffer space.
	full     bool
	deadline time.Time
	// err, once set, is returned by every later Write.
	err error
	// closed is set by Close. lingers is true if the sending goroutine must close the underlying connection when it
	// finishes.
	closed, lingers bool
	// cond wakes a blocked Write.
	cond sync.Cond
}

func newConn(raw net.Conn, buffers *sync.Pool, onClosed func()) *conn {
	c := &conn{Conn: raw, buffers: buffers, onClosed: onClosed}
	c.cond.L = &c.mu
	return c
}

// Write implements net.Conn. It returns once data is buffered.
func (c *conn) Write(data []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.waitForSpace(); err != nil {
		return 0, err
	}
	if c.pending == nil {
		c.pending, _ = c.buffers.Get().(*[]byte)
	}
	*c.pending = append(*c.pending, data...)
	if !c.sending {
		c.sending = true
		go c.send()
	}
	return len(data), nil
}

// Read implements net.Conn.
func (c *conn) Read(data []byte) (int, error) {
	n, err := c.Conn.Read(data)
	if err != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.closed {
			err = net.ErrClosed // not the deadline error with which Close interrupted the read
		}
	}
	return n, err
}

// waitForSpace blocks until the buffer has space or the write must fail. The caller holds mu.
func (c *conn) waitForSpace() error {
	for {
		switch {
		case c.err != nil:
			return c.err
		case !c.deadline.IsZero() && !time.Now().Before(c.deadline):
			return os.ErrDeadlineExceeded
		case c.pending == nil || len(*c.pending) < bufferSize:
			return nil
		}
		stop := func() bool { return false }
		if !c.deadline.IsZero() {
			stop = time.AfterFunc(time.Until(c.deadline), c.wake).Stop
		}
		c.full = true
		c.cond.Wait()
		c.full = false
		stop()
	}
}

func (c *conn) wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cond.Broadcast()
}

// send writes to the underlying connection until nothing is pending.
func (c *conn) send() {
	if c.sendAll() {
		_ = c.Conn.Close()
		c.onClosed()
	}
}

func (c *conn) sendAll() (last bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.pending != nil {
		next := c.pending
		c.pending = nil
		c.cond.Broadcast()
		c.mu.Unlock()
		_, err := c.Conn.Write(*next)
		*next = (*next)[:0]
		c.buffers.Put(next)
		c.mu.Lock()
		if err != nil {
			c.fail(err)
			c.pending = nil
		}
	}
	c.sending = false
	return c.lingers
}

func (c *conn) fail(err error) {
	if c.err == nil {
		c.err = err
	}
	c.cond.Broadcast()
}

// SetWriteDeadline implements net.Conn.
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline = t
	c.cond.Broadcast()
	return c.err
}

// SetDeadline implements net.Conn.
func (c *conn) SetDeadline(t time.Time) error {
	if err := c.SetReadDeadline(t); err != nil {
		return err
	}
	return c.SetWriteDeadline(t)
}

// Close implements net.Conn. As with TCP, it returns immediately and pending data is still delivered. If a Write is
// blocked, Close aborts it and discards the data.
func (c *conn) Close() error {
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		return net.ErrClosed
	}
	c.closed, c.lingers = true, c.sending && !c.full
	lingers := c.lingers
	c.fail(net.ErrClosed)
	c.mu.Unlock()
	if !lingers {
		defer c.onClosed()
		return c.Conn.Close()
	}
	now := time.Now()
	// These calls fail only on a broken connection, which also stops the sending goroutine.
	_, _ = c.SetReadDeadline(now), c.Conn.SetWriteDeadline(now.Add(lingerTimeout))
	return nil
}

func (c *conn) isSending() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sending
}
