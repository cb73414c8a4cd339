// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	tokenTooOld = "The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, " +
		"or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list" +
		" - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list."
	versionTooOld = "The resourceVersion for the provided list is too old."
)

// compactedServer returns a server's client config and a resourceVersion that the server will compact. The API cannot trigger
// compaction, so the function restarts Pinnace with a short compaction interval. If the tests run against an external server,
// that server must already have compacted its history.
func compactedServer(t *testing.T) (*rest.Config, int64) {
	t.Helper()
	if ts.External() {
		path := ts.WithQuery("/apis/apps/v1/daemonsets", "limit=1&resourceVersionMatch=Exact&resourceVersion=1")
		if a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: path}); a.Code != http.StatusGone {
			t.Skipf("the external server has not compacted resourceVersion 1: got status %d, want 410", a.Code)
		}
		return ts.Config(), 1
	}
	dir := t.TempDir()
	run := func(args ...string) (*rest.Config, *envtest.Environment) {
		environment := &envtest.Environment{DataDir: dir, Args: args}
		config, err := environment.Start(t.Context())
		require.NoError(t, err)
		return config, environment
	}
	config, first := run()
	namespace := func(name string) ts.Response {
		return ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: "/api/v1/namespaces", Config: config, Body: map[string]any{
			"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name}}}, http.StatusCreated)
	}
	old := namespace("old")
	// Write again. After the restart, the watch cache's history begins at this write, so it cannot serve the older version.
	namespace("newer")
	version, err := strconv.ParseInt(old.Text("metadata.resourceVersion"), 10, 64)
	require.NoError(t, err)
	require.NoError(t, first.Stop(t.Context()))
	config, second := run("--etcd-compaction-interval=200ms")
	t.Cleanup(func() {
		if err := second.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return config, version
}

// TestListExpired checks that a list at a compacted resourceVersion fails with 410, and that the response to an expired continue
// token contains a new token that resumes with the latest data.
func TestListExpired(t *testing.T) {
	t.Parallel()
	config, old := compactedServer(t)
	namespace := ts.UniqueName("ns")
	ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: "/api/v1/namespaces", Config: config, Body: map[string]any{
		"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": namespace}}}, http.StatusCreated)
	daemonSets := daemonSetFixture(t)
	daemonSets.namespace, daemonSets.root = namespace, strings.ReplaceAll(daemonSets.root, daemonSets.namespace, namespace)
	requests := csrFixture(t)
	for _, s := range []fixture{daemonSets, requests} {
		s.config = config
		t.Run(s.kind, func(t *testing.T) {
			names := s.createSeveral(t, 4)
			s.checkExpired(t, names, old)
		})
	}
}

func (s fixture) checkExpired(t *testing.T, names []string, version int64) {
	t.Helper()
	list := func(queries ...string) ts.Response {
		return ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.listPath(queries...), Config: s.config})
	}
	start := names[0] + "\x00"
	if s.namespace != "" {
		start = "/" + start
	}
	old := token{"meta.k8s.io/v1", version, start}
	var expired ts.Response
	require.Eventually(t, func() error {
		expired = list("limit=2", parameter("continue", old.String()))
		return ts.DiffError(http.StatusGone, expired.Code)
	})
	if diff := cmp.Diff(ts.StatusSummary{Code: 410, Reason: "Expired", Message: tokenTooOld}, expired.Status()); diff != "" {
		t.Errorf("token (-want +got):\n%s", diff)
	}
	next := parseToken(t, expired.Text("metadata.continue"))
	if diff := cmp.Diff(token{"meta.k8s.io/v1", -1, names[0] + "\x00"}, next); diff != "" {
		t.Errorf("replacement token (-want +got):\n%s", diff)
	}
	page := list("limit=2", parameter("continue", next.String()))
	if diff := cmp.Diff(names[1:3], page.Names()); diff != "" {
		t.Errorf("the next page (-want +got):\n%s", diff)
	}
	rest := list(parameter("continue", page.Text("metadata.continue")))
	if rest.Code == http.StatusGone {
		// This server compacts so often that the token may expire again. Continue with the token in each response.
		rest = list(parameter("continue", rest.Text("metadata.continue")))
	}
	if diff := cmp.Diff(names[3:], rest.Names()); diff != "" {
		t.Errorf("the last page (-want +got):\n%s", diff)
	}

	exactly := "resourceVersion=" + strconv.FormatInt(version, 10)
	for _, query := range []string{"resourceVersionMatch=Exact&" + exactly, "limit=1&" + exactly, "limit=1&resourceVersionMatch=Exact&" + exactly} {
		if diff := cmp.Diff(ts.StatusSummary{Code: 410, Reason: "Expired", Message: versionTooOld}, list(query).Status()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", query, diff)
		}
	}
	for _, query := range []string{exactly, "resourceVersionMatch=NotOlderThan&" + exactly} {
		if got := list(query); got.Code != http.StatusOK {
			t.Errorf("%s: got %d %s", query, got.Code, got.Raw)
		}
	}
	s.checkExpiredWatch(t)
}

// checkExpiredWatch watches from a resourceVersion older than the watch cache's history.
func (s fixture) checkExpiredWatch(t *testing.T) {
	t.Helper()
	for _, path := range []string{s.listPath("watch=true&resourceVersion=1"), s.listPath("watch=true&resourceVersion=1&allowWatchBookmarks=true"),
		ts.WithQuery(watchPath(s), "resourceVersion=1"), s.listPath("watch=true&sendInitialEvents=false&resourceVersionMatch=NotOlderThan&resourceVersion=1")} {
		events := ts.StartWatch(t, ts.Request{Path: path, Config: s.config}).Drain(t)
		if len(events) != 1 || events[0].Type != "ERROR" {
			t.Errorf("%s: got %v, want an error", path, events)
			continue
		}
		got := ts.Response{Object: events[0].Object}
		var current int
		if n, err := fmt.Sscanf(got.Message(), "too old resource version: 1 (%d)", &current); n != 1 || err != nil || current <= 1 {
			t.Errorf("%s: got message %q", path, got.Message())
		}
		delete(got.Object, "message")
		want := map[string]any{"kind": "Status", "apiVersion": "v1", "metadata": map[string]any{}, "status": "Failure", "reason": "Expired", "code": 410.0}
		if diff := cmp.Diff(want, got.Object); diff != "" {
			t.Errorf("%s (-want +got):\n%s", path, diff)
		}
	}
	// A watch with initial events starts from the current state, so it accepts an expired resourceVersion.
	watch := ts.StartWatch(t, ts.Request{Path: s.listPath(watchList, "allowWatchBookmarks=true&resourceVersion=1"), Config: s.config})
	if got := watch.Next(t).Type; got != "ADDED" {
		t.Errorf("initial events: got %s", got)
	}
}
