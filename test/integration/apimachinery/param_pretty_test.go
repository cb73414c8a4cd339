// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestParamPretty checks that JSON is indented on request, and by default for interactive user agents (isPrettyPrint in
// k8s.io/apiserver).
func TestParamPretty(t *testing.T) {
	t.Parallel()
	const program = "Go-http-client/1.1"
	cases := map[string]struct {
		query, userAgent, accept string
		pretty                   bool
	}{
		"a program without the parameter":     {userAgent: program},
		"true":                                {userAgent: program, query: "pretty=true", pretty: true},
		"1":                                   {userAgent: program, query: "pretty=1", pretty: true},
		"T":                                   {userAgent: program, query: "pretty=T", pretty: true},
		"false":                               {userAgent: program, query: "pretty=false"},
		"no boolean":                          {userAgent: program, query: "pretty=yes"},
		"the first of two values counts":      {userAgent: program, query: "pretty=true&pretty=false", pretty: true},
		"empty counts as not given":           {userAgent: program, query: "pretty="},
		"a parameter with the same prefix":    {userAgent: program, query: "prettyPlease=true"},
		"as a media type parameter":           {userAgent: program, accept: "application/json;pretty=1", pretty: true},
		"a media type parameter other than 1": {userAgent: program, accept: "application/json;pretty=true"},
		"the media type parameter wins":       {userAgent: program, query: "pretty=false", accept: "application/json;pretty=1", pretty: true},
		"curl":                                {userAgent: "curl/8.5.0", pretty: true},
		"curl with pretty=false":              {userAgent: "curl/8.5.0", query: "pretty=false"},
		"curl with a non-boolean value":       {userAgent: "curl/8.5.0", query: "pretty=yes"},
		"curl with an empty value":            {userAgent: "curl/8.5.0", query: "pretty=", pretty: true},
		"Wget":                                {userAgent: "Wget/1.21", pretty: true},
		"lower-case wget is not interactive":  {userAgent: "wget/1.21"},
		"a browser":                           {userAgent: "Mozilla/5.0 (X11; Linux x86_64)", pretty: true},
		"an old browser":                      {userAgent: "Mozilla/4.0"},
		"a name with curl in the middle":      {userAgent: "libcurl/8"},
	}
	s := daemonSetFixture(t)
	name := s.new(t).Text("metadata.name")
	for caseName, tc := range cases {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			for _, path := range []string{s.path(name), s.path(name, "status"), s.listPath(), s.path("missing"), "/apis", "/apis/apps/v1", "/version"} {
				a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(path, tc.query), Accept: tc.accept,
					Header: http.Header{"User-Agent": {tc.userAgent}}})
				// /version is not an API object and is always indented.
				want := tc.pretty || path == "/version"
				if got := indented(t, a); got != want {
					t.Errorf("%s: indented = %t, want %t: %.80q", path, got, want, a.Raw)
				}
			}
		})
	}
}

func TestParamPrettyEverywhere(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, allOperations(s.reads(), s.writes(), s.deletes()), func(t *testing.T, o operation) {
			c, _, _ := o.prepare(t, s)
			path := c.Path
			c.Path = ts.WithQuery(path, "pretty=true", dryRunOf(o))
			if a := ts.MustSend(t, c, o.code()); !indented(t, a) {
				t.Errorf("pretty=true: got %.80q", a.Raw)
			}
			c.Path = ts.WithQuery(path, dryRunOf(o))
			if a := ts.MustSend(t, c, o.code()); indented(t, a) {
				t.Errorf("without the pretty parameter: got %.80q, want compact JSON", a.Raw)
			}
		})
	})
}

func TestParamPrettyOtherFormats(t *testing.T) {
	t.Parallel()
	s := csrFixture(t)
	name := s.new(t).Text("metadata.name")
	for _, accept := range []string{"application/yaml", "application/vnd.kubernetes.protobuf"} {
		plain := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.path(name), Accept: accept}, http.StatusOK)
		pretty := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.path(name), "pretty=true"), Accept: accept}, http.StatusOK)
		if diff := cmp.Diff(plain.Raw, pretty.Raw); diff != "" {
			t.Errorf("%s changed (-plain +pretty):\n%s", accept, diff)
		}
	}
	watch := ts.StartWatch(t, ts.Request{Path: s.listPath("watch=true", "pretty=true", "resourceVersion=0")})
	if got := watch.Next(t).Summary(); got != "ADDED "+name {
		t.Errorf("watch: got %s", got)
	}
}

// dryRunOf returns a dry-run query, which makes a write repeatable.
func dryRunOf(o operation) string {
	if o.method == http.MethodGet {
		return ""
	}
	return "dryRun=All"
}

// indented reports whether the body is JSON indented by two spaces. The test fails if it is neither that nor compact.
func indented(t *testing.T, a ts.Response) bool {
	t.Helper()
	var compact bytes.Buffer
	if err := json.Compact(&compact, a.Raw); err != nil {
		t.Fatalf("not JSON: %v: %.80q", err, a.Raw)
	}
	if strings.TrimSpace(string(a.Raw)) == strings.TrimSpace(compact.String()) {
		return false
	}
	var pretty bytes.Buffer
	require.NoError(t, json.Indent(&pretty, compact.Bytes(), "", "  "))
	if strings.TrimSpace(string(a.Raw)) != strings.TrimSpace(pretty.String()) {
		t.Fatalf("neither compact nor indented by two spaces: %.200q", a.Raw)
	}
	return true
}
