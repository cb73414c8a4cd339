// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestWatchEvents creates, updates and deletes an object, and watches it through every watch URL. Each event must match the
// response to the write. The DELETED event has the object's final state and the resourceVersion of the deletion.
func TestWatchEvents(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := ts.UniqueName("o")
		begin := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
		only := "fieldSelector=metadata.name%3D" + name
		paths := []string{
			s.listPath("watch=true"),
			ts.WithQuery(s.root, "watch=true", only),
			ts.WithQuery(watchPath(s), only),
			watchPath(s) + "/" + name,
			ts.WithQuery(watchPath(s)+"/"+name, only, "watch=true"),
		}
		if s.namespace != "" {
			paths = append(paths,
				ts.WithQuery("/apis/apps/v1/daemonsets", "watch=true", "labelSelector=test%3D"+s.label),
				ts.WithQuery("/apis/apps/v1/watch/daemonsets", "labelSelector=test%3D"+s.label))
		}
		watches := map[string]*ts.Watcher{}
		for _, path := range paths {
			watches[path] = ts.StartWatch(t, ts.Request{Path: ts.WithQuery(path, "resourceVersion="+begin)})
		}
		created := s.create(t, name)
		patched := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"labels":{"a":"1"}}}`}, 200)
		status := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name, "status"), Body: `{"metadata":{"labels":{"a":"2"}}}`}, 200)
		// A no-op write and a dry run produce no events.
		ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"labels":{"a":"2"}}}`}, 200)
		ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: ts.WithQuery(s.path(name), "dryRun=All"), Body: `{"metadata":{"labels":{"a":"3"}}}`}, 200)
		ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.WithQuery(s.path(name), "dryRun=All")}, 200)
		finalizer := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"finalizers":["a.io/b"]}}`}, 200)
		terminating := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(name)}, 200)
		ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"finalizers":null}}`}, 200)
		again := s.create(t, name)

		for path, watch := range watches {
			for _, want := range []struct {
				kind   string
				object ts.Response
			}{{"ADDED", created}, {"MODIFIED", patched}, {"MODIFIED", status}, {"MODIFIED", finalizer}, {"MODIFIED", terminating}} {
				e := watch.Next(t)
				if diff := cmp.Diff(want.object.Object, e.Object); e.Type != want.kind || diff != "" {
					t.Errorf("%s: %s, want %s (-want +got):\n%s", path, e.Type, want.kind, diff)
				}
			}
			gone := watch.Next(t)
			if gone.Type != "DELETED" || gone.Text("metadata.deletionTimestamp") == "" || !newer(t, gone.Text("metadata.resourceVersion"), terminating.Text("metadata.resourceVersion")) {
				t.Errorf("%s: got %v, want a DELETED event", path, gone)
			}
			e := watch.Next(t)
			if diff := cmp.Diff(again.Object, e.Object); e.Type != "ADDED" || diff != "" {
				t.Errorf("%s: %s of the next object of that name (-want +got):\n%s", path, e.Type, diff)
			}
		}
	})
}

// TestWatchSelection checks that an object that starts or stops matching a selector is reported as added or deleted.
func TestWatchSelection(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := ts.UniqueName("o")
		begin := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
		watch := func(selector string) *ts.Watcher {
			return ts.StartWatch(t, ts.Request{Path: ts.WithQuery(s.root, "watch=true", parameter("labelSelector", "test="+s.label+","+selector), "resourceVersion="+begin)})
		}
		in, out, any := watch("tier in (x,y)"), watch("tier!=x"), watch("tier")
		s.create(t, name)
		label := func(value string) {
			ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"labels":{"tier":` + value + `}}}`}, 200)
		}
		for _, value := range []string{`"x"`, `"y"`, `"z"`, `null`, `"x"`} {
			label(value)
		}
		ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(name)}, 200)
		for _, tc := range []struct {
			watch  *ts.Watcher
			events []string
		}{
			{in, []string{"ADDED x", "MODIFIED y", "DELETED y", "ADDED x", "DELETED x"}},
			{out, []string{"ADDED ", "DELETED ", "ADDED y", "MODIFIED z", "MODIFIED ", "DELETED "}},
			{any, []string{"ADDED x", "MODIFIED y", "MODIFIED z", "DELETED z", "ADDED x", "DELETED x"}},
		} {
			var got []string
			for range tc.events {
				e := tc.watch.Next(t)
				got = append(got, e.Type+" "+e.Text("metadata.labels.tier"))
			}
			if diff := cmp.Diff(tc.events, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		}
	})
}

func TestWatchSignerName(t *testing.T) {
	t.Parallel()
	s := csrFixture(t)
	signer := "example.com/" + ts.UniqueName("signer")
	begin := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
	watch := ts.StartWatch(t, ts.Request{Path: ts.WithQuery(s.root, "watch=true", parameter("fieldSelector", "spec.signerName="+signer), "resourceVersion="+begin)})
	s.new(t)
	s.spec = maps.Clone(s.spec)
	s.spec["signerName"] = signer
	name := s.new(t).Text("metadata.name")
	ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(name)}, 200)
	if diff := cmp.Diff([]string{"ADDED " + name, "DELETED " + name}, ts.Summaries([]ts.WatchEvent{watch.Next(t), watch.Next(t)})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestWatchFromEachVersion(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		created := s.new(t)
		name := created.Text("metadata.name")
		patched := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"labels":{"a":"1"}}}`}, 200)
		ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(name)}, 200)
		from := func(a ts.Response) *ts.Watcher {
			return ts.StartWatch(t, ts.Request{Path: s.listPath("watch=true", "timeoutSeconds=5", "resourceVersion="+a.Text("metadata.resourceVersion"))})
		}
		first, second := from(created), from(patched)
		if diff := cmp.Diff([]string{"MODIFIED " + name, "DELETED " + name}, ts.Summaries(first.Drain(t))); diff != "" {
			t.Errorf("from the creation (-want +got):\n%s", diff)
		}
		if diff := cmp.Diff([]string{"DELETED " + name}, ts.Summaries(second.Drain(t))); diff != "" {
			t.Errorf("from the patch (-want +got):\n%s", diff)
		}
	})
}

