// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// createSeveral creates n objects and returns their names in list order.
func (s fixture) createSeveral(t *testing.T, n int) []string {
	t.Helper()
	prefix := ts.UniqueName("o")
	var names []string
	for i := range n {
		names = append(names, fmt.Sprintf("%s-%03d", prefix, i))
		s.create(t, names[i])
	}
	return names
}

// token is a decoded continue token (k8s.io/apiserver/pkg/storage/continue.go).
type token struct {
	Version         string `json:"v"`
	ResourceVersion int64  `json:"rv"`
	Start           string `json:"start"`
}

func (k token) String() string {
	// Ignore the error, because a struct of two strings and a number can always be encoded.
	data, _ := json.Marshal(k)
	return base64.RawURLEncoding.EncodeToString(data)
}

func parseToken(t *testing.T, text string) token {
	t.Helper()
	data, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		t.Fatalf("continue token %q: %v", text, err)
	}
	var out token
	if err := json.Unmarshal(data, &out); err != nil {
		t.Fatalf("continue token %q: %v", text, err)
	}
	return out
}

// TestListPagination checks that all pages come from one snapshot: later writes and deletes do not affect them, and each has the
// first page's resourceVersion.
func TestListPagination(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		for _, limit := range []int{1, 2, 3, 6, 7, 100} {
			t.Run(strconv.Itoa(limit), func(t *testing.T) {
				t.Parallel()
				s := s
				s.label = ts.UniqueName("l")
				names := s.createSeveral(t, 7)
				whole := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK)
				size := "limit=" + strconv.Itoa(limit)
				page := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(size)}, http.StatusOK)
				version := page.Text("metadata.resourceVersion")
				items, _ := page.Field("items").([]any)

				ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(names[6])})
				s.createLabelled(t, names[0]+"-late", nil)
				ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(names[5]), Body: `{"metadata":{"labels":{"late":"yes"}}}`})

				for page.Text("metadata.continue") != "" {
					if got := len(page.Names()); got != limit {
						t.Errorf("a page before the last one has %d items, want a full page", got)
					}
					page = ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(size, parameter("continue", page.Text("metadata.continue")))}, http.StatusOK)
					if got := page.Text("metadata.resourceVersion"); got != version {
						t.Errorf("a page has resourceVersion %s, want the first page's %s", got, version)
					}
					more, _ := page.Field("items").([]any)
					items = append(items, more...)
				}
				if diff := cmp.Diff(whole.Field("items"), any(items)); diff != "" {
					t.Errorf("all pages together (-whole list +pages):\n%s", diff)
				}
			})
		}
	})
}

func TestListPaginationToken(t *testing.T) {
	t.Parallel()
	s := daemonSetFixture(t)
	names := s.createSeveral(t, 5)
	list := func(queries ...string) ts.Response {
		return ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.root, queries...)}, http.StatusOK)
	}
	page := list("limit=2")
	if got := page.Field("metadata.remainingItemCount"); got != 3.0 {
		t.Errorf("remainingItemCount = %v, want 3", got)
	}
	version, err := strconv.ParseInt(page.Text("metadata.resourceVersion"), 10, 64)
	require.NoError(t, err)
	next := parseToken(t, page.Text("metadata.continue"))
	if diff := cmp.Diff(token{"meta.k8s.io/v1", version, "/" + names[1] + "\x00"}, next); diff != "" {
		t.Errorf("token (-want +got):\n%s", diff)
	}
	page = list("limit=2", parameter("continue", next.String()))
	if got := page.Field("metadata.remainingItemCount"); got != 1.0 || !cmp.Equal(page.Names(), names[2:4]) {
		t.Errorf("second page: remainingItemCount = %v, items %v", got, page.Names())
	}
	page = list("limit=2", parameter("continue", page.Text("metadata.continue")))
	if page.Field("metadata.remainingItemCount") != nil || page.Field("metadata.continue") != nil || !cmp.Equal(page.Names(), names[4:]) {
		t.Errorf("last page: %s", page.Raw)
	}
	page = list("limit=2", "labelSelector=test%3D"+s.label)
	if page.Field("metadata.remainingItemCount") != nil || page.Text("metadata.continue") == "" {
		t.Errorf("remainingItemCount must be unset with a selector: %v", page.Field("metadata"))
	}
	page = list("limit=2", "labelSelector=test%3D"+s.label, parameter("continue", token{"meta.k8s.io/v1", version, names[2] + "\x00"}.String()))
	if page.Field("metadata.remainingItemCount") != nil || page.Field("metadata.continue") != nil || !cmp.Equal(page.Names(), names[3:]) {
		t.Errorf("unexpected last page with a label selector: %s", page.Raw)
	}
	page = list(parameter("continue", next.String()))
	if page.Field("metadata.continue") != nil || !cmp.Equal(page.Names(), names[2:]) {
		t.Errorf("continuing without a limit must return all remaining items, got %s", page.Raw)
	}
	page = list("limit=1", parameter("continue", next.String()), "fieldSelector=metadata.name%3D"+names[3])
	if !cmp.Equal(page.Names(), names[3:4]) {
		t.Errorf("continuing with a new selector must apply that selector, got %s", page.Raw)
	}
}

