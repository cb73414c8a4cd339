// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// watchList is the query for a streaming list: the current state, followed by changes.
const (
	withInitialEvents = "sendInitialEvents=true&resourceVersionMatch=NotOlderThan"
	watchList         = "watch=true&" + withInitialEvents
)

// initialEventsEnd is the annotation of the bookmark that ends the initial events.
const initialEventsEnd = "k8s.io/initial-events-end"

// emptyBookmark returns the expected object of a BOOKMARK event. Besides the resourceVersion and annotations, it has the fields
// that kube-apiserver sets when it converts an empty object to v1.
func (s fixture) emptyBookmark(version string, annotations map[string]any) map[string]any {
	metadata := map[string]any{"resourceVersion": version}
	object := map[string]any{"kind": s.kind, "apiVersion": s.apiVersion, "metadata": metadata}
	all := map[string]any{}
	maps.Copy(all, annotations)
	if s.kind == "DaemonSet" {
		all["deprecated.daemonset.template.generation"] = "0"
		object["spec"] = map[string]any{
			"selector":       nil,
			"template":       map[string]any{"metadata": map[string]any{}, "spec": map[string]any{"containers": nil}},
			"updateStrategy": map[string]any{},
		}
		object["status"] = map[string]any{"currentNumberScheduled": 0.0, "numberMisscheduled": 0.0, "desiredNumberScheduled": 0.0, "numberReady": 0.0}
	} else {
		object["spec"] = map[string]any{"request": nil, "signerName": ""}
		object["status"] = map[string]any{}
	}
	if len(all) > 0 {
		metadata["annotations"] = all
	}
	return object
}

// TestWatchInitialEvents checks that a watch sends the existing objects, then a bookmark if bookmarks are allowed.
func TestWatchInitialEvents(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		// Each case says whether the initial state must be the latest, and whether a bookmark follows it.
		type start struct{ newest, bookmark bool }
		for query, want := range map[string]start{
			watchList + "&allowWatchBookmarks=true":                      {true, true},
			watchList + "&allowWatchBookmarks=true&resourceVersion=":     {true, true},
			watchList + "&allowWatchBookmarks=true&resourceVersion=0":    {false, true},
			watchList + "&allowWatchBookmarks=true&resourceVersion=LIVE": {true, true},
			// The server treats a plain watch without a specific resourceVersion as a streaming list.
			"watch=true&allowWatchBookmarks=true":                   {true, true},
			"watch=true&allowWatchBookmarks=true&resourceVersion=0": {false, true},
			watchList:                                {true, false},
			watchList + "&resourceVersion=0":         {false, false},
			watchList + "&resourceVersion=LIVE":      {true, false},
			watchList + "&allowWatchBookmarks=false": {true, false},
			"watch=true":                             {true, false},
			"watch=true&resourceVersion=0":           {false, false},
		} {
			for _, count := range []int{0, 3} {
				t.Run(fmt.Sprint(query, " of ", count), func(t *testing.T) {
					t.Parallel()
					s := s
					s.label = ts.UniqueName("l")
					names := s.createSeveral(t, count)
					live := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
					if !want.newest {
						require.Eventually(t, func() error {
							return ts.DiffError(len(names), len(ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath("resourceVersion=0")}, http.StatusOK).Names()))
						})
					}
					watch := ts.StartWatch(t, ts.Request{Path: s.listPath(strings.ReplaceAll(query, "LIVE", live))})
					s.checkInitialEvents(t, watch, names)
					if want.bookmark {
						version := s.checkInitialEventsEnd(t, watch)
						if want.newest && newer(t, live, version) {
							t.Errorf("the bookmark has resourceVersion %s, want at least %s", version, live)
						}
					}
					// Create an object and expect its event next. This shows that the watch sent no extra events.
					created := s.new(t)
					next := watch.Next
					if want.bookmark {
						next = watch.NextChange
					}
					if got := next(t).Summary(); got != "ADDED "+created.Text("metadata.name") {
						t.Errorf("got %s, want an ADDED event for the new object", got)
					}
				})
			}
		}
	})
}

