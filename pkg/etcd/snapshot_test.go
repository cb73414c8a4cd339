// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"io"
	"testing"
	"time"
)

func TestStalledSnapshotDoesNotBlockWrites(t *testing.T) {
	t.Parallel()
	e := start(t)
	reader, writer := io.Pipe()
	defer reader.Close()
	go func() { _ = writer.CloseWithError(e.Snapshot(t.Context(), writer)) }()
	_, err := reader.Read(make([]byte, 1))
	must(t, err)

	defragmented := make(chan error, 1)
	go func() { defragmented <- e.Defragment(t.Context()) }()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 100 {
		_, err := e.client.Put(ctx, "/key", "value")
		must(t, err)
	}
	_, err = io.Copy(io.Discard, reader)
	must(t, err)
	must(t, <-defragmented)
}