// TestListPaginationOfSharedCollection covers remainingItemCount for a collection that other tests modify concurrently.
func TestListPaginationOfSharedCollection(t *testing.T) {
	t.Parallel()
	for _, root := range []string{"/apis/certificates.k8s.io/v1/certificatesigningrequests", "/apis/apps/v1/daemonsets"} {
		s := csrFixture(t)
		if strings.HasSuffix(root, "daemonsets") {
			s = daemonSetFixture(t)
		}
		s.createSeveral(t, 3)
		page := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(root, "limit=1")}, http.StatusOK)
		rest := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(root, parameter("continue", page.Text("metadata.continue")))}, http.StatusOK)
		if got, want := page.Field("metadata.remainingItemCount"), float64(len(rest.Names())); got != want || want < 2 {
			t.Errorf("%s: remainingItemCount = %v, but %v items remained", root, got, want)
		}
		if rest.Text("metadata.resourceVersion") != page.Text("metadata.resourceVersion") {
			t.Errorf("%s: the remaining pages have another resourceVersion", root)
		}
	}
}

// TestListLimit covers values of limit, and checks that lists served from the watch cache ignore it.
func TestListLimit(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		names := s.createSeveral(t, 4)
		live := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
		cases := map[string]struct {
			query string
			items int
			more  bool
		}{
			"none":                           {items: 4},
			"zero":                           {query: "limit=0", items: 4},
			"negative":                       {query: "limit=-1", items: 4},
			"below the item count":           {query: "limit=3", items: 3, more: true},
			"equal to the item count":        {query: "limit=4", items: 4},
			"the maximum value":              {query: "limit=9223372036854775807", items: 4},
			"the first of two values":        {query: "limit=1&limit=2", items: 1, more: true},
			"any version":                    {query: "limit=3&resourceVersion=0", items: 4},
			"NotOlderThan version 0":         {query: "limit=3&resourceVersion=0&resourceVersionMatch=NotOlderThan", items: 4},
			"NotOlderThan a version":         {query: "limit=3&resourceVersionMatch=NotOlderThan&resourceVersion=" + live, items: 3, more: true},
			"exactly a version":              {query: "limit=3&resourceVersionMatch=Exact&resourceVersion=" + live, items: 3, more: true},
			"a version":                      {query: "limit=3&resourceVersion=" + live, items: 3, more: true},
			"with a selector for one object": {query: "limit=1&fieldSelector=metadata.name%3D" + names[2], items: 1},
		}
		for caseName, tc := range cases {
			a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(tc.query)}, http.StatusOK)
			more := a.Text("metadata.continue") != ""
			if s.namespace == "" && tc.items == 4 {
				// Ignore a continue token: the server may return one after a full page because other tests' objects follow.
				more = false
			}
			if len(a.Names()) != tc.items || more != tc.more {
				t.Errorf("%s: got %d items, continue %q; want %d, more = %t", caseName, len(a.Names()), a.Text("metadata.continue"), tc.items, tc.more)
			}
		}
		for value, message := range map[string]string{
			"x":                   `strconv.ParseInt: parsing "x": invalid syntax`,
			"1.5":                 `strconv.ParseInt: parsing "1.5": invalid syntax`,
			"9223372036854775808": `strconv.ParseInt: parsing "9223372036854775808": value out of range`,
			"":                    `strconv.ParseInt: parsing "": invalid syntax`,
		} {
			got := ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.listPath(parameter("limit", value))}).Status()
			if diff := cmp.Diff(ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: message}, got); diff != "" {
				t.Errorf("limit %q (-want +got):\n%s", value, diff)
			}
		}
	})
}

