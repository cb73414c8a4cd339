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
	// bufferSize limits the pending bytes. Write blocks when this limit is reached. Data that is already being sent does not count.
	bufferSize = 64 << 10
	// lingerTimeout is how long a client may take to receive pending data after Close.
	lingerTimeout = time.Minute
)

// conn is a net.Conn that buffers writes. A separate goroutine sends all buffered data in one batch.
//
// If sending fails, the next Write returns the error. The write deadline limits how long Write waits for buffer space.
type conn struct {
	net.Conn
	buffers  *sync.Pool // holds *[]byte values
	onClosed func()

	mu sync.Mutex
	// pending holds the unsent data, or is nil if there is none. If pending is not nil, the sending field is true.
	pending      *[]byte
	sending      bool
	writeBlocked bool
	deadline     time.Time
	// err, once set, is returned by every later Write.
	err error
	// closed is set by Close. closeAfterSend tells the sending goroutine to close the underlying connection when it finishes.
	closed, closeAfterSend bool
	cond                   sync.Cond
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

func (c *conn) Read(data []byte) (int, error) {
	n, err := c.Conn.Read(data)
	if err != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.closed {
			err = net.ErrClosed // Close interrupts a read by setting a deadline, so hide the deadline error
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
		c.writeBlocked = true
		c.cond.Wait()
		c.writeBlocked = false
		stop()
	}
}

func (c *conn) wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cond.Broadcast()
}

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
	return c.closeAfterSend
}

func (c *conn) fail(err error) {
	if c.err == nil {
		c.err = err
	}
	c.cond.Broadcast()
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline = t
	c.cond.Broadcast()
	return c.err
}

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
	c.closed, c.closeAfterSend = true, c.sending && !c.writeBlocked
	closeAfterSend := c.closeAfterSend
	c.fail(net.ErrClosed)
	c.mu.Unlock()
	if !closeAfterSend {
		defer c.onClosed()
		return c.Conn.Close()
	}
	now := time.Now()
	// Ignore the errors. These calls fail only if the connection is broken, and then the sending goroutine stops anyway.
	_, _ = c.SetReadDeadline(now), c.Conn.SetWriteDeadline(now.Add(lingerTimeout))
	return nil
}

func (c *conn) isSending() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sending
}