func (s fixture) checkInitialEvents(t *testing.T, watch *ts.Watcher, names []string) {
	t.Helper()
	for _, name := range names {
		e := watch.Next(t)
		if diff := cmp.Diff(s.get(t, name).Object, e.Object); e.Type != "ADDED" || diff != "" {
			t.Fatalf("%s of %s (-object +event):\n%s", e.Type, name, diff)
		}
	}
}

// checkInitialEventsEnd checks that the bookmark comes next and returns its version.
func (s fixture) checkInitialEventsEnd(t *testing.T, watch *ts.Watcher) string {
	t.Helper()
	e := watch.Next(t)
	version := e.Text("metadata.resourceVersion")
	if diff := cmp.Diff(s.emptyBookmark(version, map[string]any{initialEventsEnd: "true"}), e.Object); e.Type != "BOOKMARK" || diff != "" {
		t.Fatalf("%s (-want +got):\n%s", e.Type, diff)
	}
	return version
}

func TestWatchWithoutInitialEvents(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		first := s.new(t)
		list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK)
		live := list.Text("metadata.resourceVersion")
		second := s.new(t).Text("metadata.name")
		watches := map[string]*ts.Watcher{}
		for _, query := range []string{
			"watch=true&resourceVersion=" + live,
			"watch=true&sendInitialEvents=false&resourceVersionMatch=NotOlderThan&resourceVersion=" + live,
			"watch=true&allowWatchBookmarks=true&resourceVersion=" + live,
			"watch=1&resourceVersion=" + live,
			"watch=&resourceVersion=" + live,
			"watch=maybe&resourceVersion=" + live,
			"watch=true&limit=1&resourceVersion=" + live,
		} {
			watches[query] = ts.StartWatch(t, ts.Request{Path: s.listPath(query)})
		}
		// With resourceVersion 0 or unset, the watch starts now and misses earlier objects.
		now := map[string]*ts.Watcher{}
		for _, query := range []string{
			"watch=true&sendInitialEvents=false&resourceVersionMatch=NotOlderThan",
			"watch=true&sendInitialEvents=false&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true",
		} {
			now[query] = ts.StartWatch(t, ts.Request{Path: s.listPath(query)})
		}
		third := s.new(t).Text("metadata.name")
		for query, watch := range watches {
			if diff := cmp.Diff([]string{"ADDED " + second, "ADDED " + third}, ts.Summaries([]ts.WatchEvent{watch.NextChange(t), watch.NextChange(t)})); diff != "" {
				t.Errorf("%s after %s (-want +got):\n%s", query, first.Text("metadata.name"), diff)
			}
		}
		for query, watch := range now {
			if diff := cmp.Diff([]string{"ADDED " + third}, ts.Summaries([]ts.WatchEvent{watch.NextChange(t)})); diff != "" {
				t.Errorf("%s (-want +got):\n%s", query, diff)
			}
		}
	})
}

func TestWatchOrList(t *testing.T) {
	t.Parallel()
	s := daemonSetFixture(t)
	cases := map[string]bool{
		"watch=false": true, "watch=FALSE": true, "watch=0": true, "Watch=true": true, "watch=false&watch=true": true,
		"watch=F": false, "watch=no": false, "watch=": false, "watch": false, "watch=true&watch=false": false,
	}
	queries := slices.Sorted(maps.Keys(cases))
	var calls []ts.Request
	for _, query := range queries {
		calls = append(calls, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.root, query, "timeoutSeconds=1")})
	}
	for i, a := range ts.SendConcurrently(t, calls...) {
		list := cases[queries[i]]
		if got := a.Text("kind") == "DaemonSetList"; a.Code != http.StatusOK || got != list || (!list && len(a.Raw) != 0) {
			t.Errorf("%s: got %d, list = %t, want %t: %s", queries[i], a.Code, got, list, a.Raw)
		}
	}
}

