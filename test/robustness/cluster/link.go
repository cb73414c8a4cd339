// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package cluster

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Link carries the TCP connections from one server to the etcd members.
type Link struct {
	etcd *Etcd
	flag string
	// bytesPerSecond limits the replies on each connection, unless it is zero.
	bytesPerSecond atomic.Int64
	// loss is set until the write that LoseReply waits for has been sent.
	loss atomic.Pointer[loss]

	mu    sync.Mutex
	conns []net.Conn
	cut   bool
	// flowing is a closed channel while the link works normally, and an open channel while the link is stalled.
	flowing chan struct{}
}

type loss struct {
	keyPrefix []byte
	// sent gets the connection that carried the write.
	sent chan net.Conn
}

func (c *Cluster) startLink() *Link {
	l := &Link{etcd: c.Etcd, flowing: make(chan struct{})}
	l.Heal()
	c.t.Cleanup(l.Heal)
	var urls []string
	for _, m := range c.Etcd.members {
		port := c.listen(func(_ int, client net.Conn) {
			if l.admit(client) {
				forward(&linkConn{Conn: client, link: l}, strings.TrimPrefix(m.clientURL, "http://"))
			}
		})
		urls = append(urls, fmt.Sprint("http://127.0.0.1:", port))
	}
	l.flag = "--etcd-servers=" + strings.Join(urls, ",")
	return l
}

// Cut closes all open connections, and closes every new connection until Heal is called.
func (l *Link) Cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, conn := range l.conns {
		conn.Close()
	}
	l.conns, l.cut = nil, true
}

// Stall holds back all data until Heal is called. As with dropped packets, neither side sees an error.
func (l *Link) Stall() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.flowing = make(chan struct{})
}

// Throttle limits the replies on each connection until Heal is called.
func (l *Link) Throttle(bytesPerSecond int64) { l.bytesPerSecond.Store(bytesPerSecond) }

// LoseReply calls request, and drops etcd's reply to the server's next write of a key with the given prefix. Once etcd
// has applied that write, its connection is closed. With outage, the link is cut as well, until request returns.
// The result is false if there was no such write.
func (l *Link) LoseReply(keyPrefix string, outage bool, request func()) (lost bool) {
	ctx, cancel := context.WithCancel(l.etcd.cluster.t.Context())
	defer cancel()
	applied := l.etcd.members[0].client.Watch(ctx, keyPrefix, clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	<-applied // the watch is open
	sent := make(chan net.Conn, 1)
	l.loss.Store(&loss{keyPrefix: []byte(keyPrefix), sent: sent})
	var wg sync.WaitGroup
	wg.Go(func() {
		select {
		case conn := <-sent:
			defer conn.Close()
			if lost = len((<-applied).Events) > 0; lost && outage {
				l.Cut()
			}
		case <-ctx.Done():
		}
	})
	request()
	l.loss.Store(nil)
	cancel()
	wg.Wait()
	l.Heal()
	return lost
}

// Heal restores the link after a call to Cut, Stall or Throttle.
func (l *Link) Heal() {
	l.Throttle(0)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut = false
	select {
	case <-l.flowing:
	default:
		close(l.flowing)
	}
}

func (l *Link) admit(conn net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut {
		conn.Close()
		return false
	}
	l.conns = append(l.conns, conn)
	return true
}

func (l *Link) awaitFlow() {
	l.mu.Lock()
	flowing := l.flowing
	l.mu.Unlock()
	<-flowing
}

type linkConn struct {
	net.Conn
	link *Link
	// dropping is set once the connection delivers no more replies.
	dropping atomic.Bool
}

func (c *linkConn) Read(p []byte) (int, error) {
	defer c.link.awaitFlow()
	n, err := c.Conn.Read(p)
	// A write names its key in both the condition and the operation of a transaction. A read names it once.
	loss := c.link.loss.Load()
	if loss != nil && bytes.Count(p[:n], loss.keyPrefix) > 1 && c.link.loss.CompareAndSwap(loss, nil) {
		c.dropping.Store(true)
		loss.sent <- c.Conn
	}
	return n, err
}

func (c *linkConn) Write(p []byte) (int, error) {
	c.link.awaitFlow()
	if c.dropping.Load() {
		return len(p), nil
	}
	if rate := c.link.bytesPerSecond.Load(); rate != 0 {
		time.Sleep(time.Duration(len(p)) * time.Second / time.Duration(rate))
	}
	return c.Conn.Write(p)
}
