// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// requestLog records all requests but creates.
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

func TestRequestsWaitForTheCache(t *testing.T) {
	t.Parallel()
	const (
		ds     = "/apis/apps/v1/namespaces/n/daemonsets"
		none   = "?fieldSelector=metadata.name%3Dnone"
		fresh  = none + "&resourceVersionMatch=NotOlderThan&resourceVersion=7"
		cached = "GET " + ds + "/none?resourceVersion=7"
	)
	for name, tc := range map[string]struct{ steps, want requestLog }{
		"a patch after an update": {
			steps: requestLog{"PUT " + ds + "/x", "PATCH /api/v1/namespaces/n/secrets/x", "PATCH " + ds + "/x"},
			want:  requestLog{"PUT " + ds + "/x", "PATCH /api/v1/namespaces/n/secrets/x", cached, "PATCH " + ds + "/x"},
		},
		"updates after a create and a subresource": {
			steps: requestLog{"POST " + ds, "PUT " + ds + "/x/status", "PUT " + ds + "/x"},
			want:  requestLog{cached, "PUT " + ds + "/x/status", cached, "PUT " + ds + "/x"},
		},
		"a read of any version": {
			steps: requestLog{"GET /api/v1/namespaces/n?resourceVersion=0"},
			want:  requestLog{"GET /api/v1/namespaces" + none, "GET /api/v1/namespaces" + fresh, "GET /api/v1/namespaces/n?resourceVersion=0"},
		},
		"a watch by the legacy path": {
			steps: requestLog{"GET /apis/apps/v1/watch/namespaces/n/daemonsets?resourceVersion=0"},
			want:  requestLog{"GET " + ds + none, "GET " + ds + fresh, "GET /apis/apps/v1/watch/namespaces/n/daemonsets?resourceVersion=0"},
		},
		"a consistent read, and a path of no resource": {
			steps: requestLog{"POST " + ds, "GET " + ds, "GET /version?resourceVersion=0"},
			want:  requestLog{"GET " + ds, "GET /version?resourceVersion=0"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario := "shows: x\nrows: [a]\nsteps:\n"
			for i, step := range tc.steps {
				scenario += fmt.Sprintf("- {name: step %d, do: %q}\n", i, step)
			}
			corpus, err := Load(fstest.MapFS{
				"rows.yaml":         {Data: []byte("[{section: S, rows: {a: A}}]")},
				"explained.yaml":    {Data: []byte("[]")},
				"corpus/x/y/z.yaml": {Data: []byte(scenario)},
			})
			require.NoError(t, err)
			var got requestLog
			_, err = corpus.Play(t.Context(), corpus.Scenarios[0], &Target{User: func(string, ...string) (*rest.Config, error) {
				return &rest.Config{Host: "http://server", Transport: &got}, nil
			}})
			require.NoError(t, err)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("requests (-want +got):\n%s", diff)
			}
		})
	}
}