func TestWatchErrors(t *testing.T) {
	t.Parallel()
	invalid := func(message string) ts.StatusSummary {
		return ts.StatusSummary{Code: 422, Reason: "Invalid", Message: `ListOptions.meta.k8s.io "" is invalid: ` + message}
	}
	const (
		needsMatch  = `resourceVersionMatch: Forbidden: sendInitialEvents requires setting resourceVersionMatch to NotOlderThan`
		noMatch     = `resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided`
		noContinue  = `resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden when continue is provided`
		otherMatch  = `resourceVersionMatch: Unsupported value: "Exact": supported values: "NotOlderThan"`
		bogusMatch  = `resourceVersionMatch: Unsupported value: "Bogus": supported values: "NotOlderThan"`
		notAVersion = `resourceVersion: Invalid value: "abc": strconv.ParseUint: parsing "abc": invalid syntax`
	)
	cases := map[string]struct {
		query string
		want  ts.StatusSummary
	}{
		"initial events without a match":            {"sendInitialEvents=true", invalid(needsMatch)},
		"no initial events without a match":         {"sendInitialEvents=false", invalid(needsMatch)},
		"initial events with Exact":                 {"sendInitialEvents=true&resourceVersionMatch=Exact&resourceVersion=5", invalid(`[` + needsMatch + `, ` + otherMatch + `]`)},
		"a match without sendInitialEvents":         {"resourceVersionMatch=NotOlderThan&resourceVersion=5", invalid(noMatch)},
		"another match without sendInitialEvents":   {"resourceVersionMatch=Exact&resourceVersion=5", invalid(`[` + noMatch + `, ` + otherMatch + `]`)},
		"an unknown match":                          {"resourceVersionMatch=Bogus", invalid(`[` + noMatch + `, ` + bogusMatch + `]`)},
		"a continue token":                          {"continue=x", invalid(noContinue)},
		"a continue token and initial events":       {"continue=x&sendInitialEvents=true&resourceVersionMatch=NotOlderThan", invalid(noContinue)},
		"a non-numeric version":                     {"resourceVersion=abc", ts.StatusSummary{Code: 500, Reason: "", Message: notAVersion}},
		"a non-numeric version with initial events": {"resourceVersion=abc&sendInitialEvents=true&resourceVersionMatch=NotOlderThan", ts.StatusSummary{Code: 500, Reason: "", Message: notAVersion}},
		"a non-numeric timeout":                     {"timeoutSeconds=x", ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: `strconv.ParseInt: parsing "x": invalid syntax`}},
		"an empty timeout":                          {"timeoutSeconds=", ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: `strconv.ParseInt: parsing "": invalid syntax`}},
		"a non-numeric limit":                       {"limit=x", ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: `strconv.ParseInt: parsing "x": invalid syntax`}},
		"the query name and the path differ":        {"fieldSelector=metadata.name%3Dx", ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: "fieldSelector metadata.name doesn't match requested name"}},
		"a field selector without the name":         {"fieldSelector=metadata.name!%3Dx", ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: "fieldSelector metadata.name doesn't match requested name"}},
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		old := watchPath(s)
		for caseName, tc := range cases {
			paths := map[string]string{"collection": s.root, "old path": old, "deprecated path of one object": old + "/some"}
			if tc.want.Message == "fieldSelector metadata.name doesn't match requested name" {
				paths = map[string]string{"deprecated path of one object": old + "/some"}
			}
			for what, path := range paths {
				if diff := cmp.Diff(tc.want, ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(path, "watch=true", tc.query)}).Status()); diff != "" {
					t.Errorf("%s, %s (-want +got):\n%s", caseName, what, diff)
				}
			}
		}
	})
}

