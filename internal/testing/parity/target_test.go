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
)

// watched answers every watch with these events, and goes on when there are any.
type watched []string

// RoundTrip implements http.RoundTripper.
func (w watched) RoundTrip(r *http.Request) (*http.Response, error) {
	response := &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: http.NoBody, Request: r}
	switch {
	case r.Method == http.MethodPost:
		response.StatusCode = http.StatusCreated // the namespace
	case len(w) > 0:
		response.Body = io.NopCloser(io.MultiReader(strings.NewReader(strings.Join(w, "\n")), silence{r.Context()}))
	}
	return response, nil
}

// silence has nothing to read until its context ends.
type silence struct{ ctx context.Context }

// Read implements io.Reader.
func (s silence) Read([]byte) (int, error) {
	<-s.ctx.Done()
	return 0, s.ctx.Err()
}

func TestEventsThatNoStepTakesAreSeen(t *testing.T) {
	t.Parallel()
	const added, bookmark = `{"type":"ADDED","object":{}}`, `{"type":"BOOKMARK","object":{}}`
	const left = "unconsumed watch events:\n"
	for name, test := range map[string]struct {
		events []string
		query  string
		steps  string
		want   string // the failures of all exchanges
	}{
		"all are taken":              {events: []string{added}, steps: "{name: a, events: w, count: 1}"},
		"one is left":                {events: []string{added, added}, steps: "{name: a, events: w, count: 1}", want: left + added},
		"one is left when it closes": {events: []string{added}, steps: "{close: w}", want: left + added},
		"one is left when another takes its name": {
			events: []string{added}, steps: "{name: again, watch: w, do: GET /x}, {name: a, events: w, count: 1}", want: left + added,
		},
		"bookmarks that were asked for don't count": {
			events: []string{bookmark, added, bookmark}, query: "?allowWatchBookmarks=1", steps: "{name: a, events: w, count: 1}",
		},
		"bookmarks that were not do": {
			events: []string{bookmark, added}, query: "?allowWatchBookmarks=false", steps: "{name: a, events: w, count: 1}", want: left + added,
		},
		"the server ends it":              {steps: "{close: w}", want: left + "the end: EOF"},
		"the server ends it as it has to": {steps: "{name: a, events: w}"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			corpus, err := Load(fstest.MapFS{
				"rows.yaml":         {Data: []byte("[{section: S, rows: {a: A}}]")},
				"explained.yaml":    {Data: []byte("[]")},
				"corpus/x/y/z.yaml": {Data: []byte("shows: x\nrows: [a]\nsteps: [{name: open, watch: w, do: 'GET /x" + test.query + "'}, " + test.steps + "]")},
			})
			if err != nil {
				t.Fatal(err)
			}
			scenario := corpus.Scenarios[0]
			target := &Target{User: func(string, ...string) (*rest.Config, error) {
				return &rest.Config{Host: "http://server", Transport: watched(test.events)}, nil
			}}
			var exchanges []Exchange
			// In there the time for late events is over when all have come.
			synctest.Test(t, func(t *testing.T) { exchanges, err = corpus.Play(t.Context(), scenario, target) })
			if err != nil {
				t.Fatal(err)
			}
			if want := corpus.Count(scenario); len(exchanges) != want {
				t.Errorf("%d exchanges, the corpus counts %d", len(exchanges), want)
			}
			var failures []string
			for _, e := range exchanges {
				if e.Answer.Failure != "" {
					failures = append(failures, e.Answer.Failure)
				}
			}
			if got := strings.Join(failures, "; "); got != test.want {
				t.Errorf("the failures are %q, want %q", got, test.want)
			}
		})
	}
}

// recovering is a server whose cache can't answer a few times.
type recovering struct {
	t        *testing.T
	refusals int
}

// RoundTrip implements http.RoundTripper.
func (r *recovering) RoundTrip(request *http.Request) (*http.Response, error) {
	response := &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Request: request}
	body := `{"metadata":{"resourceVersion":"7"},"items":[]}`
	if version := request.URL.Query().Get("resourceVersion"); version != "" && r.refusals > 0 {
		if version != "7" {
			r.t.Errorf("asked for version %s", version)
		}
		r.refusals--
		response.StatusCode, body = http.StatusTooManyRequests, `{"kind":"Status"}`
	}
	response.Body = io.NopCloser(strings.NewReader(body))
	return response, nil
}

func TestClearWaitsForTheCache(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		refusals int
		fails    bool
	}{
		"one that works":       {refusals: 0},
		"one that recovers":    {refusals: 5},
		"one that never works": {refusals: 1e6, fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				server := &recovering{t: t, refusals: test.refusals}
				target := &Target{User: func(string, ...string) (*rest.Config, error) {
					return &rest.Config{Host: "http://server", Transport: server}, nil
				}}
				if err := target.Clear(t.Context()); (err != nil) != test.fails {
					t.Errorf("the error is %v", err)
				}
				if server.refusals > 0 && !test.fails {
					t.Errorf("the cache was not waited for: %d", server.refusals)
				}
			})
		})
	}
}

// unreachable is a server that nobody gets to.
type unreachable struct{}

// RoundTrip implements http.RoundTripper.
func (unreachable) RoundTrip(r *http.Request) (*http.Response, error) {
	return nil, errors.New("dial tcp " + r.URL.Host + ": connection refused")
}

// Why there is no answer reads the same for every server.
func TestFailureHasNoAddress(t *testing.T) {
	t.Parallel()
	target := &Target{User: func(string, ...string) (*rest.Config, error) {
		return &rest.Config{Host: "https://127.0.0.1:6443", Transport: unreachable{}}, nil
	}}
	const want = `Get "https://<address>/x": dial tcp <address>: connection refused`
	if got := target.sendJSON(t.Context(), http.MethodGet, "/x", nil).Failure; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
