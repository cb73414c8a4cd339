// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"context"
	"fmt"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const allDaemonSets = "/apis/apps/v1/daemonsets"

func TestDaemonSetList(t *testing.T) {
	t.Parallel()
	first, second := ts.NewNamespace(t), ts.NewNamespace(t)
	if first > second {
		first, second = second, first
	}
	mark := ts.UniqueName("list")
	labelled := ts.Metadata("labels: {mark: " + mark + "}")
	b := ts.CreateDaemonSet(t, first, "b", labelled)
	a := ts.CreateDaemonSet(t, first, "a", labelled)
	ts.CreateDaemonSet(t, first, "other")
	c := ts.CreateDaemonSet(t, second, "c", labelled)
	item := func(created ts.Response) any {
		object := ts.ToObject(t, created.Object)
		delete(object, "kind")
		delete(object, "apiVersion")
		return object
	}

	tests := map[string]struct {
		path string
		want []any
	}{
		"all of a namespace in the order of names": {ts.DaemonSetsPath(first) + "?labelSelector=mark%3D" + mark, []any{item(a), item(b)}},
		"one by its name":                          {ts.DaemonSetsPath(first) + "?fieldSelector=metadata.name%3Db", []any{item(b)}},
		"all but one by its name":                  {ts.DaemonSetsPath(second) + "?fieldSelector=metadata.name!%3Db", []any{item(c)}},
		"all namespaces":                           {allDaemonSets + "?labelSelector=mark%3D" + mark, []any{item(a), item(b), item(c)}},
		"all namespaces but one": {
			allDaemonSets + "?labelSelector=mark%3D" + mark + "&fieldSelector=metadata.namespace!%3D" + first, []any{item(c)},
		},
		"a set of label values":           {allDaemonSets + "?labelSelector=mark+in+(x," + mark + "),mark", []any{item(a), item(b), item(c)}},
		"a namespace that does not exist": {ts.DaemonSetsPath(ts.UniqueName("none")), []any{}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := ts.MustSend(t, ts.Get(test.path), http.StatusOK)
			if version := got.Text("metadata.resourceVersion"); !ts.VersionPattern.MatchString(version) {
				t.Errorf("the list has resourceVersion %q", version)
			}
			want := map[string]any{
				"kind": "DaemonSetList", "apiVersion": "apps/v1",
				"metadata": map[string]any{"resourceVersion": got.Field("metadata.resourceVersion")}, "items": test.want,
			}
			if diff := cmp.Diff(want, got.Object); diff != "" {
				t.Errorf("the list differs (-want +got):\n%s", diff)
			}
		})
	}
}

func TestDaemonSetListPagination(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		ts.CreateDaemonSet(t, ns, name)
	}
	path := ts.DaemonSetsPath(ns) + "?limit=2"
	one := ts.MustSend(t, ts.Get(path))
	if diff := cmp.Diff([]string{"a", "b"}, ts.ItemNames(one)); diff != "" {
		t.Errorf("the first page differs (-want +got):\n%s", diff)
	}
	ts.WantField(t, one, "metadata.remainingItemCount", "3")
	// Objects created between pages do not appear: all pages come from one snapshot.
	ts.CreateDaemonSet(t, ns, "bb")
	two := ts.MustSend(t, ts.Get(path+"&continue="+one.Text("metadata.continue")))
	if diff := cmp.Diff([]string{"c", "d"}, ts.ItemNames(two)); diff != "" {
		t.Errorf("the second page differs (-want +got):\n%s", diff)
	}
	ts.WantField(t, two, "metadata.remainingItemCount", "1")
	three := ts.MustSend(t, ts.Get(path+"&continue="+two.Text("metadata.continue")))
	if diff := cmp.Diff([]string{"e"}, ts.ItemNames(three)); diff != "" {
		t.Errorf("the last page differs (-want +got):\n%s", diff)
	}
	ts.WantFields(t, three, http.StatusOK, map[string]string{"metadata.continue": "null", "metadata.remainingItemCount": "null"})
	for _, page := range []ts.Response{two, three} {
		ts.WantField(t, page, "metadata.resourceVersion", fmt.Sprintf("%q", one.Text("metadata.resourceVersion")))
	}
}

