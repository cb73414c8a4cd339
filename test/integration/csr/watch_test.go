// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestCSRWatch(t *testing.T) {
	t.Parallel()
	tests := map[string]string{
		"the collection":                         ts.CSRsPath + "?watch=true&fieldSelector=spec.signerName%3D$ONE",
		"the collection with watch=1":            ts.CSRsPath + "?watch=1&fieldSelector=spec.signerName%3D$ONE",
		"the collection, one name":               ts.CSRsPath + "?watch=true&fieldSelector=metadata.name%3D$NEW",
		"the collection, a label":                ts.CSRsPath + "?watch=true&labelSelector=family%3D$LABEL",
		"the deprecated URL":                     ts.CSRsWatchPath + "?fieldSelector=spec.signerName%3D$ONE",
		"the deprecated URL, watch=false":        ts.CSRsWatchPath + "?watch=false&fieldSelector=spec.signerName%3D$ONE",
		"the deprecated URL of one object":       ts.CSRsWatchPath + "/$NEW",
		"the deprecated URL, a name and a label": ts.CSRsWatchPath + "/$NEW?labelSelector=family%3D$LABEL",
		"the deprecated URL, the name twice":     ts.CSRsWatchPath + "/$NEW?fieldSelector=metadata.name%3D$NEW",
	}
	for about, path := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			f := csrSet{one: "example.com/" + ts.UniqueName("one"), other: "example.com/" + ts.UniqueName("other"), label: ts.UniqueName("label")}
			name, unrelated := ts.UniqueName("csr"), ts.UniqueName("csr")
			list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.CSRsPath + "?limit=1"}, http.StatusOK)
			path := strings.ReplaceAll(f.expand(path), "$NEW", name)
			path = ts.WithQuery(path, "resourceVersion="+list.Text("metadata.resourceVersion"))
			stream := ts.StartWatch(t, ts.Request{Path: path})

			// The watch must not report a CSR with another signer and label.
			ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: ts.CSR(t, unrelated, gen.WithSigner(f.other))}, http.StatusCreated)
			check := func(kind string, a ts.Response) {
				t.Helper()
				event := expectEvents(t, stream, kind+" "+name)
				if diff := cmp.Diff(a.Object, event.Object); diff != "" {
					t.Errorf("object of the event %s (-response +event):\n%s", kind, diff)
				}
			}
			check("ADDED", f.create(t, name, f.one))
			check("MODIFIED", ts.Approve(t, name))
			check("MODIFIED", ts.Issue(t, name))
			check("MODIFIED", ts.MustSend(t, ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name), ContentType: ts.MergePatch, Body: withLabel("a", "b")}, http.StatusOK))
			last := ts.GetCSR(t, name)
			ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name)}, http.StatusOK)
			event := expectEvents(t, stream, "DELETED "+name)
			if event.Text("metadata.resourceVersion") == last.Text("metadata.resourceVersion") {
				t.Error("the DELETED event has the resourceVersion of the previous write")
			}
			event.Object["metadata"].(map[string]any)["resourceVersion"] = last.Text("metadata.resourceVersion")
			if diff := cmp.Diff(last.Object, event.Object); diff != "" {
				t.Errorf("object of the event DELETED (-last +event):\n%s", diff)
			}
		})
	}
}