// TestWatchLegacyPathErrors checks that the deprecated /watch/ paths apply list validation unless the query sets watch.
func TestWatchLegacyPathErrors(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		for query, message := range map[string]string{
			"sendInitialEvents=true":                                         `sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list`,
			withInitialEvents + "&resourceVersion=0":                         `sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list`,
			"resourceVersionMatch=Exact&resourceVersion=0":                   `resourceVersionMatch: Forbidden: resourceVersionMatch "exact" is forbidden for resourceVersion "0"`,
			"resourceVersionMatch=NotOlderThan":                              `resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden unless resourceVersion is provided`,
			"resourceVersionMatch=NotOlderThan&resourceVersion=1&continue=x": `resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden when continue is provided`,
		} {
			for _, path := range []string{watchPath(s), watchPath(s) + "/some"} {
				want := ts.StatusSummary{Code: 422, Reason: "Invalid", Message: `ListOptions.meta.k8s.io "" is invalid: ` + message}
				if diff := cmp.Diff(want, ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(path, query)}).Status()); diff != "" {
					t.Errorf("%s (-want +got):\n%s", query, diff)
				}
			}
		}
	})
}

// TestWatchLegacyPathInitialEvents checks the deprecated /watch/ paths without the watch parameter. With resourceVersion unset or
// 0, they send the initial events, but no bookmark to mark their end.
func TestWatchLegacyPathInitialEvents(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		names := s.createSeveral(t, 2)
		require.Eventually(t, func() error {
			return ts.DiffError(2, len(ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath("resourceVersion=0")}, http.StatusOK).Names()))
		})
		selected := "labelSelector=test%3D" + s.label
		watches := map[string]*ts.Watcher{}
		for _, query := range []string{"", "resourceVersion=0", "allowWatchBookmarks=true", "resourceVersion=0&allowWatchBookmarks=true"} {
			watches[query] = ts.StartWatch(t, ts.Request{Path: ts.WithQuery(watchPath(s), selected, query)})
			s.checkInitialEvents(t, watches[query], names)
		}
		one := ts.StartWatch(t, ts.Request{Path: watchPath(s) + "/" + names[1]})
		s.checkInitialEvents(t, one, names[1:])
		created := s.new(t)
		for query, watch := range watches {
			if got := watch.NextChange(t).Summary(); got != "ADDED "+created.Text("metadata.name") {
				t.Errorf("%s: got %s, want an ADDED event for the new object", query, got)
			}
		}
		marked := ts.StartWatch(t, ts.Request{Path: ts.WithQuery(watchPath(s), selected, watchList, "allowWatchBookmarks=true")})
		if got := len(marked.Until(t, ts.IsInitialEventsEnd)); got != 4 {
			t.Errorf("with watch=true: got %d events", got)
		}
	})
}

// watchPath returns the deprecated watch path of the collection.
func watchPath(s fixture) string {
	if s.namespace == "" {
		return "/apis/" + s.apiVersion + "/watch/" + s.resource
	}
	return "/apis/" + s.apiVersion + "/watch/namespaces/" + s.namespace + "/" + s.resource
}

// A watch must wait for a future resourceVersion, unless it requests initial events at that version.
func TestWatchFutureResourceVersion(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		future := "timeoutSeconds=4&resourceVersion=" + tooLarge
		message := regexp.MustCompile(`^Timeout: Too large resource version: ` + tooLarge + `, current: [1-9][0-9]*$`)
		responses := ts.SendConcurrently(t,
			ts.Request{Method: http.MethodGet, Path: s.listPath(watchList, future)},
			ts.Request{Method: http.MethodGet, Path: s.listPath(watchList, "allowWatchBookmarks=true", future)},
			ts.Request{Method: http.MethodGet, Path: s.listPath("watch=true", future)},
			ts.Request{Method: http.MethodPost, Path: s.root, Body: s.object(ts.UniqueName("o"))})
		for _, a := range responses[:2] {
			got := ts.Response{}
			got.Object, _ = a.Field("object").(map[string]any)
			if a.Code != http.StatusOK || a.Text("type") != "ERROR" || !message.MatchString(got.Message()) ||
				got.Text("reason") != "Timeout" || got.Field("code") != 504.0 || got.Field("details.retryAfterSeconds") != 1.0 {
				t.Errorf("got %d %s, want a single ERROR event with reason Timeout", a.Code, a.Raw)
			}
		}
		if silent := responses[2]; silent.Code != http.StatusOK || len(silent.Raw) != 0 || silent.Took < 3*time.Second {
			t.Errorf("watch without initial events: got %d %s after %s, want 200 and no events until the timeout", silent.Code, silent.Raw, silent.Took)
		}
	})
}

