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
)

// withOutbox runs a test in a bubble: there net.Pipe takes what is written when somebody reads it, and time passes when everybody waits.
// Afterwards the outbox has to be closed.
func withOutbox(t *testing.T, test func(t *testing.T, o *outbox, client net.Conn)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		left := 0
		o := newOutbox(server, &sync.Pool{New: func() any { return new([]byte) }}, func() { left++ })
		test(t, o, client)
		_, _ = o.Close(), client.Close()
		synctest.Wait()
		if _, err := server.Read(make([]byte, 1)); !errors.Is(err, io.ErrClosedPipe) || left != 1 || o.isSending() {
			t.Errorf("after Close, reading the connection gives %v, it was left %d times, and something is sent: %t", err, left, o.isSending())
		}
	})
}

func put(t *testing.T, o *outbox, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if n, err := o.Write([]byte(text)); n != len(text) || err != nil {
			t.Fatalf("write %.10q: %d, %v", text, n, err)
		}
	}
	synctest.Wait()
}

func TestOutboxSendsTogetherWhatHasWaited(t *testing.T) {
	t.Parallel()
	withOutbox(t, func(t *testing.T, o *outbox, client net.Conn) {
		put(t, o, "a")
		put(t, o, "b", "c", "d")
		for _, want := range []string{"a", "bcd"} {
			all := make([]byte, 10)
			if n, err := client.Read(all); string(all[:n]) != want || err != nil {
				t.Errorf("the client gets %q and %v, want %q", all[:n], err, want)
			}
			synctest.Wait()
		}
		put(t, o, "e")
		if n, err := client.Read(make([]byte, 10)); n != 1 || err != nil {
			t.Errorf("after a pause the client gets %d bytes and %v", n, err)
		}
	})
}

func TestOutboxTakesNoMoreThanItHasRoomFor(t *testing.T) {
	t.Parallel()
	withOutbox(t, func(t *testing.T, o *outbox, client net.Conn) {
		put(t, o, "being sent")
		put(t, o, strings.Repeat("x", outboxSize))
		result := make(chan error)
		write := func() { _, err := o.Write([]byte("more")); result <- err }
		began := time.Now()
		if err := o.SetWriteDeadline(began.Add(time.Hour)); err != nil {
			t.Error(err)
		}
		go write()
		if err := <-result; !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) != time.Hour {
			t.Errorf("without room, a write gets %v after %v", err, time.Since(began))
		}
		if err := o.SetWriteDeadline(time.Time{}); err != nil {
			t.Error(err)
		}
		go write()
		synctest.Wait()
		if _, err := io.ReadFull(client, make([]byte, len("being sent"))); err != nil {
			t.Fatal(err)
		}
		if err := <-result; err != nil {
			t.Errorf("with room again: %v", err)
		}

		synctest.Wait()
		put(t, o, strings.Repeat("x", outboxSize))
		go write()
		synctest.Wait()
		if err := o.Close(); err != nil {
			t.Error(err)
		}
		if err := <-result; !errors.Is(err, net.ErrClosed) {
			t.Errorf("closed while it waits for room, a write gets %v", err)
		}
	})
}

func TestOutboxLosesNothingWhenItCloses(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		// after is how long the client does something else.
		after time.Duration
		want  string
	}{
		"the client reads": {0, "answer, farewell"},
		"it pauses":        {lingering - 1, "answer, farewell"},
		"it doesn't read for longer than anyone waits": {lingering + 1, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withOutbox(t, func(t *testing.T, o *outbox, client net.Conn) {
				put(t, o, "answer")
				reading := make(chan error)
				go func() { _, err := o.Read(make([]byte, 1)); reading <- err }()
				// That is how crypto/tls closes.
				if err := o.SetWriteDeadline(time.Now().Add(5 * time.Second)); err != nil {
					t.Error(err)
				}
				put(t, o, ", farewell")
				if err := o.SetWriteDeadline(time.Now()); err != nil {
					t.Error(err)
				}
				if _, err := o.Write([]byte("late")); !errors.Is(err, os.ErrDeadlineExceeded) {
					t.Errorf("a late write gets %v", err)
				}
				began := time.Now()
				if err := o.Close(); err != nil || !o.isSending() {
					t.Errorf("Close returns %v, and what was written is still sent: %t", err, o.isSending())
				}
				if err := <-reading; !errors.Is(err, net.ErrClosed) || time.Since(began) > 0 {
					t.Errorf("whoever reads gets %v after %v", err, time.Since(began))
				}
				if _, err := o.Write([]byte("later")); !errors.Is(err, net.ErrClosed) {
					t.Errorf("after that, a write gets %v", err)
				}
				time.Sleep(test.after)
				if got, _ := io.ReadAll(client); string(got) != test.want {
					t.Errorf("the client gets %q, want %q", got, test.want)
				}
			})
		})
	}
}

func TestOutboxTellsOfErrorsWithTheNextWrite(t *testing.T) {
	t.Parallel()
	withOutbox(t, func(t *testing.T, o *outbox, client net.Conn) {
		if err := client.Close(); err != nil {
			t.Fatal(err)
		}
		put(t, o, "lost")
		if _, err := o.Write([]byte("next")); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("the next write gets %v", err)
		}
	})
}

func TestOutboxForgetsADeadlineThatIsPutOff(t *testing.T) {
	t.Parallel()
	withOutbox(t, func(t *testing.T, o *outbox, client net.Conn) {
		for _, deadline := range []time.Time{time.Now(), {}} {
			if err := o.SetDeadline(deadline); err != nil {
				t.Fatal(err)
			}
		}
		put(t, o, "in time")
		got := make([]byte, 10)
		if n, err := client.Read(got); !bytes.Equal(got[:n], []byte("in time")) || err != nil {
			t.Errorf("the client gets %q and %v", got[:n], err)
		}
	})
}
