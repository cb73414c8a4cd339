// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"net/http"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const tooLarge = "99999999999"

func TestListResourceVersion(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		prefix := ts.UniqueName("o")
		a, b := prefix+"-a", prefix+"-b"
		s.create(t, a)
		first := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
		s.create(t, b)
		ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(a)})
		now := []string{b}
		type state struct {
			query string
			want  []string
		}
		check := func(query string, want []string) (string, error) {
			got := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(query)}, http.StatusOK)
			return got.Text("metadata.resourceVersion"), ts.DiffError(want, got.Names())
		}
		for caseName, tc := range map[string]state{
			"unset":                      {"", now},
			"empty":                      {"resourceVersion=", now},
			"empty, with a match":        {"resourceVersion=&resourceVersionMatch=", now},
			"unset, with a limit":        {"limit=5", now},
			"with watch-only parameters": {"allowWatchBookmarks=true&timeoutSeconds=1&watch=false", now},
			"with a negative timeout":    {"timeoutSeconds=-1", now},
			"unset, of one object":       {"fieldSelector=metadata.name%3D" + a, []string{}},
			"unset, of another object":   {"fieldSelector=metadata.name%3D" + b, now},
		} {
			version, err := check(tc.query, tc.want)
			if err != nil || !newer(t, version, first) {
				t.Errorf("%s: got version %s, want one after %s: %v", caseName, version, first, err)
			}
		}
		for caseName, tc := range map[string]state{
			"Exact old version":               {"resourceVersionMatch=Exact&resourceVersion=" + first, []string{a}},
			"Exact old version, with a limit": {"limit=5&resourceVersionMatch=Exact&resourceVersion=" + first, []string{a}},
			"old version, with a limit":       {"limit=5&resourceVersion=" + first, []string{a}},
			"Exact old version, one object":   {"resourceVersionMatch=Exact&resourceVersion=" + first + "&fieldSelector=metadata.name%3D" + a, []string{a}},
			"Exact old version, no objects":   {"resourceVersionMatch=Exact&resourceVersion=" + first + "&fieldSelector=metadata.name%3D" + b, []string{}},
		} {
			version, err := check(tc.query, tc.want)
			if err != nil || version != first {
				t.Errorf("%s: got version %s, want %s: %v", caseName, version, first, err)
			}
		}
		// The watch cache serves the following lists. Its data may lag, but is never older than the requested version.
		for caseName, tc := range map[string]state{
			"NotOlderThan an old version":           {"resourceVersionMatch=NotOlderThan&resourceVersion=" + first, now},
			"old version":                           {"resourceVersion=" + first, now},
			"NotOlderThan, with a limit":            {"limit=5&resourceVersionMatch=NotOlderThan&resourceVersion=" + first, now},
			"old version, one object, with a limit": {"limit=1&resourceVersion=" + first + "&fieldSelector=metadata.name%3D" + a, []string{}},
			"any":                                   {"resourceVersion=0", now},
			"NotOlderThan version 0":                {"resourceVersion=0&resourceVersionMatch=NotOlderThan", now},
			"the first":                             {"resourceVersion=1", now},
			"NotOlderThan the first version":        {"resourceVersion=1&resourceVersionMatch=NotOlderThan", now},
		} {
			require.Eventually(t, func() error {
				version, err := check(tc.query, tc.want)
				if err == nil && !newer(t, version, first) {
					t.Errorf("%s: got version %s, want one after %s", caseName, version, first)
				}
				return err
			})
		}
	})
}

func newer(t *testing.T, version, than string) bool {
	t.Helper()
	a, err := strconv.ParseUint(version, 10, 64)
	if err != nil {
		t.Fatalf("resourceVersion %q: %v", version, err)
	}
	b, err := strconv.ParseUint(than, 10, 64)
	if err != nil {
		t.Fatalf("resourceVersion %q: %v", than, err)
	}
	return a > b
}