// TestWatchSingleObjectPath checks that a GET of an object's path never starts a watch.
func TestWatchSingleObjectPath(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		created := s.new(t)
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.path(created.Text("metadata.name")), "watch=true")}, http.StatusOK)
		if diff := cmp.Diff(created.Object, a.Object); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	})
}

func TestWatchFormats(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		s.createSeveral(t, 2)
		query := s.listPath(watchList, "allowWatchBookmarks=true")
		t.Run("JSON", func(t *testing.T) {
			t.Parallel()
			for _, accept := range []string{"application/json", "application/json;stream=watch", "*/*", "text/html, */*", "application/yaml;q=0.5, application/json"} {
				watch := ts.StartWatch(t, ts.Request{Path: query, Accept: accept})
				if got := watch.Response.Header.Get("Content-Type"); got != "application/json" {
					t.Errorf("%s: got Content-Type %s", accept, got)
				}
				if got := len(watch.Until(t, ts.IsInitialEventsEnd)); got != 3 {
					t.Errorf("%s: got %d events", accept, got)
				}
			}
		})
		t.Run("Table", func(t *testing.T) {
			t.Parallel()
			for _, version := range []string{"v1", "v1beta1"} {
				watch := ts.StartWatch(t, ts.Request{Path: query, Accept: "application/json;as=Table;g=meta.k8s.io;v=" + version})
				s.checkTableEvents(t, watch.Until(t, func(e ts.WatchEvent) bool { return e.Type == "BOOKMARK" }), version)
			}
		})
		t.Run("PartialObjectMetadata", func(t *testing.T) {
			t.Parallel()
			for _, version := range []string{"v1", "v1beta1"} {
				watch := ts.StartWatch(t, ts.Request{Path: query, Accept: "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=" + version})
				events := watch.Until(t, ts.IsInitialEventsEnd)
				var got []string
				for _, e := range events {
					got = append(got, e.Type+" "+e.Text("apiVersion")+" "+e.Text("kind"))
					if e.Object["spec"] != nil || e.Object["status"] != nil {
						t.Errorf("the event has a spec or status, want only metadata: %v", e.Object)
					}
				}
				want := []string{"ADDED meta.k8s.io/" + version + " PartialObjectMetadata", "ADDED meta.k8s.io/" + version + " PartialObjectMetadata", "BOOKMARK meta.k8s.io/" + version + " PartialObjectMetadata"}
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			}
		})
		t.Run("protobuf", func(t *testing.T) {
			t.Parallel()
			for _, accept := range []string{"application/vnd.kubernetes.protobuf", "application/vnd.kubernetes.protobuf;stream=watch"} {
				s.checkProtobufWatch(t, ts.Request{Method: http.MethodGet, Path: query, Accept: accept})
			}
		})
	})
}

