// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// EtcdProxy forwards connections to etcd and can simulate an outage.
type EtcdProxy struct {
	Address, target string

	mu          sync.Mutex
	listener    net.Listener
	connections []net.Conn
}

// NewEtcdProxy returns an open proxy, which is closed when the test ends.
func NewEtcdProxy(t *testing.T, endpoint string) *EtcdProxy {
	t.Helper()
	g := &EtcdProxy{Address: "127.0.0.1:0", target: strings.TrimPrefix(endpoint, "http://")}
	g.Open(t)
	t.Cleanup(g.Close)
	return g
}

// Open accepts connections again after Close.
func (g *EtcdProxy) Open(t *testing.T) {
	t.Helper()
	listener, err := net.Listen("tcp", g.Address)
	require.NoError(t, err)
	g.mu.Lock()
	g.listener, g.Address = listener, listener.Addr().String()
	g.mu.Unlock()
	go func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", g.target)
			if err != nil {
				_ = in.Close()
				continue
			}
			g.mu.Lock()
			g.connections = append(g.connections, in, out)
			g.mu.Unlock()
			go func() { _, _ = io.Copy(in, out); _ = in.Close() }()
			go func() { _, _ = io.Copy(out, in); _ = out.Close() }()
		}
	}()
}

// Close ends all connections, and refuses new ones.
func (g *EtcdProxy) Close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	_ = g.listener.Close()
	for _, connection := range g.connections {
		_ = connection.Close()
	}
	g.connections = nil
}