func TestListResourceVersionErrors(t *testing.T) {
	t.Parallel()
	invalid := func(message string) ts.StatusSummary {
		return ts.StatusSummary{Code: 422, Reason: "Invalid", Message: `ListOptions.meta.k8s.io "" is invalid: ` + message}
	}
	notANumber := func(value, why string) ts.StatusSummary {
		return ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: `invalid resource version: resourceVersion: Invalid value: "` + value + `": strconv.ParseUint: parsing "` + value + `": ` + why}
	}
	const (
		needsVersion = `resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden unless resourceVersion is provided`
		unknownMatch = `resourceVersionMatch: Unsupported value: "Bogus": supported values: "Exact", "NotOlderThan", ""`
		exactlyAny   = `resourceVersionMatch: Forbidden: resourceVersionMatch "exact" is forbidden for resourceVersion "0"`
	)
	cases := map[string]struct {
		query string
		want  ts.StatusSummary
	}{
		"a word":                             {query: "resourceVersion=abc", want: notANumber("abc", "invalid syntax")},
		"negative":                           {query: "resourceVersion=-1", want: notANumber("-1", "invalid syntax")},
		"a fraction":                         {query: "resourceVersion=1.0", want: notANumber("1.0", "invalid syntax")},
		"more than 64 bits":                  {query: "resourceVersion=18446744073709551616", want: notANumber("18446744073709551616", "value out of range")},
		"not a number, with a limit":         {query: "resourceVersion=abc&limit=2", want: notANumber("abc", "invalid syntax")},
		"a word, exactly":                    {query: "resourceVersion=abc&resourceVersionMatch=Exact", want: notANumber("abc", "invalid syntax")},
		"not a number, with NotOlderThan":    {query: "resourceVersion=abc&resourceVersionMatch=NotOlderThan", want: notANumber("abc", "invalid syntax")},
		"Exact without a version":            {query: "resourceVersionMatch=Exact", want: invalid(needsVersion)},
		"NotOlderThan without a version":     {query: "resourceVersionMatch=NotOlderThan", want: invalid(needsVersion)},
		"exactly any":                        {query: "resourceVersionMatch=Exact&resourceVersion=0", want: invalid(exactlyAny)},
		"an unknown match":                   {query: "resourceVersionMatch=Bogus&resourceVersion=5", want: invalid(unknownMatch)},
		"an unknown match without a version": {query: "resourceVersionMatch=Bogus", want: invalid(`[` + needsVersion + `, ` + unknownMatch + `]`)},
		"initial events":                     {query: "sendInitialEvents=true", want: invalid(`sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list`)},
		"no initial events":                  {query: "sendInitialEvents=false", want: invalid(`sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list`)},
		"several errors": {query: "resourceVersionMatch=Exact&continue=x&sendInitialEvents=1", want: invalid(`[` + needsVersion + `, ` +
			`resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden when continue is provided, sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list]`)},
		"a non-numeric timeout": {query: "timeoutSeconds=x", want: ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: `strconv.ParseInt: parsing "x": invalid syntax`}},
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		s.new(t)
		for caseName, tc := range cases {
			t.Run(caseName, func(t *testing.T) {
				t.Parallel()
				if diff := cmp.Diff(tc.want, ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.listPath(tc.query)}).Status()); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
				if tc.want.Code != 422 {
					return
				}
				// DeleteCollection also validates the options before it deletes anything.
				if diff := cmp.Diff(tc.want, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: s.listPath(tc.query, "dryRun=All")}).Status()); diff != "" {
					t.Errorf("delete collection (-want +got):\n%s", diff)
				}
			})
		}
	})
}

