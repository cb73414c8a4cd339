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
	// outboxSize is how much has to wait to be sent for a connection to take no more. As much again may be on its way into the kernel.
	outboxSize = 64 << 10
	// lingering is how long a client may take to make room for what is left for it when its connection is closed. The kernel gives minutes for
	// what it has.
	lingering = time.Minute
)

// outbox is a connection that sends what is written to it a moment later. Go's HTTP/2 server writes one thing at a time, each event of each watch
// for instance, and would have the kernel wake the client each time. What is written until the goroutine that sends has its turn goes out at once.
//
// An error in sending is that of the next write. A deadline for writing is one for getting room.
type outbox struct {
	net.Conn
	buffers *sync.Pool // of *[]byte
	// left is called when the connection is closed and all has been sent.
	left func()

	lock sync.Mutex
	// waiting is what hasn't been sent, and nil when there's nothing. Somebody is sending when there is.
	waiting *[]byte
	sending bool
	// full tells that a write waits for room.
	full     bool
	deadline time.Time
	// err is why nothing can be written any more.
	err error
	// closed tells that Close has been called, and lingers that whoever sends closes the connection.
	closed, lingers bool
	// moved wakes the write that waits.
	moved sync.Cond
}

func newOutbox(connection net.Conn, buffers *sync.Pool, left func()) *outbox {
	o := &outbox{Conn: connection, buffers: buffers, left: left}
	o.moved.L = &o.lock
	return o
}

// Write implements net.Conn. It returns when the outbox has taken the data.
func (o *outbox) Write(data []byte) (int, error) {
	o.lock.Lock()
	defer o.lock.Unlock()
	if err := o.awaitRoom(); err != nil {
		return 0, err
	}
	if o.waiting == nil {
		o.waiting, _ = o.buffers.Get().(*[]byte)
	}
	*o.waiting = append(*o.waiting, data...)
	if !o.sending {
		o.sending = true
		go o.send()
	}
	return len(data), nil
}

// Read implements net.Conn.
func (o *outbox) Read(data []byte) (int, error) {
	n, err := o.Conn.Read(data)
	if err != nil {
		o.lock.Lock()
		defer o.lock.Unlock()
		if o.closed {
			err = net.ErrClosed // it may still be open for the rest of what was written
		}
	}
	return n, err
}

// awaitRoom returns when something may be written, or why not. The lock is held.
func (o *outbox) awaitRoom() error {
	for {
		switch {
		case o.err != nil:
			return o.err
		case !o.deadline.IsZero() && !time.Now().Before(o.deadline):
			return os.ErrDeadlineExceeded
		case o.waiting == nil || len(*o.waiting) < outboxSize:
			return nil
		}
		stop := func() bool { return false }
		if !o.deadline.IsZero() {
			stop = time.AfterFunc(time.Until(o.deadline), o.wake).Stop
		}
		o.full = true
		o.moved.Wait()
		o.full = false
		stop()
	}
}

func (o *outbox) wake() {
	o.lock.Lock()
	defer o.lock.Unlock()
	o.moved.Broadcast()
}

// send sends until nothing waits.
func (o *outbox) send() {
	if o.sendAll() {
		_ = o.Conn.Close()
		o.left()
	}
}

func (o *outbox) sendAll() (last bool) {
	o.lock.Lock()
	defer o.lock.Unlock()
	for o.waiting != nil {
		next := o.waiting
		o.waiting = nil
		o.moved.Broadcast()
		o.lock.Unlock()
		_, err := o.Conn.Write(*next)
		*next = (*next)[:0]
		o.buffers.Put(next)
		o.lock.Lock()
		if err != nil {
			o.fail(err)
			o.waiting = nil
		}
	}
	o.sending = false
	return o.lingers
}

func (o *outbox) fail(err error) {
	if o.err == nil {
		o.err = err
	}
	o.moved.Broadcast()
}

// SetWriteDeadline implements net.Conn.
func (o *outbox) SetWriteDeadline(t time.Time) error {
	o.lock.Lock()
	defer o.lock.Unlock()
	o.deadline = t
	o.moved.Broadcast()
	return o.err
}

// SetDeadline implements net.Conn.
func (o *outbox) SetDeadline(t time.Time) error {
	if err := o.SetReadDeadline(t); err != nil {
		return err
	}
	return o.SetWriteDeadline(t)
}

// Close implements net.Conn. Like that of a connection without an outbox, it doesn't wait until the client has what was written, nor does it keep
// that from him, unless a write waits: then it is to end that.
func (o *outbox) Close() error {
	o.lock.Lock()
	if o.closed {
		o.lock.Unlock()
		return net.ErrClosed
	}
	o.closed, o.lingers = true, o.sending && !o.full
	lingers := o.lingers
	o.fail(net.ErrClosed)
	o.lock.Unlock()
	if !lingers {
		defer o.left()
		return o.Conn.Close()
	}
	now := time.Now()
	// They fail when the connection has broken, and so does the sending.
	_, _ = o.SetReadDeadline(now), o.Conn.SetWriteDeadline(now.Add(lingering))
	return nil
}

func (o *outbox) isSending() bool {
	o.lock.Lock()
	defer o.lock.Unlock()
	return o.sending
}
