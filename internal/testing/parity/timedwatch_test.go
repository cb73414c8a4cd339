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

// busyServer needs more than a second to send the second event of a watch.
type busyServer struct{ timeouts []string }

func (s *busyServer) RoundTrip(r *http.Request) (*http.Response, error) {
	response := &http.Response{StatusCode: http.StatusCreated, Header: http.Header{"Content-Type": {"application/json"}}, Request: r}
	body := `{"type":"ADDED"}`
	if timeout := r.URL.Query().Get("timeoutSeconds"); timeout != "" {
		response.StatusCode, s.timeouts = http.StatusOK, append(s.timeouts, timeout)
		if timeout != "1" {
			body += "\n" + body
		}
	}
	response.Body = io.NopCloser(strings.NewReader(body))
	return response, nil
}

func TestWatchThatEndsTooEarlyIsRepeated(t *testing.T) {
	t.Parallel()
	type outcome struct {
		Timeouts []string
		Events   int
	}
	for name, tc := range map[string]struct {
		request  string
		recorded int
		want     outcome
	}{
		"all events in time":     {"GET /x?watch=1&timeoutSeconds=1", 1, outcome{[]string{"1"}, 1}},
		"a late event":           {"GET /x?timeoutSeconds=1&watch=1", 2, outcome{[]string{"1", "15"}, 2}},
		"a missing event":        {"GET /x?watch=1&timeoutSeconds=1", 3, outcome{[]string{"1", "15"}, 2}},
		"another timeout":        {"GET /x?watch=1&timeoutSeconds=10", 3, outcome{[]string{"10"}, 2}},
		"a request that deletes": {"DELETE /x?timeoutSeconds=1", 2, outcome{[]string{"1"}, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			corpus, err := Load(fstest.MapFS{
				"rows.yaml":         {Data: []byte("[{section: S, rows: {a: A}}]")},
				"explained.yaml":    {Data: []byte("[]")},
				"corpus/x/y/z.yaml": {Data: []byte("shows: x\nrows: [a]\nsteps: [{name: a, do: '" + tc.request + "'}]")},
			})
			require.NoError(t, err)
			server := &busyServer{}
			target := &Target{User: func(string, ...string) (*rest.Config, error) {
				return &rest.Config{Host: "http://server", Transport: server}, nil
			}}
			recorded := Exchange{Name: "a", Response: Response{Documents: make([]*Value, tc.recorded)}}
			exchanges, err := corpus.Play(t.Context(), corpus.Scenarios[0], target, recorded)
			require.NoError(t, err)
			if diff := cmp.Diff(tc.want, outcome{server.timeouts, len(exchanges[0].Response.Documents)}); diff != "" {
				t.Errorf("outcome (-want +got):\n%s", diff)
			}
		})
	}
}
