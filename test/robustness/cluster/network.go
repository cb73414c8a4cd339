// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package cluster

import (
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
)

// peerNetwork carries the HTTP requests between etcd members. A member is identified by the URL of its proxy.
type peerNetwork struct {
	mu       sync.Mutex
	isolated string
	// cancels holds, for each member, the functions that cancel its requests in both directions. Most are long-lived streams.
	cancels map[string][]context.CancelFunc
}

// startProxy starts a proxy to a member's peer URL, and returns the URL that the member must advertise.
func (n *peerNetwork) startProxy(c *Cluster, peerURL string) string {
	target, err := url.Parse(peerURL)
	c.check(err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.FlushInterval, proxy.ErrorLog = -1, log.New(io.Discard, "", 0)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		// etcd names the sender of every Raft request in this header.
		n.track(cancel, r.Header.Get("X-PeerURLs"), "http://"+r.Host)
		proxy.ServeHTTP(w, r.WithContext(ctx))
	}))
	c.t.Cleanup(server.Close)
	return server.URL
}

// track arranges for the cancel function to be called as soon as any of the given members is isolated.
func (n *peerNetwork) track(cancel context.CancelFunc, members ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, member := range members {
		switch member {
		case "":
		case n.isolated:
			cancel()
		default:
			n.cancels[member] = append(n.cancels[member], cancel)
		}
	}
}

// isolate cuts off one member, or none if member is empty.
func (n *peerNetwork) isolate(member string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.isolated = member
	for _, cancel := range n.cancels[member] {
		cancel()
	}
	delete(n.cancels, member)
}

// startLoadBalancer stands in for a Service: it forwards each TCP connection to the next backend. It returns its port.
func (c *Cluster) startLoadBalancer(backends []string) int {
	return c.listen(func(i int, client net.Conn) { forward(client, backends[i%len(backends)]) })
}

// listen accepts TCP connections and returns the port. For each connection, it calls the serve function in a new goroutine, with
// the connection's sequence number.
func (c *Cluster) listen(serve func(int, net.Conn)) int {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	c.check(err)
	c.t.Cleanup(func() { c.check(listener.Close()) })
	go func() {
		for i := 0; ; i++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go serve(i, client)
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port
}

func forward(client net.Conn, address string) {
	defer client.Close()
	backend, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	go func() {
		defer backend.Close()
		_, _ = io.Copy(backend, client)
	}()
	_, _ = io.Copy(client, backend)
}
