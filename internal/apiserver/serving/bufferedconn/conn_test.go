// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package bufferedconn

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// withConn calls the test function with a conn over an unbuffered pipe, using a fake clock. It then checks that Close releases
// all resources.
func withConn(t *testing.T, test func(t *testing.T, c *conn, client net.Conn)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		onClosed := 0
		c := newConn(server, &sync.Pool{New: func() any { return new([]byte) }}, func() { onClosed++ })
		test(t, c, client)
		_, _ = c.Close(), client.Close()
		synctest.Wait()
		if _, err := server.Read(make([]byte, 1)); !errors.Is(err, io.ErrClosedPipe) || onClosed != 1 || c.isSending() {
			t.Errorf("after Close: Read error = %v, onClosed calls = %d, sending = %t; want io.ErrClosedPipe, 1, false", err, onClosed, c.isSending())
		}
	})
}

func put(t *testing.T, c *conn, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if n, err := c.Write([]byte(text)); n != len(text) || err != nil {
			t.Fatalf("Write(%.10q) = %d, %v; want a complete write", text, n, err)
		}
	}
	synctest.Wait()
}

func TestWritesAreCoalesced(t *testing.T) {
	t.Parallel()
	withConn(t, func(t *testing.T, c *conn, client net.Conn) {
		put(t, c, "a")
		put(t, c, "b", "c", "d")
		for _, want := range []string{"a", "bcd"} {
			all := make([]byte, 10)
			if n, err := client.Read(all); string(all[:n]) != want || err != nil {
				t.Errorf("the client read %q with error %v, want %q", all[:n], err, want)
			}
			synctest.Wait()
		}
		put(t, c, "e")
		if n, err := client.Read(make([]byte, 10)); n != 1 || err != nil {
			t.Errorf("Read after a pause = %d, %v; want 1 byte", n, err)
		}
	})
}

func TestBackpressure(t *testing.T) {
	t.Parallel()
	withConn(t, func(t *testing.T, c *conn, client net.Conn) {
		put(t, c, "being sent")
		put(t, c, strings.Repeat("x", bufferSize))
		result := make(chan error)
		write := func() { _, err := c.Write([]byte("more")); result <- err }
		start := time.Now()
		if err := c.SetWriteDeadline(start.Add(time.Hour)); err != nil {
			t.Error(err)
		}
		go write()
		if err := <-result; !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(start) != time.Hour {
			t.Errorf("Write to a full buffer returned %v after %v, want os.ErrDeadlineExceeded after 1h", err, time.Since(start))
		}
		if err := c.SetWriteDeadline(time.Time{}); err != nil {
			t.Error(err)
		}
		go write()
		synctest.Wait()
		if _, err := io.ReadFull(client, make([]byte, len("being sent"))); err != nil {
			t.Fatal(err)
		}
		if err := <-result; err != nil {
			t.Errorf("after draining: %v", err)
		}

		synctest.Wait()
		put(t, c, strings.Repeat("x", bufferSize))
		go write()
		synctest.Wait()
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		if err := <-result; !errors.Is(err, net.ErrClosed) {
			t.Errorf("blocked Write returned %v after Close, want net.ErrClosed", err)
		}
	})
}

func TestCloseDeliversPendingData(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		readDelay time.Duration
		want      string
	}{
		"the client reads":                      {0, "response, close_notify"},
		"the client pauses":                     {lingerTimeout - 1, "response, close_notify"},
		"the client exceeds the linger timeout": {lingerTimeout + 1, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withConn(t, func(t *testing.T, c *conn, client net.Conn) {
				put(t, c, "response")
				reading := make(chan error)
				go func() { _, err := c.Read(make([]byte, 1)); reading <- err }()
				// crypto/tls closes a connection with this sequence.
				if err := c.SetWriteDeadline(time.Now().Add(5 * time.Second)); err != nil {
					t.Error(err)
				}
				put(t, c, ", close_notify")
				if err := c.SetWriteDeadline(time.Now()); err != nil {
					t.Error(err)
				}
				if _, err := c.Write([]byte("late")); !errors.Is(err, os.ErrDeadlineExceeded) {
					t.Errorf("Write after the deadline returned %v, want os.ErrDeadlineExceeded", err)
				}
				start := time.Now()
				if err := c.Close(); err != nil || !c.isSending() {
					t.Errorf("Close() = %v, sending = %t; want nil, true", err, c.isSending())
				}
				if err := <-reading; !errors.Is(err, net.ErrClosed) || time.Since(start) > 0 {
					t.Errorf("Read returned %v after %v, want net.ErrClosed immediately", err, time.Since(start))
				}
				if _, err := c.Write([]byte("later")); !errors.Is(err, net.ErrClosed) {
					t.Errorf("Write after Close returned %v, want net.ErrClosed", err)
				}
				time.Sleep(test.readDelay)
				if got, _ := io.ReadAll(client); string(got) != test.want {
					t.Errorf("the client read %q, want %q", got, test.want)
				}
			})
		})
	}
}

func TestSendErrorFailsNextWrite(t *testing.T) {
	t.Parallel()
	withConn(t, func(t *testing.T, c *conn, client net.Conn) {
		require.NoError(t, client.Close())
		put(t, c, "lost")
		if _, err := c.Write([]byte("next")); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("the next Write returned %v, want io.ErrClosedPipe", err)
		}
	})
}

func TestDeadlineCanBeCleared(t *testing.T) {
	t.Parallel()
	withConn(t, func(t *testing.T, c *conn, client net.Conn) {
		for _, deadline := range []time.Time{time.Now(), {}} {
			require.NoError(t, c.SetDeadline(deadline))
		}
		put(t, c, "in time")
		got := make([]byte, 10)
		if n, err := client.Read(got); !bytes.Equal(got[:n], []byte("in time")) || err != nil {
			t.Errorf("the client read %q with error %v, want \"in time\"", got[:n], err)
		}
	})
}
