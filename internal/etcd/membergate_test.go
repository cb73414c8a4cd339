// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestGate(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	address := listener.Addr().String()
	var own, other error
	g := newMemberGate(map[string]memberCheck{
		address:      func(context.Context) error { return own },
		"other:2379": func(context.Context) error { return other },
	})
	first, err := g.Dial(t.Context(), "tcp", address)
	require.NoError(t, err)
	failure := errors.New("no leader")
	for _, step := range []struct {
		name          string
		own, other    error
		rounds        int
		open, connect bool
	}{
		{"healthy", nil, nil, 1, true, true},
		{"replaced since the last round", failure, nil, 0, true, false},
		{"one failure", failure, nil, 1, true, false},
		{"no quorum", failure, failure, 3, true, true},
		{"the end of an election", failure, nil, 1, true, false},
		{"a second failure", failure, nil, 1, false, false},
		{"recovered", nil, nil, 1, false, true},
	} {
		own, other = step.own, step.other
		for range step.rounds {
			g.checkAll(t.Context())
		}
		if _, err := first.Write([]byte{0}); (err == nil) != step.open {
			t.Errorf("%s: a write returned %v, want an open connection: %t", step.name, err, step.open)
		}
		timeout := 50 * time.Millisecond
		if step.connect {
			timeout = require.Timeout
		}
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		next, err := g.Dial(ctx, "tcp", address)
		cancel()
		if (err == nil) != step.connect {
			t.Errorf("%s: Dial returned %v, want a connection: %t", step.name, err, step.connect)
		}
		if err == nil {
			require.NoError(t, next.Close())
		}
	}
}