// TestCSRWatchStart checks a watch's initial events. To detect extra events, it then changes a CSR and expects that event next.
func TestCSRWatchStart(t *testing.T) {
	t.Parallel()
	const (
		one      = "fieldSelector=spec.signerName%3D$ONE"
		initial  = "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan"
		bookmark = "&allowWatchBookmarks=true"
		watch    = ts.CSRsPath + "?watch=true&" + one
	)
	tests := map[string]struct {
		path string
		want []string
	}{
		"no resource version: existing objects":                     {watch, []string{"ADDED $A", "ADDED $B"}},
		"the deprecated URL: existing objects":                      {ts.CSRsWatchPath + "?" + one, []string{"ADDED $A", "ADDED $B"}},
		"the deprecated URL of one object":                          {ts.CSRsWatchPath + "/$A", []string{"ADDED $A"}},
		"from the newest resource version: nothing":                 {watch + "&resourceVersion=$VERSION", nil},
		"a label and a field":                                       {watch + "&labelSelector=color%3Dred", []string{"ADDED $A"}},
		"no resource version, bookmarks: one at the end":            {watch + bookmark, []string{"ADDED $A", "ADDED $B", "BOOKMARK"}},
		"initial events without bookmarks":                          {watch + initial, []string{"ADDED $A", "ADDED $B"}},
		"initial events with bookmarks":                             {watch + initial + bookmark, []string{"ADDED $A", "ADDED $B", "BOOKMARK"}},
		"initial events with bookmarks, from a version":             {watch + initial + bookmark + "&resourceVersion=$VERSION", []string{"ADDED $A", "ADDED $B", "BOOKMARK"}},
		"sendInitialEvents=false":                                   {watch + "&sendInitialEvents=false&resourceVersionMatch=NotOlderThan", nil},
		"the deprecated URL, initial events":                        {ts.CSRsWatchPath + "?watch=true&" + one + initial + bookmark, []string{"ADDED $A", "ADDED $B", "BOOKMARK"}},
		"the deprecated URL of one object, from the newest version": {ts.CSRsWatchPath + "/$A?resourceVersion=$VERSION", nil},
		"the deprecated URL of one object, with initial events":     {ts.CSRsWatchPath + "/$A?watch=true" + initial + bookmark, []string{"ADDED $A", "BOOKMARK"}},
	}
	for about, test := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			f := newCSRSet(t)
			stream := ts.StartWatch(t, ts.Request{Path: f.expand(test.path)})
			for _, event := range test.want {
				expectEvents(t, stream, f.expand(event))
			}
			ts.MustSend(t, ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(f.a), ContentType: ts.MergePatch, Body: withLabel("a", "b")}, http.StatusOK)
			expectEvents(t, stream, "MODIFIED "+f.a)
		})
	}
	t.Run("a watch from 0 with bookmarks is a watch-list", func(t *testing.T) {
		t.Parallel()
		f := newCSRSet(t)
		// The cache may lag, so the objects may arrive before or after the bookmark, but each arrives once.
		stream := ts.StartWatch(t, ts.Request{Path: f.expand(watch + bookmark + "&resourceVersion=0")})
		got := []string{strings.TrimSpace(stream.NextChange(t).Summary()), strings.TrimSpace(stream.NextChange(t).Summary()), strings.TrimSpace(stream.NextChange(t).Summary())}
		slices.Sort(got)
		if diff := cmp.Diff([]string{"ADDED " + f.a, "ADDED " + f.b, "BOOKMARK"}, got); diff != "" {
			t.Errorf("events (-want +got):\n%s", diff)
		}
	})
	t.Run("the server ends a watch after timeoutSeconds", func(t *testing.T) {
		t.Parallel()
		for _, path := range []string{ts.CSRsPath + "?watch=true&", ts.CSRsWatchPath + "?", ts.CSRsWatchPath + "/nothing?"} {
			stream := ts.StartWatch(t, ts.Request{Path: path + "timeoutSeconds=1&fieldSelector=metadata.name%3Dnothing"})
			if diff := cmp.Diff([]string{}, ts.Summaries(stream.Drain(t))); diff != "" {
				t.Errorf("events (-want +got):\n%s", diff)
			}
		}
	})
}

// The bookmark that ends the initial events contains an empty CertificateSigningRequest.
func TestCSRWatchBookmark(t *testing.T) {
	t.Parallel()
	for about, query := range map[string]string{
		"sendInitialEvents":        "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan",
		"from resource version 0":  "&resourceVersion=0",
		"sendInitialEvents from 0": "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&resourceVersion=0",
	} {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			stream := ts.StartWatch(t, ts.Request{Path: ts.CSRsPath + "?watch=true&allowWatchBookmarks=true&fieldSelector=spec.signerName%3Dexample.com%2Fnobody" + query})
			event := expectEvents(t, stream, "BOOKMARK")
			version := event.Text("metadata.resourceVersion")
			want := map[string]any{
				"kind": "CertificateSigningRequest", "apiVersion": "certificates.k8s.io/v1",
				"metadata": map[string]any{"resourceVersion": version, "annotations": map[string]any{"k8s.io/initial-events-end": "true"}},
				"spec":     map[string]any{"request": nil, "signerName": ""},
				"status":   map[string]any{},
			}
			if diff := cmp.Diff(want, event.Object); diff != "" || version == "" || version == "0" {
				t.Errorf("bookmark (-want +got):\n%s", diff)
			}
		})
	}
}

