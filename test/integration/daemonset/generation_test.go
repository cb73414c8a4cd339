// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// On create, a client can set the template generation to any positive value, but cannot set metadata.generation.
func TestDaemonSetTemplateGenerationOnCreate(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ sent, want string }{
		"none":                {"{generation: 55}", "1"},
		"a number":            {"{generation: 55, annotations: {deprecated.daemonset.template.generation: '9'}}", "9"},
		"a number with signs": {"{annotations: {deprecated.daemonset.template.generation: '+007'}}", "7"},
		"zero":                {"{annotations: {deprecated.daemonset.template.generation: '0'}}", "1"},
		"a negative number":   {"{annotations: {deprecated.daemonset.template.generation: '-5'}}", "1"},
		"the largest number":  {"{annotations: {deprecated.daemonset.template.generation: '9223372036854775807'}}", "9223372036854775807"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			want := ts.Metadata("annotations: {deprecated.daemonset.template.generation: '" + test.want + "'}")
			created := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, "d", ts.Metadata(test.sent))})
			wantDaemonSet(t, created, http.StatusCreated, ns, want)
			applied := ts.Send(t, ts.Patch(ts.ApplyPatch, ts.DaemonSetPath(ns, "e")+"?fieldManager=m", ts.DaemonSet(t, "e", ts.Metadata(test.sent))))
			wantDaemonSet(t, applied, http.StatusCreated, ns, want, ts.Metadata("name: e"))
		})
	}
}

