// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestStalledSnapshotDoesNotBlockWrites(t *testing.T) {
	t.Parallel()
	e := start(t)
	reader, writer := io.Pipe()
	defer reader.Close()
	go func() { _ = writer.CloseWithError(e.Snapshot(t.Context(), writer)) }()
	_, err := reader.Read(make([]byte, 1))
	require.NoError(t, err)

	defragmented := make(chan error, 1)
	go func() { defragmented <- e.Defragment(t.Context()) }()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 100 {
		_, err := e.client.Put(ctx, "/key", "value")
		require.NoError(t, err)
	}
	_, err = io.Copy(io.Discard, reader)
	require.NoError(t, err)
	require.NoError(t, <-defragmented)
}
