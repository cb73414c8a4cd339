// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func daemonSetColumns() []any {
	return []any{
		ts.Column("Name", "string", "name", 0, ts.NameDescription),
		ts.Column("Desired", "integer", "", 0, "The total number of nodes that should be running the daemon pod (including nodes correctly running the daemon pod). "+
			"More info: https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/"),
		ts.Column("Current", "integer", "", 0, "The number of nodes that are running at least 1 daemon pod and are supposed to run the daemon pod. "+
			"More info: https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/"),
		ts.Column("Ready", "integer", "", 0, "numberReady is the number of nodes that should be running the daemon pod and have one or more of the daemon pod running with a Ready Condition."),
		ts.Column("Up-to-date", "integer", "", 0, "The total number of nodes that are running updated daemon pod"),
		ts.Column("Available", "integer", "", 0, "The number of nodes that should be running the daemon pod and have one or more of the daemon pod running and available (ready for at least spec.minReadySeconds)"),
		ts.Column("Node Selector", "string", "", 0, "NodeSelector is a selector which must be true for the pod to fit on a node. Selector which must match a node's labels for the pod to be "+
			"scheduled on that node. More info: https://kubernetes.io/docs/concepts/configuration/assign-pod-node/"),
		ts.Column("Age", "string", "", 0, ts.AgeDescription),
		ts.Column("Containers", "string", "", 1, "Names of each container in the template."),
		ts.Column("Images", "string", "", 1, "Images referenced by each container in the template."),
		ts.Column("Selector", "string", "", 1, "A label query over pods that are managed by the daemon set. Must match in order to be controlled. It must match the pod template's labels. "+
			"More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#label-selectors"),
	}
}

func TestDaemonSetTable(t *testing.T) {
	t.Parallel()
	const ageAt = 7
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	table := func(c ts.Request) ts.Response {
		t.Helper()
		c.Accept = ts.AcceptTable
		return ts.MustSend(t, c)
	}
	ts.WantTable(t, table(ts.Get(ts.DaemonSetsPath(ns))).Object, daemonSetColumns(), ageAt)

	plain := table(ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, "e")})
	e := ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "e")))
	rowE := ts.Row(ts.PartialMetadata(t, e.Object), "e", 0., 0., 0., 0., 0., "<none>", "AGE", "c", "img:1", "app=x")
	ts.WantTable(t, plain.Object, daemonSetColumns(), ageAt, rowE)

	ts.CreateDaemonSet(t, ns, "d", ts.Metadata("annotations: {a: b}"), ts.Spec("selector: {matchExpressions: [{key: tier, operator: NotIn, values: [q, p]}]}"),
		pod("{nodeSelector: {disk: ssd, arch: x}, containers: [{name: a, image: 'i:1'}, {name: b, image: 'j:2'}]}"))
	d := ts.MustSend(t, ts.Patch(ts.MergePatch, path+"/status", `{"status":{"desiredNumberScheduled":1,"currentNumberScheduled":2,"numberReady":3,
		"updatedNumberScheduled":4,"numberAvailable":5,"numberUnavailable":6,"numberMisscheduled":7}}`))
	rowOf := func(object any) any {
		return ts.Row(object, "d", 1., 2., 3., 4., 5., "arch=x,disk=ssd", "AGE", "a,b", "i:1,j:2", "app=x,tier notin (p,q)")
	}
	ts.WantTable(t, table(ts.Get(path)).Object, daemonSetColumns(), ageAt, rowOf(ts.PartialMetadata(t, d.Object)))
	ts.WantTable(t, table(ts.Get(path+"/status")).Object, daemonSetColumns(), ageAt, rowOf(ts.PartialMetadata(t, d.Object)))
	ts.WantTable(t, table(ts.Get(path+"?includeObject=Metadata")).Object, daemonSetColumns(), ageAt, rowOf(ts.PartialMetadata(t, d.Object)))
	ts.WantTable(t, table(ts.Get(path+"?includeObject=Object")).Object, daemonSetColumns(), ageAt, rowOf(d.Object))
	ts.WantTable(t, table(ts.Get(path+"?includeObject=None")).Object, daemonSetColumns(), ageAt, rowOf(nil))
	ts.WantTable(t, table(ts.Get(ts.DaemonSetsPath(ns))).Object, daemonSetColumns(), ageAt, rowOf(ts.PartialMetadata(t, d.Object)), rowE)
	ts.WantTable(t, table(ts.Get("/apis/apps/v1/daemonsets?fieldSelector=metadata.namespace%3D"+ns)).Object, daemonSetColumns(), ageAt, rowOf(ts.PartialMetadata(t, d.Object)), rowE)
	ts.WantTable(t, table(ts.Patch(ts.MergePatch, path, "{}")).Object, daemonSetColumns(), ageAt, rowOf(ts.PartialMetadata(t, d.Object)))

	// In a watch, only the first table has column definitions.
	w := ts.WatchAs(t, ts.DaemonSetsPath(ns)+"?watch=true&timeoutSeconds=300&includeObject=None", ts.AcceptTable)
	first, second := w.Next(t), w.Next(t)
	ts.WantTable(t, first.Object, daemonSetColumns(), ageAt, rowOf(nil))
	ts.WantTable(t, second.Object, nil, ageAt, ts.Row(nil, "e", 0., 0., 0., 0., 0., "<none>", "AGE", "c", "img:1", "app=x"))
	if first.Type != "ADDED" || second.Type != "ADDED" {
		t.Errorf("the events are %s and %s", first.Type, second.Type)
	}

	ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetPath(ns, "nope"), Accept: ts.AcceptTable}), ts.DaemonSetNotFound("nope"))
	deleted := table(ts.Request{Method: http.MethodDelete, Path: ts.DaemonSetPath(ns, "e")})
	ts.WantField(t, deleted, "status", "Success")
	ts.WantTable(t, table(ts.Request{Method: http.MethodDelete, Path: ts.DaemonSetsPath(ns)}).Object, daemonSetColumns(), ageAt, rowOf(ts.PartialMetadata(t, d.Object)))
}

