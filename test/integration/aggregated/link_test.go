// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pinnace-io/pinnace/internal/process/sleep"
)

// link carries a pod's connections to one of its dependencies. While it is cut, they stay open and nothing arrives.
type link struct{ cut atomic.Bool }

// relay returns a URL that leads to the given one until ctx is done.
func (l *link) relay(ctx context.Context, url string) (string, error) {
	scheme, address, _ := strings.Cut(url, "://")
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
			server, err := net.Dial("tcp", address)
			if err != nil {
				_ = client.Close()
				continue
			}
			go l.copy(ctx, client, server)
			go l.copy(ctx, server, client)
		}
	}()
	return scheme + "://" + listener.Addr().String(), nil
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
