// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package cluster

import (
	"fmt"
	"net"
	"strings"
	"sync"
)

// Link carries the TCP connections from one server to the etcd members.
type Link struct {
	flag string

	mu    sync.Mutex
	conns []net.Conn
	cut   bool
	// flowing is a closed channel while the link works normally, and an open channel while the link is stalled.
	flowing chan struct{}
}

func (c *Cluster) startLink() *Link {
	l := &Link{flowing: make(chan struct{})}
	l.Heal()
	c.t.Cleanup(l.Heal)
	var urls []string
	for _, m := range c.Etcd.members {
		port := c.listen(func(_ int, client net.Conn) {
			if l.admit(client) {
				forward(linkConn{client, l}, strings.TrimPrefix(m.clientURL, "http://"))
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

// Heal restores the link after a call to Cut or Stall.
func (l *Link) Heal() {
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
}

func (c linkConn) Read(p []byte) (int, error) {
	defer c.link.awaitFlow()
	return c.Conn.Read(p)
}

func (c linkConn) Write(p []byte) (int, error) {
	c.link.awaitFlow()
	return c.Conn.Write(p)
}
