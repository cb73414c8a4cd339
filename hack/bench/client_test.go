// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"
)

// serve starts a server that handles one request at a time and fails requests for /bad. The returned map counts requests by path.
func serve(t *testing.T, each time.Duration) (c *client, seen map[string]int) {
	var mu sync.Mutex
	seen = map[string]int{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		seen[r.URL.Path]++
		time.Sleep(each)
		if r.URL.Path == "/bad" {
			http.Error(w, "this is bad", http.StatusConflict)
		}
	}))
	t.Cleanup(server.Close)
	return &client{server.Client(), server.URL}, seen
}

func numbered(n int) (all []request) {
	for i := range n {
		all = append(all, request{method: http.MethodGet, path: fmt.Sprintf("/%d", i)})
	}
	return all
}

func TestClosedLoop(t *testing.T) {
	t.Parallel()
	c, seen := serve(t, 0)
	if err := c.closedLoop(t.Context(), 7, numbered(50)); err != nil {
		t.Fatal(err)
	}
	if len(seen) != 50 || seen["/0"] != 1 || seen["/49"] != 1 {
		t.Errorf("got requests %v, want each of 50 once", seen)
	}
	err := c.closedLoop(t.Context(), 2, append(numbered(3), request{method: http.MethodPut, path: "/bad"}))
	if err == nil || !strings.Contains(err.Error(), "PUT /bad: 409 Conflict: this is bad") {
		t.Errorf("got error %v, want the 409 for PUT /bad", err)
	}
}

// The server needs 5 ms per request and gets one every millisecond. The last of 20 requests is due at 19 ms and cannot complete
// before 100 ms, so its latency must be at least 81 ms.
func TestOpenLoopCountsWaiting(t *testing.T) {
	t.Parallel()
	c, seen := serve(t, 5*time.Millisecond)
	took, err := c.openLoop(t.Context(), 1000, numbered(20))
	if err != nil {
		t.Fatal(err)
	}
	var longest time.Duration
	for _, one := range took {
		if one < 5*time.Millisecond {
			t.Errorf("got latency %v, want at least 5ms", one)
		}
		longest = max(longest, one)
	}
	if len(seen) != 20 || longest < 81*time.Millisecond {
		t.Errorf("got %d requests with maximum latency %v, want 20 and at least 81ms", len(seen), longest)
	}
	if _, err := c.openLoop(t.Context(), 1000, []request{{method: http.MethodGet, path: "/bad"}}); err == nil {
		t.Error("got no error for a failed request")
	}
}

func TestReadUntil(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		stream string
		found  bool
	}{
		"in the last line":       {"one\ntwo end\n", true},
		"before the stream ends": {"one end\ntwo\n", true},
		"nowhere":                {"one\ntwo\n", false},
	} {
		if err := readUntil(strings.NewReader(test.stream), "end"); (err == nil) != test.found {
			t.Errorf("%s: got error %v, want found = %t", name, err, test.found)
		}
	}
}

func TestFollow(t *testing.T) {
	t.Parallel()
	event := func(turn int) string { return fmt.Sprintf(`{"object":{"turn":"%d"}}`+"\n", turn) }
	since := func(turn int) time.Duration { return time.Duration(turn) }
	if got, err := follow(strings.NewReader(event(0)+event(1)), 2, since); err != nil || len(got) != 2 || got[1] != 1 {
		t.Errorf("two events: %v, %v", got, err)
	}
	for name, stream := range map[string]string{"one is missing": event(0), "out of order": event(1) + event(0)} {
		if got, err := follow(strings.NewReader(stream), 2, since); err == nil {
			t.Errorf("%s: got %v, want an error", name, got)
		}
	}
}