func TestWatchNotAcceptable(t *testing.T) {
	t.Parallel()
	const (
		streams = `only the following media types are accepted: application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch`
		others  = `only the following media types are accepted: application/json, application/yaml, application/vnd.kubernetes.protobuf`
		routes  = "406: Not Acceptable\n\nAvailable representations: application/json, application/yaml, application/vnd.kubernetes.protobuf, " +
			"application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch"
	)
	refused := map[string]string{
		"application/yaml":                                                streams,
		"application/yaml, application/json":                              streams,
		"application/yaml;as=Table;g=meta.k8s.io;v=v1":                    streams,
		"application/yaml;stream=watch":                                   others,
		"application/json;stream=frob":                                    others,
		"application/vnd.kubernetes.protobuf;stream=frob":                 others,
		"application/json;as=Frob;g=meta.k8s.io;v=v1":                     others,
		"application/json;as=Table;g=meta.k8s.io;v=v2":                    others,
		"application/json;as=Table;g=example.com;v=v1":                    others,
		"application/vnd.kubernetes.protobuf;as=Table;g=meta.k8s.io;v=v1": others,
		"application/*":        routes,
		"text/html":            routes,
		"application/cbor":     routes,
		"application/cbor-seq": routes,
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		for accept, message := range refused {
			got := ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.listPath(watchList), Accept: accept}).DecodeYAML(t).Status()
			if diff := cmp.Diff(ts.StatusSummary{Code: 406, Reason: "NotAcceptable", Message: message}, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", accept, diff)
			}
		}
	})
}

// checkTableEvents checks that each watch event is a Table with one row, and that only the first has column definitions.
func (s fixture) checkTableEvents(t *testing.T, events []ts.WatchEvent, version string) {
	t.Helper()
	if len(events) != 3 {
		t.Fatalf("got %d events", len(events))
	}
	for i, e := range events {
		if e.Text("kind") != "Table" || e.Text("apiVersion") != "meta.k8s.io/"+version {
			t.Errorf("event %d has kind %s and apiVersion %s, want a Table in the requested version", i, e.Text("kind"), e.Text("apiVersion"))
		}
		columns, _ := e.Object["columnDefinitions"].([]any)
		if (len(columns) > 0) != (i == 0) {
			t.Errorf("event %d has %d columns", i, len(columns))
		}
		rows, _ := e.Object["rows"].([]any)
		if len(rows) != 1 || e.Text("rows.0.object.kind") != "PartialObjectMetadata" {
			t.Errorf("event %d: rows %v", i, rows)
		}
	}
	if events[2].Type != "BOOKMARK" || events[2].Text(`rows.0.object.metadata.annotations.k8s\.io/initial-events-end`) != "true" {
		t.Errorf("the bookmark: %v", events[2])
	}
}

func (s fixture) checkProtobufWatch(t *testing.T, c ts.Request) {
	t.Helper()
	response := ts.Open(t, c)
	defer func() { _ = response.Body.Close() }()
	if got := response.Header.Get("Content-Type"); got != "application/vnd.kubernetes.protobuf;stream=watch" {
		t.Fatalf("%s: got %d, Content-Type %s", c.Accept, response.StatusCode, got)
	}
	var got []string
	for len(got) == 0 || !strings.HasPrefix(got[len(got)-1], "BOOKMARK") {
		var length uint32
		require.NoError(t, binary.Read(response.Body, binary.BigEndian, &length))
		frame := make([]byte, length)
		if _, err := io.ReadFull(response.Body, frame); err != nil {
			t.Fatal(err)
		}
		var event metav1.WatchEvent
		if err := event.Unmarshal(frame); err != nil {
			t.Fatalf("%s: %v", c.Accept, err)
		}
		envelope := decodeEnvelope(t, event.Object.Raw)
		got = append(got, event.Type+" "+envelope.APIVersion+" "+envelope.Kind)
	}
	want := []string{"ADDED " + s.apiVersion + " " + s.kind, "ADDED " + s.apiVersion + " " + s.kind, "BOOKMARK " + s.apiVersion + " " + s.kind}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", c.Accept, diff)
	}
}

func decodeEnvelope(t *testing.T, raw []byte) runtime.Unknown {
	t.Helper()
	body, ok := strings.CutPrefix(string(raw), "k8s\x00")
	if !ok {
		t.Fatalf("no envelope: %.20q", raw)
	}
	var out runtime.Unknown
	require.NoError(t, out.Unmarshal([]byte(body)))
	return out
}

