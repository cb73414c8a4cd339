// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package loopback_test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving/loopback"
)

func TestDialOnce(t *testing.T) {
	t.Parallel()
	const clients = 20
	var arrived, finished sync.WaitGroup
	var connections atomic.Int32
	arrived.Add(clients)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		arrived.Done()
		arrived.Wait() // the first response depends on the other requests
	}))
	server.EnableHTTP2 = true
	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	server.StartTLS()
	defer server.Close()

	wrap := loopback.DialOnce()
	for range clients {
		finished.Go(func() {
			response, err := (&http.Client{Transport: wrap(server.Client().Transport)}).Get(server.URL)
			if err == nil {
				err = response.Body.Close()
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	finished.Wait()
	if got := connections.Load(); got != 1 {
		t.Errorf("got %d connections, want 1", got)
	}
}