func TestWatchTimeout(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		live := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
		from := "resourceVersion=" + live
		type limited struct {
			*ts.Watcher
			seconds int
		}
		watches := map[string]limited{}
		for _, path := range []string{s.listPath("watch=true"), ts.WithQuery(watchPath(s), "labelSelector=test%3D"+s.label)} {
			for seconds, query := range map[int]string{1: "timeoutSeconds=1", 3: "timeoutSeconds=3", 2: "timeoutSeconds=2&timeoutSeconds=60"} {
				path := ts.WithQuery(path, query, from)
				watches[path] = limited{ts.StartWatch(t, ts.Request{Path: path}), seconds}
			}
		}
		// With timeoutSeconds=0, the server picks a timeout of at least 30 minutes.
		endless := ts.StartWatch(t, ts.Request{Path: s.listPath("watch=true", "timeoutSeconds=0", from)})
		over := ts.StartWatch(t, ts.Request{Path: s.listPath("watch=true", "timeoutSeconds=-1", from)})
		for path, watch := range watches {
			events := watch.Drain(t)
			if want := time.Duration(watch.seconds) * time.Second; watch.Took < want-50*time.Millisecond || watch.Took > want+30*time.Second || len(events) != 0 {
				t.Errorf("%s: ended after %s with %v, want %s", path, watch.Took, events, want)
			}
		}
		select {
		case e, ok := <-endless.Events:
			t.Errorf("timeoutSeconds=0: got event %v (open: %t), want an open watch with no events", e, ok)
		default:
		}
		if events := over.Drain(t); slices.ContainsFunc(events, func(e ts.WatchEvent) bool { return e.Type != "ERROR" }) {
			t.Errorf("timeoutSeconds=-1: got %v, want no events other than ERROR", events)
		}
	})
}

// TestWatchBookmarks covers the bookmark sent shortly before a watch times out, from which the next watch can resume.
func TestWatchBookmarks(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		live := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
		cases := map[string]bool{"allowWatchBookmarks=true": true, "allowWatchBookmarks=1": true, "": false, "allowWatchBookmarks=false": false}
		watches := map[string]*ts.Watcher{}
		for query := range cases {
			watches[query] = ts.StartWatch(t, ts.Request{Path: s.listPath("watch=true", query, "timeoutSeconds=10", "resourceVersion="+live)})
		}
		created := s.new(t)
		for query, bookmarks := range cases {
			watch := watches[query]
			if got := watch.NextChange(t).Summary(); got != "ADDED "+created.Text("metadata.name") {
				t.Fatalf("%q: got %s", query, got)
			}
			events := watch.Drain(t)
			if (len(events) > 0) != bookmarks {
				t.Fatalf("%q: got %v, want bookmarks = %t", query, events, bookmarks)
			}
			for _, e := range events {
				version := e.Text("metadata.resourceVersion")
				if diff := cmp.Diff(s.emptyBookmark(version, nil), e.Object); e.Type != "BOOKMARK" || diff != "" {
					t.Errorf("%q: %s (-want +got):\n%s", query, e.Type, diff)
				}
				if newer(t, created.Text("metadata.resourceVersion"), version) {
					t.Errorf("%q: the bookmark has resourceVersion %s, want at least the event's %s", query, version, created.Text("metadata.resourceVersion"))
				}
			}
		}
	})
}
