// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// minimalDaemonSet is the server's response to creating ts.DaemonSet with the name "d".
const minimalDaemonSet = `
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: d
  namespace: NAMESPACE
  uid: UID
  resourceVersion: VERSION
  generation: 1
  creationTimestamp: TIME
  annotations: {deprecated.daemonset.template.generation: "1"}
spec:
  selector: {matchLabels: {app: x}}
  template:
    metadata: {labels: {app: x}}
    spec:
      containers:
      - name: c
        image: img:1
        resources: {}
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
        imagePullPolicy: IfNotPresent
      restartPolicy: Always
      terminationGracePeriodSeconds: 30
      dnsPolicy: ClusterFirst
      securityContext: {}
      schedulerName: default-scheduler
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 1, maxSurge: 0}}
  revisionHistoryLimit: 10
status: {currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0}
`

func minimalIn(t *testing.T, namespace string, changes ...ts.Mutation) map[string]any {
	t.Helper()
	return ts.Mutate(t, ts.FromYAML(t, strings.ReplaceAll(minimalDaemonSet, "NAMESPACE", namespace)), changes...)
}

// wantDaemonSet checks that the response is minimalDaemonSet in the given namespace, with the mutations applied.
func wantDaemonSet(t *testing.T, a ts.Response, code int, namespace string, changes ...ts.Mutation) {
	t.Helper()
	ts.WantCode(t, a, code)
	if diff := cmp.Diff(minimalIn(t, namespace, changes...), ts.Scrub(t, a.Object)); diff != "" {
		t.Errorf("the object differs (-want +got):\n%s", diff)
	}
}