// TestWatchCompression checks that only streaming lists are compressed, with one gzip member per flush (feature gate
// WatchListCompression).
func TestWatchCompression(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		names := s.createSeveral(t, 2)
		live := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
		for query, compressed := range map[string]bool{
			watchList + "&allowWatchBookmarks=true":                       true,
			"watch=true&resourceVersion=0&allowWatchBookmarks=true":       true,
			"watch=true&allowWatchBookmarks=true":                         true,
			"watch=true&resourceVersion=0":                                false,
			watchList:                                                     false,
			"watch=true&allowWatchBookmarks=true&resourceVersion=" + live: false,
		} {
			for _, accept := range []string{"gzip", "deflate, gzip", "gzip, br;q=0.1", "gzip;q=0.5", "gzip;q=0", "identity", "br", ""} {
				response := ts.Open(t, ts.Request{Method: http.MethodGet, Path: s.listPath(query), Header: http.Header{"Accept-Encoding": {accept}}})
				_ = response.Body.Close()
				// The server ignores an encoding that has a q-value, so a client that declines gzip never gets it.
				want := ""
				if compressed && (accept == "gzip" || accept == "deflate, gzip" || accept == "gzip, br;q=0.1") {
					want = "gzip"
				}
				if got := response.Header.Get("Content-Encoding"); got != want {
					t.Errorf("%s, %q: Content-Encoding = %q, want %q", query, accept, got, want)
				}
				if got := slices.Contains(response.Header.Values("Vary"), "Accept-Encoding"); got != (want == "gzip") {
					t.Errorf("%s, %q: Vary = %q", query, accept, response.Header.Values("Vary"))
				}
			}
		}
		s.checkGzipMembers(t, names)
	})
}

// checkGzipMembers reads a compressed watch one gzip member at a time. Each member must be complete before the next event occurs.
func (s fixture) checkGzipMembers(t *testing.T, names []string) {
	t.Helper()
	response := ts.Open(t, ts.Request{Method: http.MethodGet, Path: s.listPath(watchList, "allowWatchBookmarks=true", "timeoutSeconds=60"), Header: http.Header{"Accept-Encoding": {"gzip"}}})
	defer func() { _ = response.Body.Close() }()
	body := bufio.NewReader(response.Body)
	var member *gzip.Reader
	read := func() []string {
		var err error
		if member == nil {
			member, err = gzip.NewReader(body)
		} else {
			err = member.Reset(body)
		}
		require.NoError(t, err)
		member.Multistream(false)
		var events []ts.WatchEvent
		for decoder := json.NewDecoder(member); ; {
			var e ts.WatchEvent
			if err := decoder.Decode(&e); err == io.EOF {
				return ts.Summaries(events)
			} else if err != nil {
				t.Fatal(err)
			}
			events = append(events, e)
		}
	}
	// The number of events per flush depends on timing, so the initial events may span several gzip members.
	var initial []string
	for len(initial) < len(names)+1 {
		initial = append(initial, read()...)
	}
	want := []string{}
	for _, name := range names {
		want = append(want, "ADDED "+name)
	}
	if diff := cmp.Diff(append(want, "BOOKMARK"), initial); diff != "" {
		t.Errorf("initial events (-want +got):\n%s", diff)
	}
	for _, value := range []string{"1", "2", "3"} {
		ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(names[0]), Body: `{"metadata":{"labels":{"a":"` + value + `"}}}`}, 200)
		got := read()
		for len(got) == 1 && got[0] == "BOOKMARK" {
			got = read()
		}
		if diff := cmp.Diff([]string{"MODIFIED " + names[0]}, got); diff != "" {
			t.Errorf("an update (-want +got):\n%s", diff)
		}
	}
}

// TestManyWatchers checks that identical watches receive the same bytes, even if the server encodes each event only once for all
// of them.
func TestManyWatchers(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		for _, accept := range []string{"application/json", "application/vnd.kubernetes.protobuf;stream=watch, application/json"} {
			t.Run(accept, func(t *testing.T) {
				t.Parallel()
				begin := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
				name := ts.UniqueName("o")
				path := ts.WithQuery(s.root, "watch=true", "timeoutSeconds=8", "fieldSelector=metadata.name%3D"+name, "resourceVersion="+begin)
				var bodies []io.ReadCloser
				for range 4 {
					response := ts.Open(t, ts.Request{Method: http.MethodGet, Path: path, Accept: accept})
					defer func() { _ = response.Body.Close() }()
					if response.StatusCode != http.StatusOK {
						t.Fatalf("got %s", response.Status)
					}
					bodies = append(bodies, response.Body)
				}
				s.create(t, name)
				ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"annotations":{"a":"<1>"}}}`}, 200)
				ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(name)}, 200)
				var first []byte
				for n, body := range bodies {
					got, err := io.ReadAll(body)
					require.NoError(t, err)
					if n == 0 {
						first = got
					}
					if diff := cmp.Diff(string(first), string(got)); diff != "" || !bytes.Contains(got, []byte("DELETED")) {
						t.Errorf("watch %d has %d bytes (-first +this):\n%s", n, len(got), diff)
					}
				}
			})
		}
	})
}
