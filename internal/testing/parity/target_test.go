// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// fakeWatch responds to every watch with these events and keeps the stream open. With no events, it ends the stream.
type fakeWatch []string

func (w fakeWatch) RoundTrip(r *http.Request) (*http.Response, error) {
	response := &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: http.NoBody, Request: r}
	switch {
	case r.Method == http.MethodPost:
		response.StatusCode = http.StatusCreated // the response to creating the namespace
	case len(w) > 0:
		response.Body = io.NopCloser(io.MultiReader(strings.NewReader(strings.Join(w, "\n")), blockingReader{r.Context()}))
	}
	return response, nil
}

type blockingReader struct{ ctx context.Context }

func (s blockingReader) Read([]byte) (int, error) {
	<-s.ctx.Done()
	return 0, s.ctx.Err()
}

func TestUnconsumedEventsAreReported(t *testing.T) {
	t.Parallel()
	const (
		added    = `{"type":"ADDED","object":{}}`
		bookmark = `{"type":"BOOKMARK","object":{}}`
	)
	const left = "unconsumed watch events:\n"
	for name, test := range map[string]struct {
		events []string
		query  string
		steps  string
		want   string // the failures of all exchanges
	}{
		"all consumed":            {events: []string{added}, steps: "{name: a, events: w, count: 1}"},
		"one unconsumed":          {events: []string{added, added}, steps: "{name: a, events: w, count: 1}", want: left + added},
		"one unconsumed at close": {events: []string{added}, steps: "{close: w}", want: left + added},
		"one unconsumed when the watch name is reused": {
			events: []string{added}, steps: "{name: again, watch: w, do: GET /x}, {name: a, events: w, count: 1}", want: left + added,
		},
		"requested bookmarks are ignored": {
			events: []string{bookmark, added, bookmark}, query: "?allowWatchBookmarks=1", steps: "{name: a, events: w, count: 1}",
		},
		"unrequested bookmarks count": {
			events: []string{bookmark, added}, query: "?allowWatchBookmarks=false", steps: "{name: a, events: w, count: 1}", want: left + added,
		},
		"unexpected end of stream": {steps: "{close: w}", want: left + "the end: EOF"},
		"expected end of stream":   {steps: "{name: a, events: w}"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			corpus, err := Load(fstest.MapFS{
				"rows.yaml":         {Data: []byte("[{section: S, rows: {a: A}}]")},
				"explained.yaml":    {Data: []byte("[]")},
				"corpus/x/y/z.yaml": {Data: []byte("shows: x\nrows: [a]\nsteps: [{name: open, watch: w, do: 'GET /x" + test.query + "'}, " + test.steps + "]")},
			})
			require.NoError(t, err)
			scenario := corpus.Scenarios[0]
			target := &Target{User: func(string, ...string) (*rest.Config, error) {
				return &rest.Config{Host: "http://server", Transport: fakeWatch(test.events)}, nil
			}}
			var exchanges []Exchange
			// Under synctest, extraEventsWait elapses only after all events have been delivered.
			synctest.Test(t, func(t *testing.T) { exchanges, err = corpus.Play(t.Context(), scenario, target) })
			require.NoError(t, err)
			if want := corpus.Count(scenario); len(exchanges) != want {
				t.Errorf("Play returned %d exchanges, but Corpus.Count returned %d", len(exchanges), want)
			}
			var failures []string
			for _, e := range exchanges {
				if e.Response.Failure != "" {
					failures = append(failures, e.Response.Failure)
				}
			}
			if got := strings.Join(failures, "; "); got != test.want {
				t.Errorf("the failures are %q, want %q", got, test.want)
			}
		})
	}
}

// initializingServer responds with 429 a few times, like a server whose watch cache is initializing.
type initializingServer struct {
	t        *testing.T
	failures int
}

func (s *initializingServer) RoundTrip(request *http.Request) (*http.Response, error) {
	response := &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Request: request}
	body := `{"metadata":{"resourceVersion":"7"},"items":[]}`
	if version := request.URL.Query().Get("resourceVersion"); version != "" && s.failures > 0 {
		if version != "7" {
			s.t.Errorf("requested resource version %s, want 7", version)
		}
		s.failures--
		response.StatusCode, body = http.StatusTooManyRequests, `{"kind":"Status"}`
	}
	response.Body = io.NopCloser(strings.NewReader(body))
	return response, nil
}

func TestClearWaitsForTheCache(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		failures int
		fails    bool
	}{
		"ready cache":          {failures: 0},
		"cache recovers":       {failures: 5},
		"cache never recovers": {failures: 1e6, fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				server := &initializingServer{t: t, failures: test.failures}
				target := &Target{User: func(string, ...string) (*rest.Config, error) {
					return &rest.Config{Host: "http://server", Transport: server}, nil
				}}
				if err := target.Clear(t.Context()); (err != nil) != test.fails {
					t.Errorf("got error %v, want failure: %t", err, test.fails)
				}
				if server.failures > 0 && !test.fails {
					t.Errorf("Clear returned before the watch cache was ready, with %d 429 responses left", server.failures)
				}
			})
		})
	}
}

type unreachableTransport struct{}

func (unreachableTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	return nil, errors.New("dial tcp " + r.URL.Host + ": connection refused")
}

func TestFailureHasNoAddress(t *testing.T) {
	t.Parallel()
	target := &Target{User: func(string, ...string) (*rest.Config, error) {
		return &rest.Config{Host: "https://127.0.0.1:6443", Transport: unreachableTransport{}}, nil
	}}
	const want = `Get "https://<address>/x": dial tcp <address>: connection refused`
	if got := target.sendJSON(t.Context(), http.MethodGet, "/x", nil).Failure; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
