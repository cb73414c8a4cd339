// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// requestLog records all requests but the one that creates the scenario's namespace.
type requestLog []string

func (l *requestLog) RoundTrip(r *http.Request) (*http.Response, error) {
	response := &http.Response{StatusCode: http.StatusCreated, Header: http.Header{"Content-Type": {"application/json"}}, Request: r}
	response.Body = io.NopCloser(strings.NewReader(`{"metadata":{"resourceVersion":"7"}}`))
	if r.Method != http.MethodPost {
		response.StatusCode = http.StatusOK
		*l = append(*l, r.Method+" "+r.URL.RequestURI())
	}
	return response, nil
}

func TestPatchWaitsForTheCache(t *testing.T) {
	t.Parallel()
	corpus, err := Load(fstest.MapFS{
		"rows.yaml":      {Data: []byte("[{section: S, rows: {a: A}}]")},
		"explained.yaml": {Data: []byte("[]")},
		"corpus/x/y/z.yaml": {Data: []byte(`
shows: x
rows: [a]
steps:
- {name: first, do: PUT /x, body: {}}
- {name: another object, do: PATCH /y, type: merge, body: {}}
- {name: second, do: PATCH /x, type: merge, body: {}}
`)},
	})
	require.NoError(t, err)
	var got requestLog
	_, err = corpus.Play(t.Context(), corpus.Scenarios[0], &Target{User: func(string, ...string) (*rest.Config, error) {
		return &rest.Config{Host: "http://server", Transport: &got}, nil
	}})
	require.NoError(t, err)
	if diff := cmp.Diff(requestLog{"PUT /x", "PATCH /y", "GET /x?resourceVersion=7", "PATCH /x"}, got); diff != "" {
		t.Errorf("requests (-want +got):\n%s", diff)
	}
}
