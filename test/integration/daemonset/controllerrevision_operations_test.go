// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func controllerRevision(t *testing.T, name string, changes ...ts.Mutation) map[string]any {
	t.Helper()
	return ts.Mutate(t, ts.FromYAML(t, `{apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: `+name+`}, data: {spec: {a: 1}}, revision: 1}`), changes...)
}

func createRevision(t *testing.T, namespace, name string, changes ...ts.Mutation) ts.Response {
	t.Helper()
	return ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.RevisionsPath(namespace), Body: controllerRevision(t, name, changes...)}, http.StatusCreated)
}

// wantRevision checks that the response is the ControllerRevision "r" from createRevision, with the mutations applied.
func wantRevision(t *testing.T, a ts.Response, code int, namespace string, changes ...ts.Mutation) {
	t.Helper()
	ts.WantCode(t, a, code)
	want := controllerRevision(t, "r", append([]ts.Mutation{ts.Metadata("{namespace: " + namespace + ", uid: UID, resourceVersion: VERSION, creationTimestamp: TIME}")}, changes...)...)
	if diff := cmp.Diff(want, ts.Scrub(t, a.Object)); diff != "" {
		t.Errorf("the object differs (-want +got):\n%s", diff)
	}
}

func TestControllerRevisionLifecycle(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.RevisionsPath(ns) + "/r"
	created := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.RevisionsPath(ns) + "?fieldManager=p", Body: controllerRevision(t, "r")})
	wantRevision(t, created, http.StatusCreated, ns)
	ts.WantManagedFields(t, created, http.StatusCreated, ts.ManagedFieldsEntry(t, "p", "Update", "", "{f:data: {}, f:revision: {}}"))
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(path), http.StatusOK))
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: path, Body: controllerRevision(t, "r")}, http.StatusOK))

	revision := func(number string) ts.Mutation { return ts.Merge("revision: " + number) }
	put := ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: controllerRevision(t, "r", revision("2"))})
	wantRevision(t, put, http.StatusOK, ns, revision("2"))
	lower := ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: controllerRevision(t, "r", revision("1"))})
	wantRevision(t, lower, http.StatusOK, ns)
	wantRevision(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"revision":3,"metadata":{"labels":{"a":"b"}}}`)), http.StatusOK, ns, revision("3"), ts.Metadata("labels: {a: b}"))
	wantRevision(t, ts.Send(t, ts.Patch(ts.StrategicPatch, path, `{"revision":4}`)), http.StatusOK, ns, revision("4"), ts.Metadata("labels: {a: b}"))
	wantRevision(t, ts.Send(t, ts.Patch(ts.JSONPatch, path, `[{"op":"replace","path":"/revision","value":5}]`)), http.StatusOK, ns, revision("5"), ts.Metadata("labels: {a: b}"))
	wantRevision(t, ts.Send(t, ts.Apply(path, "m&force=true", "{apiVersion: apps/v1, kind: ControllerRevision, revision: 6}")), http.StatusOK, ns, revision("6"), ts.Metadata("labels: {a: b}"))

	// The server does not manage the generation: a create stores the client's value, and an update cannot change it.
	counted := createRevision(t, ns, "counted", ts.Metadata("generation: 7"))
	ts.WantField(t, counted, "metadata.generation", "7")
	ts.WantUnchanged(t, counted, ts.MustSend(t, ts.Patch(ts.MergePatch, ts.RevisionsPath(ns)+"/counted", `{"metadata":{"generation":9}}`)))

	deleted := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path})
	want := map[string]any{
		"kind": "Status", "apiVersion": "v1", "metadata": map[string]any{}, "status": "Success",
		"details": map[string]any{"name": "r", "group": "apps", "kind": "controllerrevisions", "uid": created.Field("metadata.uid")},
	}
	if diff := cmp.Diff(want, deleted.Object); diff != "" {
		t.Errorf("the response to the deletion differs (-want +got):\n%s", diff)
	}
	missing := ts.Failure{
		Code: http.StatusNotFound, Reason: "NotFound", Message: `controllerrevisions.apps "r" not found`, Details: "{name: r, group: apps, kind: controllerrevisions}",
	}
	for _, c := range []ts.Request{
		ts.Get(path), {Method: http.MethodDelete, Path: path}, {Method: http.MethodPut, Path: path, Body: controllerRevision(t, "r")}, ts.Patch(ts.MergePatch, path, "{}"),
	} {
		ts.WantFailure(t, ts.Send(t, c), missing)
	}
}

func TestControllerRevisionApply(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.RevisionsPath(ns) + "/r"
	both := "{f:data: {}, f:revision: {}}"
	created := ts.Send(t, ts.Apply(path, "a", controllerRevision(t, "r")))
	wantRevision(t, created, http.StatusCreated, ns)
	ts.WantManagedFields(t, created, http.StatusCreated, ts.ManagedFieldsEntry(t, "a", "Apply", "", both))
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Apply(path, "a", controllerRevision(t, "r")), http.StatusOK))

	other := controllerRevision(t, "r", ts.Merge("revision: 4"))
	ts.WantFailure(t, ts.Send(t, ts.Apply(path, "b", other)), ts.ApplyConflict(
		`Apply failed with 1 conflict: conflict with "a": .revision`, `.revision: conflict with "a"`))
	forced := ts.Send(t, ts.Apply(path, "b&force=true", other))
	wantRevision(t, forced, http.StatusOK, ns, ts.Merge("revision: 4"))
	ts.WantManagedFields(t, forced, http.StatusOK, ts.ManagedFieldsEntry(t, "a", "Apply", "", "{f:data: {}}"), ts.ManagedFieldsEntry(t, "b", "Apply", "", both))
	ts.WantFailure(t, ts.Send(t, ts.Apply(path, "b", controllerRevision(t, "r", ts.Merge("{revision: 4, data: {spec: {a: 2}}}")))), ts.ApplyConflict(
		`Apply failed with 1 conflict: conflict with "a": .data`, `.data: conflict with "a"`))
	ts.WantFailure(t, ts.Send(t, ts.Apply(path, "b&force=true", controllerRevision(t, "r", ts.Merge("{revision: 4, data: {spec: {a: 2}}}")))),
		ts.Invalid(t, "ControllerRevision.apps", "r", `data: Invalid value: {"spec":{"a":2}}: field is immutable`))
}

func TestControllerRevisionCollections(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	mark := ts.UniqueName("mark")
	list := ts.RevisionsPath(ns)
	version := ts.MustSend(t, ts.Get(list)).Text("metadata.resourceVersion")
	watches := map[string]*ts.Watcher{
		"parameter":            ts.Watch(t, list+"?watch=true&timeoutSeconds=300&resourceVersion="+version),
		"path":                 ts.Watch(t, "/apis/apps/v1/watch/namespaces/"+ns+"/controllerrevisions?timeoutSeconds=300&resourceVersion="+version),
		"path, all namespaces": ts.Watch(t, "/apis/apps/v1/watch/controllerrevisions?timeoutSeconds=300&labelSelector=mark%3D"+mark+"&resourceVersion="+version),
	}
	one := ts.Watch(t, "/apis/apps/v1/watch/namespaces/"+ns+"/controllerrevisions/b?timeoutSeconds=300&resourceVersion="+version)
	labelled := ts.Metadata("labels: {mark: " + mark + "}")
	createRevision(t, ns, "b", labelled)
	createRevision(t, ns, "a", labelled)
	for name, path := range map[string]string{
		"a namespace":    list,
		"all namespaces": "/apis/apps/v1/controllerrevisions?labelSelector=mark%3D" + mark,
	} {
		got := ts.MustSend(t, ts.Get(path), http.StatusOK)
		ts.WantFields(t, got, http.StatusOK, map[string]string{"kind": "ControllerRevisionList", "apiVersion": "apps/v1", "items.0.data": "{spec: {a: 1}}"})
		if diff := cmp.Diff([]string{"a", "b"}, ts.ItemNames(got)); diff != "" {
			t.Errorf("the list of %s differs (-want +got):\n%s", name, diff)
		}
	}
	if diff := cmp.Diff([]string{"b"}, ts.ItemNames(ts.MustSend(t, ts.Get(list+"?fieldSelector=metadata.name%3Db")))); diff != "" {
		t.Errorf("the list by name differs (-want +got):\n%s", diff)
	}
	ts.WantFailure(t, ts.Send(t, ts.Get(list+"?fieldSelector=revision%3D1")), ts.Failure{
		Code: http.StatusBadRequest, Reason: "BadRequest", Message: `"revision" is not a known field selector: only "metadata.name", "metadata.namespace"`,
	})
	deleted := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: list + "?labelSelector=mark%3D" + mark}, http.StatusOK)
	if diff := cmp.Diff([]string{"a", "b"}, ts.ItemNames(deleted)); diff != "" {
		t.Errorf("the deleted objects differ (-want +got):\n%s", diff)
	}
	if left := ts.ItemNames(ts.MustSend(t, ts.Get(list))); left != nil {
		t.Errorf("ControllerRevisions %v were not deleted", left)
	}
	for name, w := range watches {
		got := []string{w.Next(t).Summary(), w.Next(t).Summary(), w.Next(t).Summary(), w.Next(t).Summary()}
		if diff := cmp.Diff([]string{"ADDED b", "ADDED a", "DELETED a", "DELETED b"}, got); diff != "" {
			t.Errorf("the events by %s differ (-want +got):\n%s", name, diff)
		}
	}
	if diff := cmp.Diff([]string{"ADDED b", "DELETED b"}, []string{one.Next(t).Summary(), one.Next(t).Summary()}); diff != "" {
		t.Errorf("the events of one object differ (-want +got):\n%s", diff)
	}
}

func TestControllerRevisionBookmark(t *testing.T) {
	t.Parallel()
	w := ts.Watch(t, ts.RevisionsPath(ts.NewNamespace(t))+"?watch=1&timeoutSeconds=300&allowWatchBookmarks=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan")
	e := w.Next(t)
	want := ts.FromYAML(t, `{kind: ControllerRevision, apiVersion: apps/v1, metadata: {resourceVersion: VERSION, annotations: {k8s.io/initial-events-end: "true"}}, data: null, revision: 0}`)
	if diff := cmp.Diff(ts.WatchEvent{Type: "BOOKMARK", Object: want}, ts.WatchEvent{Type: e.Type, Object: ts.Scrub(t, e.Object)}); diff != "" {
		t.Errorf("the event differs (-want +got):\n%s", diff)
	}
}

// The strategy sets no default propagation policy, so dependents are deleted in the background.
func TestControllerRevisionDeletion(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	for policy, finalizer := range map[string]string{"Foreground": "foregroundDeletion", "Orphan": "orphan"} {
		name := strings.ToLower(policy)
		createRevision(t, ns, name)
		got := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.RevisionsPath(ns) + "/" + name + "?propagationPolicy=" + policy})
		wantRevision(t, got, http.StatusOK, ns, ts.Metadata("{name: "+name+", deletionTimestamp: TIME, deletionGracePeriodSeconds: 0, finalizers: ["+finalizer+"]}"))
		gone := ts.Send(t, ts.Patch(ts.MergePatch, ts.RevisionsPath(ns)+"/"+name, `{"metadata":{"finalizers":null}}`))
		wantRevision(t, gone, http.StatusOK, ns, ts.Metadata("{name: "+name+", deletionTimestamp: TIME, deletionGracePeriodSeconds: 0}"))
		ts.WantCode(t, ts.Send(t, ts.Get(ts.RevisionsPath(ns)+"/"+name)), http.StatusNotFound)
	}
}

func TestControllerRevisionMethods(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	createRevision(t, ns, "r")
	unknown := ts.Failure{Code: http.StatusNotFound, Reason: "NotFound", Message: "the server could not find the requested resource", Details: "{}"}
	for name, test := range map[string]struct {
		call ts.Request
		want ts.Failure
	}{
		"status":                     {ts.Get(ts.RevisionsPath(ns) + "/r/status"), unknown},
		"replacing a collection":     {ts.Request{Method: http.MethodPut, Path: ts.RevisionsPath(ns), Body: "{}"}, ts.MethodNotAllowed()},
		"creating at an object":      {ts.Request{Method: http.MethodPost, Path: ts.RevisionsPath(ns) + "/r", Body: "{}"}, ts.MethodNotAllowed()},
		"creating in no namespace":   {ts.Request{Method: http.MethodPost, Path: "/apis/apps/v1/controllerrevisions", Body: "{}"}, ts.MethodNotAllowed()},
		"deleting in all namespaces": {ts.Request{Method: http.MethodDelete, Path: "/apis/apps/v1/controllerrevisions"}, ts.MethodNotAllowed()},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts.WantFailure(t, ts.Send(t, test.call), test.want)
		})
	}
}

func TestControllerRevisionTable(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	owner := func(controller string) ts.Mutation {
		return ts.Metadata("ownerReferences: [{apiVersion: v1, kind: Node, name: foo, uid: u}, {apiVersion: apps/v1, kind: DaemonSet, name: ds, uid: v, controller: " + controller + "}]")
	}
	createRevision(t, ns, "a")
	createRevision(t, ns, "b", owner("true"), ts.Merge("revision: 9"))
	createRevision(t, ns, "c", owner("false"))
	createRevision(t, ns, "d", ts.Metadata("ownerReferences: [{apiVersion: v1, kind: Node, name: foo, uid: u, controller: true}]"))
	columns := []any{
		ts.Column("Name", "string", "name", 0, ts.NameDescription),
		ts.Column("Controller", "string", "", 0, "Controller of the object"),
		ts.Column("Revision", "string", "", 0, "Revision indicates the revision of the state represented by Data."),
		ts.Column("Age", "string", "", 0, ts.AgeDescription),
	}
	got := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.RevisionsPath(ns) + "?includeObject=None", Accept: ts.AcceptTable})
	ts.WantTable(t, got.Object, columns, 3, ts.Row(nil, "a", "<none>", 1., "AGE"), ts.Row(nil, "b", "daemonset.apps/ds", 9., "AGE"),
		ts.Row(nil, "c", "<none>", 1., "AGE"), ts.Row(nil, "d", "node/foo", 1., "AGE"))
	a := ts.MustSend(t, ts.Get(ts.RevisionsPath(ns)+"/a"))
	one := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.RevisionsPath(ns) + "/a", Accept: ts.AcceptTable})
	ts.WantTable(t, one.Object, columns, 3, ts.Row(ts.PartialMetadata(t, a.Object), "a", "<none>", 1., "AGE"))
}

func TestControllerRevisionProtobuf(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.RevisionsPath(ns) + "/r"
	created := createRevision(t, ns, "r")
	read := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.ContentProtobuf}, http.StatusOK)
	var revision appsv1.ControllerRevision
	ts.FromProtobuf(t, read, "apps/v1", "ControllerRevision", &revision)
	if got := string(revision.Data.Raw); got != `{"spec":{"a":1}}` || revision.Revision != 1 {
		t.Errorf("got revision %d with data %s", revision.Revision, got)
	}
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: path, ContentType: ts.ContentProtobuf, Body: read.Raw}, http.StatusOK))
}
