// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

// link carries a pod's connections to one of its dependencies. While it is cut, they stay open and nothing arrives.
type link struct {
	cut atomic.Bool
	// accepted counts the connections so far, and open has those that have not ended.
	accepted atomic.Int32
	open     sync.Map
}

// relay returns a URL that leads to the target's until ctx is done. It calls target for each connection.
func (l *link) relay(ctx context.Context, target func() string) (string, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			l.accepted.Add(1)
			_, address, _ := strings.Cut(target(), "://")
			server, err := net.Dial("tcp", address)
			if err != nil {
				_ = client.Close()
				continue
			}
			l.open.Store(client, true)
			go l.copy(ctx, client, server)
			go func() {
				defer l.open.Delete(client)
				l.copy(ctx, server, client)
			}()
		}
	}()
	scheme, _, _ := strings.Cut(target(), "://")
	return scheme + "://" + listener.Addr().String(), nil
}

// disconnect closes the open connections.
func (l *link) disconnect() {
	for connection := range l.open.Range {
		_ = connection.(net.Conn).Close()
	}
}

func (l *link) copy(ctx context.Context, to io.WriteCloser, from io.Reader) {
	defer to.Close()
	buffer := make([]byte, 32<<10)
	for {
		n, readErr := from.Read(buffer)
		for l.cut.Load() && ctx.Err() == nil {
			sleep.For(ctx, 200*time.Millisecond)
		}
		if _, err := to.Write(buffer[:n]); err != nil || readErr != nil {
			return
		}
	}
}
