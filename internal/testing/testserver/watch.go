// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// WatchEvent is a decoded watch event.
type WatchEvent struct {
	Type   string         `json:"type"`
	Object map[string]any `json:"object"`
}

// Text returns the string at path in the event's object, or "".
func (e WatchEvent) Text(path string) string { return Response{Object: e.Object}.Text(path) }

// Summary returns the event type and the object's name, such as "ADDED a".
func (e WatchEvent) Summary() string {
	return strings.TrimSpace(e.Type + " " + e.Text("metadata.name"))
}

// Summaries returns the Summary of each event.
func Summaries(events []WatchEvent) []string {
	out := []string{}
	for _, e := range events {
		out = append(out, e.Summary())
	}
	return out
}

// IsInitialEventsEnd reports whether e is the bookmark that follows the initial events.
func IsInitialEventsEnd(e WatchEvent) bool {
	return e.Text(`metadata.annotations.k8s\.io/initial-events-end`) == "true"
}

// Watcher is an open watch. It reads events in the background, so that waiting for one can time out.
type Watcher struct {
	Response *http.Response
	Events   chan WatchEvent

	Err  error
	Took time.Duration
}

// StartWatch opens a JSON watch, which must succeed. The watch is closed when the test ends.
func StartWatch(t *testing.T, req Request) *Watcher {
	t.Helper()
	if req.Method == "" {
		req.Method = http.MethodGet
	}
	PrimeSharedWatch(t, req)
	start := time.Now()
	response := Open(t, req)
	t.Cleanup(func() { _ = response.Body.Close() })
	if response.StatusCode != http.StatusOK {
		raw, _ := io.ReadAll(response.Body)
		t.Fatalf("watch %s: got %d: %s", req.Path, response.StatusCode, raw)
	}
	// Buffer the events, so that w.Took measures the watch's duration correctly even if the test reads them later.
	w := &Watcher{Response: response, Events: make(chan WatchEvent, 100)}
	done := t.Context().Done()
	go func() {
		defer func() {
			w.Took = time.Since(start)
			close(w.Events)
		}()
		decoder := json.NewDecoder(bufio.NewReader(response.Body))
		for {
			var e WatchEvent
			if err := decoder.Decode(&e); err != nil {
				w.Err = err
				return
			}
			select {
			case w.Events <- e:
			case <-done:
				w.Err = errors.New("the test has ended")
				return
			}
		}
	}()
	return w
}

// Watch calls StartWatch for a path on the shared server.
func Watch(t *testing.T, path string) *Watcher {
	t.Helper()
	return WatchAs(t, path, "")
}

// WatchAs is like Watch with an Accept header.
func WatchAs(t *testing.T, path, accept string) *Watcher {
	t.Helper()
	return StartWatch(t, Request{Path: path, Accept: accept})
}

// PrimeSharedWatch opens a watch and ignores its events. The server serves identical watch requests from one shared watch, but
// only from the second request on. Call PrimeSharedWatch before opening the watch under test, so that the test covers the shared
// code path, which most watches use in production.
func PrimeSharedWatch(t *testing.T, req Request) {
	t.Helper()
	first := Open(t, req)
	t.Cleanup(func() { _ = first.Body.Close() })
}

// Next waits for the next event.
func (w *Watcher) Next(t *testing.T) WatchEvent {
	t.Helper()
	select {
	case e, ok := <-w.Events:
		if !ok {
			t.Fatalf("the watch ended while an event was expected: %v", w.Err)
		}
		return e
	case <-time.After(Timeout):
		t.Fatal("timed out waiting for a watch event")
	}
	return WatchEvent{}
}

// NextChange is like Next, but skips periodic bookmarks.
func (w *Watcher) NextChange(t *testing.T) WatchEvent {
	t.Helper()
	for {
		if e := w.Next(t); e.Type != "BOOKMARK" || IsInitialEventsEnd(e) {
			return e
		}
	}
}

// Drain returns the remaining events. The server must end the watch within Timeout.
func (w *Watcher) Drain(t *testing.T) []WatchEvent {
	t.Helper()
	var out []WatchEvent
	deadline := time.After(Timeout)
	for {
		select {
		case e, ok := <-w.Events:
			if !ok {
				if !errors.Is(w.Err, io.EOF) {
					t.Fatalf("the watch ended with error %v, want EOF", w.Err)
				}
				return out
			}
			out = append(out, e)
		case <-deadline:
			t.Fatal("the server did not end the watch")
		}
	}
}

// Until reads events until isLast returns true for one. It returns all events that it read, including that one.
func (w *Watcher) Until(t *testing.T, isLast func(WatchEvent) bool) []WatchEvent {
	t.Helper()
	var out []WatchEvent
	for {
		e := w.Next(t)
		out = append(out, e)
		if isLast(e) {
			return out
		}
	}
}