func TestDaemonSetDeleteCollection(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	for _, name := range []string{"a", "b", "c", "d"} {
		ts.CreateDaemonSet(t, ns, name, ts.Metadata("labels: {name: "+name+"}"))
	}
	ts.CreateDaemonSet(t, ns, "kept", ts.Metadata("{labels: {name: kept}, finalizers: [example.com/hold]}"))
	remove := func(query string) ts.Response {
		t.Helper()
		return ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.DaemonSetsPath(ns) + query}, http.StatusOK)
	}
	left := func() []string {
		t.Helper()
		return ts.ItemNames(ts.MustSend(t, ts.Get(ts.DaemonSetsPath(ns))))
	}
	want := func(what string, want, got []string) {
		t.Helper()
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s differ (-want +got):\n%s", what, diff)
		}
	}

	want("objects returned by a dry run", []string{"a", "b", "c", "d", "kept"}, ts.ItemNames(remove("?dryRun=All")))
	want("objects left by a dry run", []string{"a", "b", "c", "d", "kept"}, left())

	byField := remove("?fieldSelector=metadata.name%3Db")
	ts.WantFields(t, byField, http.StatusOK, map[string]string{"kind": "DaemonSetList", "apiVersion": "apps/v1", "items.0.spec.revisionHistoryLimit": "10"})
	want("objects deleted by name", []string{"b"}, ts.ItemNames(byField))
	want("objects deleted by label", []string{"a", "c"}, ts.ItemNames(remove("?labelSelector=name+in+(a,c,x)")))
	want("objects left by selectors", []string{"d", "kept"}, left())

	want("all deleted objects", []string{"d", "kept"}, ts.ItemNames(remove("")))
	want("objects with a finalizer", []string{"kept"}, left())
	kept := ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "kept")))
	wantDaemonSet(t, kept, http.StatusOK, ns, ts.Metadata(`{name: kept, labels: {name: kept}, finalizers: [example.com/hold],
		generation: 2, deletionTimestamp: TIME, deletionGracePeriodSeconds: 0}`))
	ts.MustSend(t, ts.Patch(ts.MergePatch, ts.DaemonSetPath(ns, "kept"), `{"metadata":{"finalizers":null}}`))
	want("objects left at the end", nil, left())
}

func TestDaemonSetDeleteCollectionWithBody(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	ts.CreateDaemonSet(t, ns, "a")
	ts.WantFailure(t, ts.Send(t, ts.Request{
		Method: http.MethodDelete, Path: ts.DaemonSetsPath(ns), Body: `{"kind":"DeleteOptions","apiVersion":"v1","propagationPolicy":"Bogus"}`,
	}), ts.Invalid(t, "DeleteOptions.meta.k8s.io", "", `propagationPolicy: Unsupported value: "Bogus": supported values: "Foreground", "Background", "Orphan", "nil"`))
	ts.MustSend(t, ts.Request{
		Method: http.MethodDelete, Path: ts.DaemonSetsPath(ns), Body: `{"kind":"DeleteOptions","apiVersion":"v1","propagationPolicy":"Foreground"}`,
	}, http.StatusOK)
	wantDaemonSet(t, ts.Send(t, ts.Get(ts.DaemonSetPath(ns, "a"))), http.StatusOK, ns, ts.Metadata(`{name: a, finalizers: [foregroundDeletion],
		generation: 2, deletionTimestamp: TIME, deletionGracePeriodSeconds: 0}`))
}