// TestDaemonSetGenerations checks that only spec changes increment metadata.generation, and that only pod template changes
// increment the template generation annotation.
func TestDaemonSetGenerations(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	ts.CreateDaemonSet(t, ns, "d", ts.Metadata("{generation: 55, annotations: {deprecated.daemonset.template.generation: '9'}}"))
	steps := []struct {
		what, contentType, subresource, patch string
		generation, templateGeneration        string
		// The same field is true if the step must not change the object.
		same bool
	}{
		{"all annotations removed", ts.MergePatch, "", `{"metadata":{"annotations":null}}`, "1", "9", true},
		{"the annotation removed", ts.JSONPatch, "", `[{"op":"remove","path":"/metadata/annotations"}]`, "1", "9", true},
		{"the annotation raised", ts.MergePatch, "", `{"metadata":{"annotations":{"deprecated.daemonset.template.generation":"100"}}}`, "1", "9", true},
		{"the annotation lowered", ts.MergePatch, "", `{"metadata":{"annotations":{"deprecated.daemonset.template.generation":"-3"}}}`, "1", "9", true},
		{"the annotation raised through the status", ts.MergePatch, "/status", `{"metadata":{"annotations":{"deprecated.daemonset.template.generation":"100"}}}`, "1", "9", false}, // the write changes the annotation's owner
		{"another image", ts.StrategicPatch, "", `{"spec":{"template":{"spec":{"containers":[{"name":"c","image":"img:2"}]}}}}`, "2", "10", false},
		{"another wait", ts.MergePatch, "", `{"spec":{"minReadySeconds":5}}`, "3", "10", false},
		{"the same minReadySeconds", ts.MergePatch, "", `{"spec":{"minReadySeconds":5}}`, "3", "10", true},
		{"a label and a generation", ts.MergePatch, "", `{"metadata":{"labels":{"a":"b"},"generation":999}}`, "3", "10", false},
		{"another history", ts.MergePatch, "", `{"spec":{"revisionHistoryLimit":3}}`, "4", "10", false},
		{"another strategy", ts.MergePatch, "", `{"spec":{"updateStrategy":{"rollingUpdate":{"maxUnavailable":"10%"}}}}`, "5", "10", false},
		{"a label of the template", ts.MergePatch, "", `{"spec":{"template":{"metadata":{"labels":{"b":"c"}}}}}`, "6", "11", false},
		{"a template annotation and the generation annotation", ts.MergePatch, "",
			`{"metadata":{"annotations":{"deprecated.daemonset.template.generation":"50"}},"spec":{"template":{"metadata":{"annotations":{"a":"b"}}}}}`, "7", "12", false},
		{"template and minReadySeconds", ts.MergePatch, "", `{"spec":{"minReadySeconds":6,"template":{"spec":{"hostNetwork":true}}}}`, "8", "13", false},
		{"a default in the template spelled out", ts.MergePatch, "", `{"spec":{"template":{"spec":{"dnsPolicy":"ClusterFirst","hostPID":false}}}}`, "8", "13", true},
		{"an empty list in the template", ts.MergePatch, "", `{"spec":{"template":{"spec":{"tolerations":[],"nodeSelector":{}}}}}`, "8", "13", true},
		{"the same quantity in another form", ts.StrategicPatch, "", `{"spec":{"template":{"spec":{"containers":[{"name":"c","resources":{"limits":{"cpu":1}}}]}}}}`, "9", "14", false},
		{"the same quantity in a third form", ts.StrategicPatch, "", `{"spec":{"template":{"spec":{"containers":[{"name":"c","resources":{"limits":{"cpu":"1000m"}}}]}}}}`, "9", "14", true},
		{"the status", ts.MergePatch, "/status", `{"status":{"numberReady":1}}`, "9", "14", false},
		{"the template through the status", ts.MergePatch, "/status", `{"spec":{"minReadySeconds":1,"template":{"spec":{"hostNetwork":false}}}}`, "9", "14", true},
		{"the status through the main endpoint", ts.MergePatch, "", `{"status":{"numberReady":2}}`, "9", "14", true},
		{"an apply of another image", ts.ApplyPatch, "?fieldManager=m&force=true",
			"{apiVersion: apps/v1, kind: DaemonSet, spec: {template: {spec: {containers: [{name: c, image: 'img:3'}]}}}}", "10", "15", false},
	}
	last := ts.MustSend(t, ts.Get(path))
	for _, step := range steps {
		got := ts.MustSend(t, ts.Patch(step.contentType, path+step.subresource, step.patch), http.StatusOK)
		ts.WantField(t, got, "metadata.generation", step.generation)
		annotation := got.Field(`metadata.annotations.deprecated\.daemonset\.template\.generation`)
		if annotation != step.templateGeneration {
			t.Errorf("%s: the template generation is %v, want %s", step.what, annotation, step.templateGeneration)
		}
		if same := got.Text("metadata.resourceVersion") == last.Text("metadata.resourceVersion"); same != step.same {
			t.Errorf("%s: got the same resourceVersion: %t, want %t", step.what, same, step.same)
		}
		last = got
	}
}

// TestDaemonSetGenerationsOnUpdate checks that omitting the template generation and defaulted fields from an update is a no-op.
func TestDaemonSetGenerationsOnUpdate(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	created := ts.CreateDaemonSet(t, ns, "d", ts.Metadata("annotations: {deprecated.daemonset.template.generation: '9'}"))
	put := func(changes ...ts.Mutation) ts.Response {
		t.Helper()
		return ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.DaemonSetPath(ns, "d"), Body: ts.DaemonSet(t, "d", changes...)}, http.StatusOK)
	}
	ts.WantUnchanged(t, created, put())
	ts.WantUnchanged(t, created, put(ts.Metadata("annotations: {deprecated.daemonset.template.generation: '3'}")))
	wantDaemonSet(t, put(ts.Metadata("generation: 77"), container("image: 'img:2'")), http.StatusOK, ns,
		container("image: 'img:2'"), ts.Metadata("{generation: 2, annotations: {deprecated.daemonset.template.generation: '10'}}"))
	wantDaemonSet(t, put(container("image: 'img:2'"), ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: {}}")), http.StatusOK, ns,
		container("image: 'img:2'"), ts.Spec("updateStrategy: {type: OnDelete, rollingUpdate: {maxSurge: 0, maxUnavailable: 0}}"),
		ts.Metadata("{generation: 3, annotations: {deprecated.daemonset.template.generation: '10'}}"))
}
