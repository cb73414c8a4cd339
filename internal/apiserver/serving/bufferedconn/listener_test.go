// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package bufferedconn

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestFlush(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ reads, want time.Duration }{
		"a client reads soon":      {time.Second / 2, time.Second / 2},
		"the client does not read": {time.Hour, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				client, server := net.Pipe()
				l := NewListener(nil)
				c := l.wrap(server)
				if _, err := c.Write([]byte("response")); err != nil {
					t.Fatal(err)
				}
				if err := c.Close(); err != nil {
					t.Error(err)
				}
				start := time.Now()
				go func() { time.Sleep(test.reads); _, _ = io.ReadAll(client) }()
				l.Flush(time.Second)
				if took := time.Since(start).Round(10 * time.Millisecond); took != test.want {
					t.Errorf("Flush took %v, want %v", took, test.want)
				}
				time.Sleep(time.Hour)
				synctest.Wait()
				if len(l.open) > 0 {
					t.Error("the connection is still tracked")
				}
			})
		})
	}
}

func TestResponsesAreUnchanged(t *testing.T) {
	t.Parallel()
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for i, size := range []int{1, 100, bufferSize - 1, 1, 5 * bufferSize, 1} {
			_, _ = io.WriteString(w, strings.Repeat(strconv.Itoa(i), size))
			w.(http.Flusher).Flush()
		}
	})
	get := func(useHTTP2, buffered bool) []byte {
		server := httptest.NewUnstartedServer(handler)
		server.EnableHTTP2 = useHTTP2
		if buffered {
			server.Listener = NewListener(server.Listener)
		}
		server.StartTLS()
		defer server.Close()
		response, err := server.Client().Get(server.URL)
		require.NoError(t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		return body
	}
	for _, useHTTP2 := range []bool{false, true} {
		if want, got := get(useHTTP2, false), get(useHTTP2, true); !bytes.Equal(want, got) {
			t.Errorf("HTTP/2 %t: the buffered response differs (%d bytes, want %d)", useHTTP2, len(got), len(want))
		}
	}
}