// TestListResourceVersionTooLarge checks that the server waits for a future resourceVersion and then returns a retryable timeout.
func TestListResourceVersionTooLarge(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		message := regexp.MustCompile(`^Timeout: Too large resource version: ` + tooLarge + `, current: [1-9][0-9]*$`)
		want := map[string]any{"causes": []any{map[string]any{"reason": "ResourceVersionTooLarge", "message": "Too large resource version"}}, "retryAfterSeconds": 1.0}
		var calls []ts.Request
		for _, path := range []string{
			s.listPath("resourceVersion=" + tooLarge),
			s.listPath("resourceVersionMatch=NotOlderThan&resourceVersion=" + tooLarge),
			s.listPath("limit=2&resourceVersion=" + tooLarge),
			s.listPath("resourceVersionMatch=Exact&resourceVersion=" + tooLarge),
			ts.WithQuery(s.root, "fieldSelector=metadata.name%3D"+name, "resourceVersion="+tooLarge),
			ts.WithQuery(s.path(name), "resourceVersion="+tooLarge),
			ts.WithQuery(s.path(name, "status"), "resourceVersion="+tooLarge),
			// A continue token with a future resourceVersion.
			s.listPath("continue=" + token{"meta.k8s.io/v1", 99999999999, "a"}.String()),
		} {
			calls = append(calls, ts.Request{Method: http.MethodGet, Path: path})
		}
		for i, a := range ts.SendConcurrently(t, calls...) {
			path := calls[i].Path
			if a.Code != http.StatusGatewayTimeout || a.Text("reason") != "Timeout" || !message.MatchString(a.Message()) {
				t.Errorf("%s: got %d %s", path, a.Code, a.Raw)
			}
			if diff := cmp.Diff(want, a.Field("details")); diff != "" {
				t.Errorf("%s: details (-want +got):\n%s", path, diff)
			}
			if got := a.Header.Get("Retry-After"); got != "1" {
				t.Errorf("%s: Retry-After = %q", path, got)
			}
			if a.Took < 2*time.Second {
				t.Errorf("%s: responded after %s, want a wait of about 3 s for the version", path, a.Took)
			}
		}
	})
}

// TestListGetResourceVersion checks that a get treats resourceVersion as a minimum and ignores the other version parameters.
func TestListGetResourceVersion(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		before := s.new(t)
		name := before.Text("metadata.name")
		after := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"labels":{"now":"yes"}}}`}, 200)
		for _, query := range []string{"", "resourceVersion=", "resourceVersion=" + before.Text("metadata.resourceVersion"), "resourceVersion=" + after.Text("metadata.resourceVersion"),
			"resourceVersionMatch=Exact", "resourceVersionMatch=Bogus", "resourceVersion=" + after.Text("metadata.resourceVersion") + "&resourceVersionMatch=Exact"} {
			for _, subresource := range append([]string{""}, s.subresources...) {
				path := s.path(name)
				if subresource != "" {
					path = s.path(name, subresource)
				}
				got := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(path, query)}, http.StatusOK)
				if query == "resourceVersion="+before.Text("metadata.resourceVersion") {
					// The watch cache may not have seen the change yet. The old object is valid too, because it meets the minimum version.
					if got.Text("metadata.resourceVersion") == before.Text("metadata.resourceVersion") {
						continue
					}
				}
				if diff := cmp.Diff(after.Object, got.Object); diff != "" {
					t.Errorf("%s %q (-want +got):\n%s", subresource, query, diff)
				}
			}
		}
		require.Eventually(t, func() error {
			return ts.DiffError(after.Object, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.path(name), "resourceVersion=0")}, http.StatusOK).Object)
		})
		require.Eventually(t, func() error {
			return ts.DiffError(after.Object, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.path(name), "resourceVersion=1")}, http.StatusOK).Object)
		})
		for _, value := range []string{"abc", "-1", "1.0"} {
			want := ts.StatusSummary{Code: 500, Reason: "", Message: `resourceVersion: Invalid value: "` + value + `": strconv.ParseUint: parsing "` + value + `": invalid syntax`}
			if diff := cmp.Diff(want, ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.path(name), "resourceVersion="+value)}).Status()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		}
		for _, query := range []string{"resourceVersion=0", "resourceVersion=1", ""} {
			want := ts.StatusSummary{Code: 404, Reason: "NotFound", Message: s.qualified() + ` "missing" not found`}
			if diff := cmp.Diff(want, ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.path("missing"), query)}).Status()); diff != "" {
				t.Errorf("%q (-want +got):\n%s", query, diff)
			}
		}
		for value, message := range map[string]string{
			"export=true":   "the export parameter, deprecated since v1.14, is no longer supported",
			"export=frob":   "the export parameter, deprecated since v1.14, is no longer supported",
			"exact=true":    "",
			"export=false":  "",
			"export=0":      "",
			"somethingElse": "",
		} {
			a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.path(name), value)})
			if message == "" && a.Code == http.StatusOK {
				continue
			}
			if diff := cmp.Diff(ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: message}, a.Status()); diff != "" {
				t.Errorf("%s (-want +got):\n%s", value, diff)
			}
		}
	})
}