func TestDaemonSetWatch(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		// path is a format string. Its arguments are the namespace, the label value and the resourceVersion. Use indexed verbs
		// such as %[2]s to skip arguments.
		path string
		want []string
	}{
		"parameter, one namespace": {
			"/apis/apps/v1/namespaces/%[1]s/daemonsets?watch=true&resourceVersion=%[3]s",
			[]string{"ADDED a", "ADDED b", "MODIFIED a", "MODIFIED a", "MODIFIED a", "DELETED a", "DELETED b"},
		},
		"parameter, all namespaces": {
			"/apis/apps/v1/daemonsets?watch=1&labelSelector=mark%%3D%[2]s&resourceVersion=%[3]s",
			[]string{"ADDED a", "ADDED b", "MODIFIED a", "DELETED a", "ADDED a", "DELETED a", "DELETED b"},
		},
		"parameter, one name": {
			"/apis/apps/v1/namespaces/%[1]s/daemonsets?watch=true&fieldSelector=metadata.name%%3Da&resourceVersion=%[3]s",
			[]string{"ADDED a", "MODIFIED a", "MODIFIED a", "MODIFIED a", "DELETED a"},
		},
		"path, all namespaces": {
			"/apis/apps/v1/watch/daemonsets?labelSelector=mark%%3D%[2]s&resourceVersion=%[3]s",
			[]string{"ADDED a", "ADDED b", "MODIFIED a", "DELETED a", "ADDED a", "DELETED a", "DELETED b"},
		},
		"path, one namespace": {
			"/apis/apps/v1/watch/namespaces/%[1]s/daemonsets?resourceVersion=%[3]s",
			[]string{"ADDED a", "ADDED b", "MODIFIED a", "MODIFIED a", "MODIFIED a", "DELETED a", "DELETED b"},
		},
		"path, one name": {
			"/apis/apps/v1/watch/namespaces/%[1]s/daemonsets/a?resourceVersion=%[3]s",
			[]string{"ADDED a", "MODIFIED a", "MODIFIED a", "MODIFIED a", "DELETED a"},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns, mark := ts.NewNamespace(t), ts.UniqueName("watch")
			version := ts.MustSend(t, ts.Get(ts.DaemonSetsPath(ns))).Text("metadata.resourceVersion")
			w := ts.Watch(t, fmt.Sprintf(test.path, ns, mark, version)+"&timeoutSeconds=300")
			labelled := ts.Metadata("labels: {mark: " + mark + "}")
			ts.CreateDaemonSet(t, ns, "a", labelled)
			ts.CreateDaemonSet(t, ns, "b", labelled)
			path := ts.DaemonSetPath(ns, "a")
			ts.MustSend(t, ts.Patch(ts.MergePatch, path, `{"spec":{"minReadySeconds":1}}`))
			ts.MustSend(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"labels":null}}`))
			last := ts.MustSend(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"labels":{"mark":"`+mark+`"}}}`))
			ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: path})
			ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.DaemonSetsPath(ns)})

			var got []string
			var deleted ts.WatchEvent
			for range test.want {
				e := w.Next(t)
				got = append(got, e.Summary())
				if e.Summary() == "DELETED a" {
					deleted = e
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("the events differ (-want +got):\n%s", diff)
			}
			// A DELETED event has the object's last state and the deletion's resourceVersion.
			want := ts.ToObject(t, last.Object)
			want["metadata"].(map[string]any)["resourceVersion"] = ts.Response{Object: deleted.Object}.Field("metadata.resourceVersion")
			if diff := cmp.Diff(want, deleted.Object); diff != "" {
				t.Errorf("the deleted object differs (-want +got):\n%s", diff)
			}
		})
	}
}

func TestDaemonSetWatchFromNow(t *testing.T) {
	t.Parallel()
	for name, path := range map[string]string{
		"parameter":      "/apis/apps/v1/namespaces/%s/daemonsets?watch=true&timeoutSeconds=300",
		"path":           "/apis/apps/v1/watch/namespaces/%s/daemonsets?timeoutSeconds=300",
		"path with name": "/apis/apps/v1/watch/namespaces/%s/daemonsets/a?timeoutSeconds=300",
		"version 0":      "/apis/apps/v1/namespaces/%s/daemonsets?watch=true&resourceVersion=0&timeoutSeconds=300",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			created := ts.CreateDaemonSet(t, ns, "a")
			w := ts.Watch(t, fmt.Sprintf(path, ns))
			if diff := cmp.Diff(ts.WatchEvent{Type: "ADDED", Object: created.Object}, w.Next(t)); diff != "" {
				t.Errorf("the first event differs (-want +got):\n%s", diff)
			}
			patched := ts.MustSend(t, ts.Patch(ts.MergePatch, ts.DaemonSetPath(ns, "a"), `{"spec":{"minReadySeconds":1}}`))
			if diff := cmp.Diff(ts.WatchEvent{Type: "MODIFIED", Object: patched.Object}, w.Next(t)); diff != "" {
				t.Errorf("the second event differs (-want +got):\n%s", diff)
			}
		})
	}
}