func TestListContinueErrors(t *testing.T) {
	t.Parallel()
	const invalid = "invalid continue token: continue key is not valid: "
	raw := func(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }
	cases := map[string]struct{ query, message string }{
		"no base64":              {query: "continue=*", message: invalid + "illegal base64 data at input byte 0"},
		"padded base64":          {query: "continue=e30%3D", message: invalid + "illegal base64 data at input byte 3"},
		"no JSON":                {query: "continue=" + raw("x"), message: invalid + "invalid character 'x' looking for beginning of value"},
		"an array":               {query: "continue=" + raw("[]"), message: invalid + "json: cannot unmarshal array into Go value of type storage.continueToken"},
		"no version":             {query: "continue=" + raw("{}"), message: invalid + "server does not recognize this encoded version "},
		"an unknown version":     {query: "continue=" + token{"meta.k8s.io/v2", 5, "a"}.String(), message: invalid + "server does not recognize this encoded version meta.k8s.io/v2"},
		"no resource version":    {query: "continue=" + token{"meta.k8s.io/v1", 0, "a"}.String(), message: invalid + "incorrect encoded start resourceVersion (version meta.k8s.io/v1)"},
		"no start":               {query: "continue=" + token{"meta.k8s.io/v1", 5, ""}.String(), message: invalid + "encoded start key empty (version meta.k8s.io/v1)"},
		"a start above the root": {query: "continue=" + token{"meta.k8s.io/v1", 5, "../secrets"}.String(), message: invalid + "../secrets"},
		"a start with //":        {query: "continue=" + token{"meta.k8s.io/v1", 5, "a//b"}.String(), message: invalid + "a//b"},
		"a token with resourceVersion": {query: "resourceVersion=5&continue=" + token{"meta.k8s.io/v1", 5, "a"}.String(),
			message: "specifying resource version is not allowed when using continue"},
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		s.new(t)
		for caseName, tc := range cases {
			for _, limit := range []string{"", "limit=1"} {
				got := ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.listPath(tc.query, limit)}).Status()
				if diff := cmp.Diff(ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: tc.message}, got); diff != "" {
					t.Errorf("%s, %s (-want +got):\n%s", caseName, limit, diff)
				}
			}
		}
		// resourceVersion=0 means any version, so the server allows it together with a continue token.
		page := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath("limit=1")}, http.StatusOK)
		version, err := strconv.ParseInt(page.Text("metadata.resourceVersion"), 10, 64)
		require.NoError(t, err)
		rest := token{"meta.k8s.io/v1", version, "zzz"}.String()
		if got := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath("resourceVersion=0", parameter("continue", rest))}, http.StatusOK).Names(); len(got) != 0 {
			t.Errorf("continuing after the last key returned %v, want no items", got)
		}
		match := ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.listPath("resourceVersionMatch=Exact", parameter("continue", rest))})
		want := ts.StatusSummary{Code: 422, Reason: "Invalid", Message: `ListOptions.meta.k8s.io "" is invalid: [resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden unless resourceVersion is provided, ` +
			`resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden when continue is provided]`}
		if diff := cmp.Diff(want, match.Status()); diff != "" {
			t.Errorf("a token with resourceVersionMatch (-want +got):\n%s", diff)
		}
	})
}

// The continue token in a 410 response has resourceVersion -1. Such a token must resume at its start key, using the latest data.
func TestListContinueWithoutConsistency(t *testing.T) {
	t.Parallel()
	s := daemonSetFixture(t)
	names := s.createSeveral(t, 3)
	late := names[1] + "-late"
	s.create(t, late)
	a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.root, "limit=2", parameter("continue", token{"meta.k8s.io/v1", -1, names[0] + "\x00"}.String()))}, http.StatusOK)
	if diff := cmp.Diff([]string{names[1], late}, a.Names()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	next := parseToken(t, a.Text("metadata.continue"))
	if strconv.FormatInt(next.ResourceVersion, 10) != a.Text("metadata.resourceVersion") {
		t.Errorf("the next continue token has resourceVersion %d, want the page's %s", next.ResourceVersion, a.Text("metadata.resourceVersion"))
	}
}

func TestListPaginationInOtherFormats(t *testing.T) {
	t.Parallel()
	s := daemonSetFixture(t)
	names := s.createSeveral(t, 3)
	for _, form := range []string{"Table", "PartialObjectMetadataList"} {
		accept := "application/json;as=" + form + ";g=meta.k8s.io;v=v1"
		page := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.root, "limit=2"), Accept: accept}, http.StatusOK)
		if got := page.Field("metadata.remainingItemCount"); got != 1.0 || page.Text("kind") != form {
			t.Errorf("%s: got remainingItemCount %v and kind %s, want 1 and the requested kind", form, got, page.Text("kind"))
		}
		rest := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.root, parameter("continue", page.Text("metadata.continue"))), Accept: accept}, http.StatusOK)
		path := "items.0.metadata.name"
		if form == "Table" {
			path = "rows.0.object.metadata.name"
		}
		if got := rest.Text(path); got != names[2] {
			t.Errorf("%s: the second page begins with %q, want the third object", form, got)
		}
	}
}