func TestCSRWatchSelectorTransitions(t *testing.T) {
	t.Parallel()
	for about, path := range map[string]string{
		"the collection": ts.CSRsPath + "?watch=true&", "the deprecated URL": ts.CSRsWatchPath + "?",
	} {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			f := newCSRSet(t)
			stream := ts.StartWatch(t, ts.Request{Path: path + "labelSelector=mark%3Dyes&resourceVersion=" + f.version + "&fieldSelector=" + url.QueryEscape("spec.signerName="+f.one)})
			mark := func(name string, value any) ts.Response {
				return ts.MustSend(t, ts.Request{
					Method: http.MethodPatch, Path: ts.CSRPath(name), ContentType: ts.MergePatch,
					Body: map[string]any{"metadata": map[string]any{"labels": map[string]any{"mark": value}}},
				}, http.StatusOK)
			}
			mark(f.c, "yes")
			mark(f.a, "yes")
			expectEvents(t, stream, "ADDED "+f.a)
			ts.Approve(t, f.a)
			expectEvents(t, stream, "MODIFIED "+f.a)
			removed := mark(f.a, nil)
			event := expectEvents(t, stream, "DELETED "+f.a)
			if got, want := event.Text("metadata.resourceVersion"), removed.Text("metadata.resourceVersion"); got != want {
				t.Errorf("the DELETED event has resourceVersion %s, want %s from the label removal", got, want)
			}
			if event.Text("metadata.labels.mark") != "yes" {
				t.Errorf("the event does not show the object as it was when it last matched the selector: %v", event.Object)
			}
			mark(f.b, "yes")
			expectEvents(t, stream, "ADDED "+f.b)
			mark(f.b, nil)
			expectEvents(t, stream, "DELETED "+f.b)
		})
	}
}

func TestCSRWatchFormats(t *testing.T) {
	t.Parallel()
	f := newCSRSet(t)
	selector := "&fieldSelector=" + url.QueryEscape("metadata.name="+f.a)
	t.Run("tables", func(t *testing.T) {
		t.Parallel()
		stream := ts.StartWatch(t, ts.Request{Path: ts.CSRsPath + "?watch=true" + selector, Accept: "application/json;as=Table;v=v1;g=meta.k8s.io"})
		event := ts.Response{Object: expectEvents(t, stream, "ADDED").Object}
		checkField(t, event, "kind", "Table")
		checkField(t, event, "rows.0.cells.0", f.a)
		checkField(t, event, "rows.0.object.kind", "PartialObjectMetadata")
	})
	t.Run("metadata only", func(t *testing.T) {
		t.Parallel()
		stream := ts.StartWatch(t, ts.Request{Path: ts.CSRsPath + "?watch=true" + selector, Accept: "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io"})
		event := ts.Response{Object: expectEvents(t, stream, "ADDED "+f.a).Object}
		checkField(t, event, "kind", "PartialObjectMetadata")
		checkField(t, event, "apiVersion", "meta.k8s.io/v1")
		checkField(t, event, "spec", nil)
	})
	t.Run("a GET of one object is not a watch", func(t *testing.T) {
		t.Parallel()
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.CSRPath(f.a) + "?watch=true"}, http.StatusOK)
		if diff := cmp.Diff(ts.GetCSR(t, f.a).Object, a.Object); diff != "" {
			t.Errorf("object (-want +got):\n%s", diff)
		}
	})
	t.Run("a field selector must match the name in the URL", func(t *testing.T) {
		t.Parallel()
		for _, selector := range []string{"metadata.name=" + f.b, "spec.signerName=" + f.one} {
			a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.CSRsWatchPath + "/" + f.a + "?timeoutSeconds=1&fieldSelector=" + url.QueryEscape(selector)})
			ts.WantStatus(t, a, "", badRequest("fieldSelector metadata.name doesn't match requested name"))
		}
	})
	t.Run("the deprecated watch URL rejects sendInitialEvents without watch=true", func(t *testing.T) {
		t.Parallel()
		a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.CSRsWatchPath + "?sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"})
		ts.WantStatus(t, a, "", ts.StatusSummary{
			Code: http.StatusUnprocessableEntity, Reason: "Invalid",
			Message: `ListOptions.meta.k8s.io "" is invalid: [resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden unless resourceVersion is provided, ` +
				"sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list]",
		})
	})
}