func TestDaemonSetLifecycle(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")

	created := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, "d")})
	wantDaemonSet(t, created, http.StatusCreated, ns)

	read := ts.Send(t, ts.Get(path))
	ts.WantCode(t, read, http.StatusOK)
	ts.WantUnchanged(t, created, read)
	status := ts.Send(t, ts.Get(path+"/status"))
	ts.WantCode(t, status, http.StatusOK)
	ts.WantUnchanged(t, created, status)

	replaced := ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: ts.Mutate(t, ts.ToObject(t, read.Object), ts.Spec("minReadySeconds: 7"))})
	wantDaemonSet(t, replaced, http.StatusOK, ns, ts.Spec("minReadySeconds: 7"), ts.Metadata("generation: 2"))

	merged := ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"labels":{"l":"1"}}}`))
	wantDaemonSet(t, merged, http.StatusOK, ns, ts.Spec("minReadySeconds: 7"), ts.Metadata("{generation: 2, labels: {l: '1'}}"))

	strategic := ts.Send(t, ts.Patch(ts.StrategicPatch, path, `{"spec":{"template":{"spec":{"containers":[{"name":"c","image":"img:2"}]}}}}`))
	wantDaemonSet(t, strategic, http.StatusOK, ns, ts.Spec("minReadySeconds: 7"), container("image: 'img:2'"),
		ts.Metadata("{generation: 3, labels: {l: '1'}, annotations: {deprecated.daemonset.template.generation: '2'}}"))

	operations := ts.Send(t, ts.Patch(ts.JSONPatch, path, `[{"op":"remove","path":"/spec/minReadySeconds"},{"op":"add","path":"/metadata/labels/m","value":"2"}]`))
	wantDaemonSet(t, operations, http.StatusOK, ns, container("image: 'img:2'"),
		ts.Metadata("{generation: 4, labels: {l: '1', m: '2'}, annotations: {deprecated.daemonset.template.generation: '2'}}"))

	applied := ts.Send(t, ts.Patch(ts.ApplyPatch, path+"?fieldManager=m", "{apiVersion: apps/v1, kind: DaemonSet, spec: {revisionHistoryLimit: 10}}"))
	wantDaemonSet(t, applied, http.StatusOK, ns, container("image: 'img:2'"),
		ts.Metadata("{generation: 4, labels: {l: '1', m: '2'}, annotations: {deprecated.daemonset.template.generation: '2'}}"))

	deleted := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path})
	ts.WantCode(t, deleted, http.StatusOK)
	want := map[string]any{
		"kind": "Status", "apiVersion": "v1", "metadata": map[string]any{}, "status": "Success",
		"details": map[string]any{"name": "d", "group": "apps", "kind": "daemonsets", "uid": created.Field("metadata.uid")},
	}
	if diff := cmp.Diff(want, deleted.Object); diff != "" {
		t.Errorf("the response to the deletion differs (-want +got):\n%s", diff)
	}
	ts.WantFailure(t, ts.Send(t, ts.Get(path)), ts.DaemonSetNotFound("d"))
	ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path}), ts.DaemonSetNotFound("d"))
}

func TestDaemonSetApplyCreates(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d") + "?fieldManager=m"
	body := ts.DaemonSet(t, "d")

	created := ts.Send(t, ts.Patch(ts.ApplyPatch, path, body))
	wantDaemonSet(t, created, http.StatusCreated, ns)
	again := ts.Send(t, ts.Patch(ts.ApplyPatch, path, body))
	ts.WantCode(t, again, http.StatusOK)
	ts.WantUnchanged(t, created, again)
}

func TestDaemonSetYAML(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	body, err := yaml.Marshal(ts.DaemonSet(t, "d"))
	require.NoError(t, err)
	created := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), ContentType: ts.ContentYAML, Body: body})
	wantDaemonSet(t, created, http.StatusCreated, ns)
	read := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetPath(ns, "d"), Accept: ts.ContentYAML}, http.StatusOK)
	if contentType := read.Header.Get("Content-Type"); contentType != ts.ContentYAML {
		t.Errorf("the response is of type %s", contentType)
	}
	if diff := cmp.Diff(created.Object, ts.FromYAML(t, string(read.Raw))); diff != "" {
		t.Errorf("the object differs (-created +read):\n%s", diff)
	}
	put := ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.DaemonSetPath(ns, "d"), ContentType: ts.ContentYAML, Body: read.Raw}, http.StatusOK)
	ts.WantUnchanged(t, created, put)
}

func TestDaemonSetStatusLifecycle(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	created := ts.CreateDaemonSet(t, ns, "d")

	body := ts.Mutate(t, ts.ToObject(t, created.Object), ts.Merge("{status: {numberReady: 1, observedGeneration: 1}, spec: {minReadySeconds: 9}}"))
	replaced := ts.Send(t, ts.Request{Method: http.MethodPut, Path: path + "/status", Body: body})
	wantDaemonSet(t, replaced, http.StatusOK, ns, ts.Merge("{status: {numberReady: 1, observedGeneration: 1}}"))

	merged := ts.Send(t, ts.Patch(ts.MergePatch, path+"/status", `{"status":{"numberReady":2}}`))
	wantDaemonSet(t, merged, http.StatusOK, ns, ts.Merge("{status: {numberReady: 2, observedGeneration: 1}}"))

	ts.MustSend(t, ts.Patch(ts.StrategicPatch, path+"/status", `{"status":{"conditions":[{"type":"A","status":"True"}]}}`))
	strategic := ts.Send(t, ts.Patch(ts.StrategicPatch, path+"/status", `{"status":{"conditions":[{"type":"B","status":"False"}]}}`))
	wantDaemonSet(t, strategic, http.StatusOK, ns, ts.Merge(`{status: {numberReady: 2, observedGeneration: 1, conditions: [
		{type: B, status: "False", lastTransitionTime: null}, {type: A, status: "True", lastTransitionTime: null}]}}`))

	operations := ts.Send(t, ts.Patch(ts.JSONPatch, path+"/status", `[{"op":"remove","path":"/status/conditions"},{"op":"replace","path":"/status/desiredNumberScheduled","value":3}]`))
	wantDaemonSet(t, operations, http.StatusOK, ns, ts.Merge("{status: {numberReady: 2, observedGeneration: 1, desiredNumberScheduled: 3}}"))

	applied := ts.Send(t, ts.Patch(ts.ApplyPatch, path+"/status?fieldManager=m", "{apiVersion: apps/v1, kind: DaemonSet, status: {numberAvailable: 4}}"))
	wantDaemonSet(t, applied, http.StatusOK, ns, ts.Merge("{status: {numberReady: 2, observedGeneration: 1, desiredNumberScheduled: 3, numberAvailable: 4}}"))

	read := ts.Send(t, ts.Get(path+"/status"))
	ts.WantCode(t, read, http.StatusOK)
	ts.WantUnchanged(t, applied, read)
	ts.WantUnchanged(t, applied, ts.Send(t, ts.Get(path)))
}

func TestDaemonSetRequestsRejected(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	ts.CreateDaemonSet(t, ns, "d")
	list, path, missing := ts.DaemonSetsPath(ns), ts.DaemonSetPath(ns, "d"), ts.DaemonSetPath(ns, "nope")
	unknownPath := ts.Failure{Code: http.StatusNotFound, Reason: "NotFound", Message: "the server could not find the requested resource", Details: "{}"}
	patchType := ts.Failure{Code: http.StatusUnsupportedMediaType, Reason: "UnsupportedMediaType", Message: "415: Unsupported Media Type", Details: "{}"}
	unknownField := ts.Failure{
		Code: http.StatusBadRequest, Reason: "BadRequest",
		Message: `"spec.x" is not a known field selector: only "metadata.name", "metadata.namespace"`,
	}

	tests := map[string]struct {
		call ts.Request
		want ts.Failure
	}{
		"reading a missing object":                 {ts.Get(missing), ts.DaemonSetNotFound("nope")},
		"reading the status of a missing object":   {ts.Get(missing + "/status"), ts.DaemonSetNotFound("nope")},
		"replacing a missing object":               {ts.Request{Method: http.MethodPut, Path: missing, Body: ts.DaemonSet(t, "nope")}, ts.DaemonSetNotFound("nope")},
		"replacing the status of a missing object": {ts.Request{Method: http.MethodPut, Path: missing + "/status", Body: ts.DaemonSet(t, "nope")}, ts.DaemonSetNotFound("nope")},
		"merge patch of a missing object":          {ts.Patch(ts.MergePatch, missing, "{}"), ts.DaemonSetNotFound("nope")},
		"strategic patch of a missing object":      {ts.Patch(ts.StrategicPatch, missing, "{}"), ts.DaemonSetNotFound("nope")},
		"JSON patch of a missing object":           {ts.Patch(ts.JSONPatch, missing, "[]"), ts.DaemonSetNotFound("nope")},
		"applying the status of a missing object":  {ts.Patch(ts.ApplyPatch, missing+"/status?fieldManager=m", ts.DaemonSet(t, "nope")), ts.DaemonSetNotFound("nope")},
		"deleting a missing object":                {ts.Request{Method: http.MethodDelete, Path: missing}, ts.DaemonSetNotFound("nope")},
		"replacing a collection":                   {ts.Request{Method: http.MethodPut, Path: list, Body: ts.DaemonSet(t, "d")}, ts.MethodNotAllowed()},
		"patching a collection":                    {ts.Patch(ts.MergePatch, list, "{}"), ts.MethodNotAllowed()},
		"OPTIONS on a collection":                  {ts.Request{Method: http.MethodOptions, Path: list}, ts.MethodNotAllowed()},
		"creating at an object":                    {ts.Request{Method: http.MethodPost, Path: path, Body: ts.DaemonSet(t, "d")}, ts.MethodNotAllowed()},
		"OPTIONS on an object":                     {ts.Request{Method: http.MethodOptions, Path: path}, ts.MethodNotAllowed()},
		"creating a status":                        {ts.Request{Method: http.MethodPost, Path: path + "/status", Body: ts.DaemonSet(t, "d")}, ts.MethodNotAllowed()},
		"deleting a status":                        {ts.Request{Method: http.MethodDelete, Path: path + "/status"}, ts.MethodNotAllowed()},
		"creating in no namespace":                 {ts.Request{Method: http.MethodPost, Path: "/apis/apps/v1/daemonsets", Body: ts.DaemonSet(t, "d")}, ts.MethodNotAllowed()},
		"deleting in all namespaces":               {ts.Request{Method: http.MethodDelete, Path: "/apis/apps/v1/daemonsets"}, ts.MethodNotAllowed()},
		"creating at a watch":                      {ts.Request{Method: http.MethodPost, Path: "/apis/apps/v1/watch/daemonsets", Body: ts.DaemonSet(t, "d")}, ts.MethodNotAllowed()},
		"deleting at a watch":                      {ts.Request{Method: http.MethodDelete, Path: "/apis/apps/v1/watch/namespaces/" + ns + "/daemonsets/d"}, ts.MethodNotAllowed()},
		"the scale subresource":                    {ts.Get(path + "/scale"), unknownPath},
		"an unknown subresource":                   {ts.Get(path + "/bogus"), unknownPath},
		"an unknown patch type":                    {ts.Patch("text/plain", path, "{}"), patchType},
		"a patch sent as application/json":         {ts.Patch(ts.ContentJSON, path, "{}"), patchType},
		"a body of an unknown type": {
			ts.Request{Method: http.MethodPost, Path: list, ContentType: "text/plain", Body: "a"},
			ts.Failure{
				Code: http.StatusUnsupportedMediaType, Reason: "UnsupportedMediaType",
				Message: "the body of the request was in an unknown format - accepted media types include: application/json, application/yaml, application/vnd.kubernetes.protobuf",
			},
		},
		"force without apply": {
			ts.Patch(ts.MergePatch, path+"?force=true", "{}"),
			ts.Invalid(t, "PatchOptions.meta.k8s.io", "", "force: Forbidden: may not be specified for non-apply patch"),
		},
		"apply without a manager": {
			ts.Patch(ts.ApplyPatch, path, "{}"),
			ts.Invalid(t, "PatchOptions.meta.k8s.io", "", "fieldManager: Required value: is required for apply patch"),
		},
		"list by a field that is not selectable":             {ts.Get(list + "?fieldSelector=spec.x%3D1"), unknownField},
		"watch by a field that is not selectable":            {ts.Get(list + "?watch=true&fieldSelector=spec.x%3D1"), unknownField},
		"DeleteCollection by a field that is not selectable": {ts.Request{Method: http.MethodDelete, Path: list + "?fieldSelector=spec.x%3D1"}, unknownField},
		"a label selector that can't be parsed": {
			ts.Get(list + "?labelSelector=a%3D%3D%3Db"),
			ts.Failure{Code: http.StatusBadRequest, Reason: "BadRequest", Message: "unable to parse requirement: found '=', expected: identifier"},
		},
		"watching one object by another name": {
			ts.Get("/apis/apps/v1/watch/namespaces/" + ns + "/daemonsets/d?fieldSelector=metadata.name%3De"),
			ts.Failure{Code: http.StatusBadRequest, Reason: "BadRequest", Message: "fieldSelector metadata.name doesn't match requested name"},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts.WantFailure(t, ts.Send(t, test.call), test.want)
		})
	}
	for name, path := range map[string]string{"HEAD on a collection": list, "HEAD on an object": path} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts.WantCode(t, ts.Send(t, ts.Request{Method: http.MethodHead, Path: path}), http.StatusMethodNotAllowed)
		})
	}
}

func TestDaemonSetDiscovery(t *testing.T) {
	t.Parallel()
	resources, _ := ts.MustSend(t, ts.Get("/apis/apps/v1")).Field("resources").([]any)
	got := map[string]any{}
	for _, entry := range resources {
		resource := entry.(map[string]any)
		if kind := resource["kind"]; kind == "DaemonSet" || kind == "ControllerRevision" {
			got[resource["name"].(string)] = resource
		}
	}
	want := ts.FromYAML(t, `
controllerrevisions:
  name: controllerrevisions
  singularName: controllerrevision
  namespaced: true
  kind: ControllerRevision
  verbs: [create, delete, deletecollection, get, list, patch, update, watch]
  storageVersionHash: 85nkx63pcBU=
daemonsets:
  name: daemonsets
  singularName: daemonset
  namespaced: true
  kind: DaemonSet
  verbs: [create, delete, deletecollection, get, list, patch, update, watch]
  shortNames: [ds]
  categories: [all]
  storageVersionHash: dd7pWHUlMKQ=
daemonsets/status:
  name: daemonsets/status
  singularName: ""
  namespaced: true
  kind: DaemonSet
  verbs: [get, patch, update]
`)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the resources differ (-want +got):\n%s", diff)
	}
}
