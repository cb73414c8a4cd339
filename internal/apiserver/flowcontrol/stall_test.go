// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// slowClient accepts stallChunk bytes at a time, with a delay for each chunk. Like a stalled HTTP/2 connection, it ignores write
// deadlines.
type slowClient struct {
	http.ResponseWriter
	delay  time.Duration
	closed chan struct{}
}

func (c slowClient) Write(data []byte) (int, error) {
	select {
	case <-c.closed:
		return 0, io.ErrClosedPipe
	case <-time.After(c.delay * time.Duration(len(data)/stallChunk)):
		return len(data), nil
	}
}

func TestStallWriter(t *testing.T) {
	const size = 10 * stallChunk
	for name, test := range map[string]struct {
		delay, queuedAfter, took time.Duration
		written                  int
	}{
		"slow":                  {3 * time.Second, 0, 30 * time.Second, size},
		"stalled":               {time.Minute, 0, 5 * time.Second, 0},
		"stalled, queued later": {time.Minute, 19500 * time.Millisecond, 21 * time.Second, 0},
		"stalled, none queued":  {time.Minute, time.Hour, 10 * time.Minute, size},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				client := slowClient{delay: test.delay, closed: make(chan struct{})}
				w := &stallWriter{ResponseWriter: client, queued: new(atomic.Int32), closeConnection: func() { close(client.closed) }}
				defer time.AfterFunc(test.queuedAfter, func() { w.queued.Add(1) }).Stop()
				began := time.Now()
				written, err := w.Write(make([]byte, size))
				if took := time.Since(began); written != test.written || took != test.took || (err == nil) != (written == size) {
					t.Errorf("wrote %d bytes in %s, want %d in %s: %v", written, took, test.written, test.took, err)
				}
			})
		})
	}
}
