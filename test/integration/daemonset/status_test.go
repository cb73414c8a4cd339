// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestDaemonSetStatusRejected(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	tests := map[string]struct {
		patch  string
		causes []string
	}{
		"a negative number": {`{"status":{"numberReady":-1}}`, []string{"status.numberReady: Invalid value: -1: must be greater than or equal to 0"}},
		"all numbers negative": {
			`{"status":{"currentNumberScheduled":-1,"numberMisscheduled":-2,"desiredNumberScheduled":-3,"numberReady":-4,"observedGeneration":-5,
				"updatedNumberScheduled":-6,"numberAvailable":-7,"numberUnavailable":-8,"collisionCount":-9}}`,
			[]string{
				"status.currentNumberScheduled: Invalid value: -1: must be greater than or equal to 0",
				"status.numberMisscheduled: Invalid value: -2: must be greater than or equal to 0",
				"status.desiredNumberScheduled: Invalid value: -3: must be greater than or equal to 0",
				"status.numberReady: Invalid value: -4: must be greater than or equal to 0",
				"status.observedGeneration: Invalid value: -5: must be greater than or equal to 0",
				"status.updatedNumberScheduled: Invalid value: -6: must be greater than or equal to 0",
				"status.numberAvailable: Invalid value: -7: must be greater than or equal to 0",
				"status.numberUnavailable: Invalid value: -8: must be greater than or equal to 0",
				"status.collisionCount: Invalid value: -9: must be greater than or equal to 0",
				"status.collisionCount: Invalid value: -9: cannot be decremented",
			},
		},
		"fewer collisions":             {`{"status":{"collisionCount":2}}`, []string{"status.collisionCount: Invalid value: 2: cannot be decremented"}},
		"no collisions":                {`{"status":{"collisionCount":null}}`, []string{"status.collisionCount: Invalid value: 0: cannot be decremented"}},
		"no status":                    {`{"status":null}`, []string{"status.collisionCount: Invalid value: 0: cannot be decremented"}},
		"another uid":                  {`{"metadata":{"uid":"x"}}`, []string{`metadata.uid: Invalid value: "x": field is immutable`}},
		"a bad label":                  {`{"metadata":{"labels":{"a b":"c"}}}`, []string{`metadata.labels: Invalid value: "a b": ` + ts.MsgQualifiedName}},
		"a finalizer without a domain": {`{"metadata":{"finalizers":["nodomain"]}}`, []string{`metadata.finalizers[0]: Invalid value: "nodomain": name is neither a standard finalizer name nor is it fully qualified`}},
		"metadata errors come first":   {`{"metadata":{"uid":"x"},"status":{"numberReady":-1}}`, []string{`metadata.uid: Invalid value: "x": field is immutable`, "status.numberReady: Invalid value: -1: must be greater than or equal to 0"}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("d")
			ts.CreateDaemonSet(t, ns, name)
			path := ts.DaemonSetPath(ns, name) + "/status"
			before := ts.MustSend(t, ts.Patch(ts.MergePatch, path, `{"status":{"collisionCount":3}}`))
			ts.WantFailure(t, ts.Send(t, ts.Patch(ts.MergePatch, path, test.patch)), ts.Invalid(t, "DaemonSet.apps", name, test.causes...))
			ts.WantUnchanged(t, before, ts.MustSend(t, ts.Get(path)))
		})
	}
}

