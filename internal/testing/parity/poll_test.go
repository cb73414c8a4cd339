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
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// laggingServer responds to the first two GETs with 404, and to later ones with 200. The body has the number of the GET.
type laggingServer struct{ gets int }

func (s *laggingServer) RoundTrip(r *http.Request) (*http.Response, error) {
	response := &http.Response{StatusCode: http.StatusCreated, Header: http.Header{"Content-Type": {"application/json"}}, Body: http.NoBody, Request: r}
	if r.Method != http.MethodGet {
		return response, nil
	}
	s.gets++
	response.StatusCode = http.StatusOK
	if s.gets <= 2 {
		response.StatusCode = http.StatusNotFound
	}
	response.Body = io.NopCloser(strings.NewReader(fmt.Sprintf(`{"get": %d}`, s.gets)))
	return response, nil
}

func TestUntilRepeatsARequest(t *testing.T) {
	t.Parallel()
	type outcome struct {
		Gets      int
		Exchanges []string
		Err       string
	}
	for name, tc := range map[string]struct {
		fields string
		want   outcome
	}{
		"met at once":            {`until: {code: 404}`, outcome{Gets: 1}},
		"a later code":           {`until: {code: 200}`, outcome{Gets: 3}},
		"a text with a variable": {`for: {n: [5]}, until: {code: 200, contains: '"get":{n}'}`, outcome{Gets: 5}},
		"a text before the code": {`until: {code: 200, contains: get}`, outcome{Gets: 3}},
		"a name":                 {`name: a, until: {code: 200}`, outcome{Gets: 3, Exchanges: []string{`a: 200 {"get":3}`}}},
		"never met": {
			`timeout: 50ms, until: {code: 200, contains: other}`,
			outcome{Gets: 4, Err: `step: GET /x: after 50ms, want 200 with "other", got 200: {"get":4}`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			corpus, err := Load(fstest.MapFS{
				"rows.yaml":         {Data: []byte("[{section: S, rows: {a: A}}]")},
				"explained.yaml":    {Data: []byte("[]")},
				"corpus/x/y/z.yaml": {Data: []byte("shows: x\nrows: [a]\nsteps: [{do: GET /x, " + tc.fields + "}]")},
			})
			require.NoError(t, err)
			scenario, server := corpus.Scenarios[0], &laggingServer{}
			target := &Target{User: func(string, ...string) (*rest.Config, error) {
				return &rest.Config{Host: "http://server", Transport: server}, nil
			}}
			var exchanges []Exchange
			synctest.Test(t, func(t *testing.T) { exchanges, err = corpus.Play(t.Context(), scenario, target) })
			got := outcome{Gets: server.gets}
			if err != nil {
				got.Err = err.Error()
			}
			for _, e := range exchanges {
				got.Exchanges = append(got.Exchanges, fmt.Sprintf("%s: %d %s", e.Name, e.Response.Code, e.Response.compactBody()))
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("outcome (-want +got):\n%s", diff)
			}
			if count := corpus.Count(scenario); count != len(tc.want.Exchanges) {
				t.Errorf("Corpus.Count returned %d, want %d", count, len(tc.want.Exchanges))
			}
		})
	}
}