func TestDaemonSetTablePagination(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	ts.CreateDaemonSet(t, ns, "a")
	ts.CreateDaemonSet(t, ns, "b")
	got := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetsPath(ns) + "?limit=1", Accept: ts.AcceptTable})
	ts.WantFields(t, got, http.StatusOK, map[string]string{"metadata.remainingItemCount": "1", "rows.0.cells.0": "a", "rows.1": "null"})
	next := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetsPath(ns) + "?limit=1&continue=" + got.Text("metadata.continue"), Accept: ts.AcceptTable})
	ts.WantFields(t, next, http.StatusOK, map[string]string{"metadata.continue": "null", "rows.0.cells.0": "b", "rows.1": "null"})
}

func TestDaemonSetPartialMetadata(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	d := ts.CreateDaemonSet(t, ns, "d")
	want := ts.PartialMetadata(t, d.Object)
	one := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetPath(ns, "d"), Accept: "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io"})
	if diff := cmp.Diff(want, one.Object); diff != "" {
		t.Errorf("the metadata differ (-want +got):\n%s", diff)
	}
	list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetsPath(ns), Accept: "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io"})
	ts.WantFields(t, list, http.StatusOK, map[string]string{"kind": "PartialObjectMetadataList", "apiVersion": "meta.k8s.io/v1"})
	if diff := cmp.Diff([]any{want}, list.Field("items")); diff != "" {
		t.Errorf("the items differ (-want +got):\n%s", diff)
	}
}

// PartialObjectMetadata omits the template generation annotation.
func TestDaemonSetPartialMetadataOmitsTemplateGeneration(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	want := ts.CreateDaemonSet(t, ns, "d").Field("metadata")
	for _, accept := range []string{
		"application/json;as=PartialObjectMetadataList;g=meta.k8s.io,application/json",
		"application/json;as=PartialObjectMetadataList;v=v2;g=meta.k8s.io,application/json",
		"application/json",
	} {
		list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetsPath(ns), Accept: accept})
		if diff := cmp.Diff(want, list.Field("items.0.metadata")); diff != "" {
			t.Errorf("%s: the metadata differ (-want +got):\n%s", accept, diff)
		}
	}
}