// TestDaemonSetStatusAccepted sends valid patches to /status. Each response must equal minimalDaemonSet with the case's "want"
// mutations applied.
func TestDaemonSetStatusAccepted(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		contentType, patch string
		want               []ts.Mutation
	}{
		"inconsistent counters, a label and an ignored spec": {
			ts.MergePatch, `{"status":{"currentNumberScheduled":2,"desiredNumberScheduled":3,"numberMisscheduled":0,"numberReady":5,"observedGeneration":77,"collisionCount":3},
				"spec":{"minReadySeconds":9},"metadata":{"labels":{"s":"1"}}}`,
			[]ts.Mutation{
				ts.Merge("status: {currentNumberScheduled: 2, desiredNumberScheduled: 3, numberReady: 5, observedGeneration: 77, collisionCount: 3}"),
				ts.Metadata("labels: {s: '1'}"),
			},
		},
		"all numbers": {
			ts.MergePatch, `{"status":{"currentNumberScheduled":1,"numberMisscheduled":2,"desiredNumberScheduled":3,"numberReady":4,"observedGeneration":5,
				"updatedNumberScheduled":6,"numberAvailable":7,"numberUnavailable":8,"collisionCount":9}}`,
			[]ts.Mutation{ts.Merge(`status: {currentNumberScheduled: 1, numberMisscheduled: 2, desiredNumberScheduled: 3, numberReady: 4, observedGeneration: 5,
				updatedNumberScheduled: 6, numberAvailable: 7, numberUnavailable: 8, collisionCount: 9}`)},
		},
		"no collisions yet": {ts.MergePatch, `{"status":{"collisionCount":0}}`, []ts.Mutation{ts.Merge("status: {collisionCount: 0}")}},
		"a condition twice, with an odd status": {
			ts.MergePatch, `{"status":{"conditions":[{"type":"X","status":"True"},{"type":"X","status":"maybe"}]}}`,
			[]ts.Mutation{ts.Merge("status: {conditions: [{type: X, status: 'True', lastTransitionTime: null}, {type: X, status: maybe, lastTransitionTime: null}]}")},
		},
		"a whole condition": {
			ts.StrategicPatch, `{"status":{"conditions":[{"type":"X","status":"True","lastTransitionTime":"2001-01-01T00:00:00Z","reason":"r","message":"m"}]}}`,
			[]ts.Mutation{ts.Merge("status: {conditions: [{type: X, status: 'True', lastTransitionTime: '2001-01-01T00:00:00Z', reason: r, message: m}]}")},
		},
		"a condition without a type": {
			ts.MergePatch, `{"status":{"conditions":[{"reason":"r"}]}}`,
			[]ts.Mutation{ts.Merge("status: {conditions: [{type: '', status: '', lastTransitionTime: null, reason: r}]}")},
		},
		"a spec that the main endpoint would refuse": {
			ts.MergePatch, `{"spec":{"minReadySeconds":-1,"selector":null,"template":{"spec":{"containers":null}}}}`, nil,
		},
		"finalizers and owners": {
			ts.MergePatch, `{"metadata":{"finalizers":["example.com/a"],"ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"foo","uid":"u"}]}}`,
			[]ts.Mutation{ts.Metadata("{finalizers: [example.com/a], ownerReferences: [{apiVersion: v1, kind: Node, name: foo, uid: u}]}")},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			ts.CreateDaemonSet(t, ns, "d")
			wantDaemonSet(t, ts.Send(t, ts.Patch(test.contentType, ts.DaemonSetPath(ns, "d")+"/status", test.patch)), http.StatusOK, ns, test.want...)
		})
	}
}

func TestDaemonSetStatusPut(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	ts.CreateDaemonSet(t, ns, "d", ts.Metadata("labels: {a: b}"))
	put := func(changes ...ts.Mutation) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{Method: http.MethodPut, Path: path + "/status", Body: ts.DaemonSet(t, "d", changes...)})
	}
	set := put(ts.Merge("status: {numberReady: 4, numberAvailable: 3, conditions: [{type: X, status: 'True'}]}"), ts.Metadata("labels: {a: b}"))
	wantDaemonSet(t, set, http.StatusOK, ns, ts.Metadata("labels: {a: b}"),
		ts.Merge("status: {numberReady: 4, numberAvailable: 3, conditions: [{type: X, status: 'True', lastTransitionTime: null}]}"))

	main := ts.MustSend(t, ts.Patch(ts.MergePatch, path, `{"status":{"numberReady":1}}`))
	ts.WantUnchanged(t, set, main)

	// An empty status still has the counters that are never omitted. The PUT also removes the labels, because its body has none.
	wantDaemonSet(t, put(), http.StatusOK, ns)
	wantDaemonSet(t, put(ts.Spec("{minReadySeconds: 50, selector: {matchLabels: {app: other}}}"), ts.Metadata("annotations: {deprecated.daemonset.template.generation: '50', a: b}")),
		http.StatusOK, ns, ts.Metadata("annotations: {a: b}"))
	ts.WantFailure(t, put(ts.Metadata("resourceVersion: '1'")), ts.Failure{
		Code: http.StatusConflict, Reason: "Conflict", Details: "{name: d, group: apps, kind: daemonsets}",
		Message: `Operation cannot be fulfilled on daemonsets.apps "d": the object has been modified; please apply your changes to the latest version and try again`,
	})
	dry := ts.Send(t, ts.Patch(ts.MergePatch, path+"/status?dryRun=All", `{"status":{"numberReady":9}}`))
	wantDaemonSet(t, dry, http.StatusOK, ns, ts.Metadata("annotations: {a: b}"), ts.Merge("status: {numberReady: 9}"))
	wantDaemonSet(t, ts.Send(t, ts.Get(path+"/status")), http.StatusOK, ns, ts.Metadata("annotations: {a: b}"))
}

func TestDaemonSetStatusStrict(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	ts.CreateDaemonSet(t, ns, "d")
	path := ts.DaemonSetPath(ns, "d") + "/status"
	got := ts.Send(t, ts.Patch(ts.StrategicPatch, path+"?fieldValidation=Strict", `{"status":{"frob":1}}`))
	wantPatchRejected(t, got, "map[status:map[frob:1]]", `strict decoding error: unknown field "status.frob"`)
	warned := ts.MustSend(t, ts.Patch(ts.StrategicPatch, path, `{"status":{"frob":1}}`), http.StatusOK)
	wantWarnings(t, warned, `unknown field "status.frob"`)
}