// TestDaemonSetWatchBookmarks checks the bookmark that ends the initial events. kube-apiserver converts the bookmark's object
// from its internal type, which adds the template generation annotation and an empty spec and status.
func TestDaemonSetWatchBookmarks(t *testing.T) {
	t.Parallel()
	bookmark := ts.FromYAML(t, `
kind: DaemonSet
apiVersion: apps/v1
metadata:
  resourceVersion: VERSION
  annotations: {deprecated.daemonset.template.generation: "0", k8s.io/initial-events-end: "true"}
spec:
  selector: null
  template: {metadata: {}, spec: {containers: null}}
  updateStrategy: {}
status: {currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0}
`)
	queries := map[string]struct {
		query string
		// bookmark is set if a bookmark ends the initial events.
		bookmark bool
	}{
		"initial events, no version":      {"sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true", true},
		"initial events, version 0":       {"sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&resourceVersion=0", true},
		"bookmarks from version 0":        {"allowWatchBookmarks=true&resourceVersion=0", true},
		"initial events, no bookmarks":    {"sendInitialEvents=true&resourceVersionMatch=NotOlderThan", false},
		"no initial events, no bookmarks": {"resourceVersion=0", false},
	}
	for name, test := range queries {
		for _, count := range []int{0, 3} {
			t.Run(fmt.Sprintf("%s, %d objects", name, count), func(t *testing.T) {
				t.Parallel()
				ns := ts.NewNamespace(t)
				var want []ts.WatchEvent
				for i := range count {
					want = append(want, ts.WatchEvent{Type: "ADDED", Object: ts.CreateDaemonSet(t, ns, fmt.Sprintf("d%d", i)).Object})
				}
				// Send a consistent list to let the watch cache catch up. A watch with resourceVersion=0 does not wait for the cache.
				ts.MustSend(t, ts.Get(ts.DaemonSetsPath(ns)))
				w := ts.Watch(t, ts.DaemonSetsPath(ns)+"?watch=1&timeoutSeconds=300&"+test.query)
				var got []ts.WatchEvent
				for range count {
					got = append(got, w.Next(t))
				}
				if test.bookmark {
					e := w.Next(t)
					want, got = append(want, ts.WatchEvent{Type: "BOOKMARK", Object: bookmark}), append(got, ts.WatchEvent{Type: e.Type, Object: ts.Scrub(t, e.Object)})
				}
				// Only periodic bookmarks may come between the initial events and those that follow.
				next := w.Next
				if test.bookmark {
					next = w.NextChange
				}
				want = append(want, ts.WatchEvent{Type: "ADDED", Object: ts.CreateDaemonSet(t, ns, "later").Object})
				if diff := cmp.Diff(want, append(got, next(t))); diff != "" {
					t.Errorf("the events differ (-want +got):\n%s", diff)
				}
			})
		}
	}
}

// An informer syncs as soon as it receives the bookmark that ends the initial events.
func TestDaemonSetInformer(t *testing.T) {
	t.Parallel()
	client, err := kubernetes.NewForConfig(ts.Config())
	require.NoError(t, err)
	ns, empty := ts.NewNamespace(t), ts.NewNamespace(t)
	ts.CreateDaemonSet(t, ns, "d")
	ts.CreateDaemonSet(t, ns, "e")
	byName := func(options *metav1.ListOptions) { options.FieldSelector = "metadata.name=d" }
	for name, test := range map[string]struct {
		options []informers.SharedInformerOption
		want    map[string]bool
	}{
		"all namespaces":            {nil, map[string]bool{ns + "/d": true, ns + "/e": true}},
		"one namespace":             {[]informers.SharedInformerOption{informers.WithNamespace(ns)}, map[string]bool{ns + "/d": true, ns + "/e": true}},
		"an empty namespace":        {[]informers.SharedInformerOption{informers.WithNamespace(empty)}, map[string]bool{}},
		"one name in one namespace": {[]informers.SharedInformerOption{informers.WithNamespace(ns), informers.WithTweakListOptions(byName)}, map[string]bool{ns + "/d": true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// Time out before the periodic bookmark, which comes after a minute.
			ctx, cancel := context.WithTimeout(t.Context(), ts.Timeout)
			defer cancel()
			factory := informers.NewSharedInformerFactoryWithOptions(client, 0, test.options...)
			informer := factory.Apps().V1().DaemonSets().Informer()
			factory.Start(ctx.Done())
			if !cache.WaitForCacheSync(ctx.Done(), informer.HasSynced) {
				t.Fatal("the cache is not in sync")
			}
			got := map[string]bool{}
			for _, key := range informer.GetStore().ListKeys() {
				// Other tests' objects also appear in the list for all namespaces.
				if name != "all namespaces" || test.want[key] {
					got[key] = true
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("the cache differs (-want +got):\n%s", diff)
			}
		})
	}
}
