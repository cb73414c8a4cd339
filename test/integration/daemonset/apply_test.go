// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// Expected field sets, in the format of managedFields.
const (
	// appliedFields are the fields owned after applying ts.DaemonSet.
	appliedFields = `
f:spec:
  f:selector: {}
  f:template:
    f:metadata: {f:labels: {f:app: {}}}
    f:spec: {f:containers: {'k:{"name":"c"}': {.: {}, f:image: {}, f:name: {}}}}
`
	// createdFields are the fields owned after creating minimalDaemonSet, including defaults.
	createdFields = `
f:metadata: {f:annotations: {.: {}, f:deprecated.daemonset.template.generation: {}}}
f:spec:
  f:revisionHistoryLimit: {}
  f:selector: {}
  f:template:
    f:metadata: {f:labels: {.: {}, f:app: {}}}
    f:spec:
      f:containers: {'k:{"name":"c"}': {.: {}, f:image: {}, f:imagePullPolicy: {}, f:name: {}, f:resources: {},
        f:terminationMessagePath: {}, f:terminationMessagePolicy: {}}}
      f:dnsPolicy: {}
      f:restartPolicy: {}
      f:schedulerName: {}
      f:securityContext: {}
      f:terminationGracePeriodSeconds: {}
  f:updateStrategy: {f:rollingUpdate: {.: {}, f:maxSurge: {}, f:maxUnavailable: {}}, f:type: {}}
`
)

// withoutTime removes the time from an expected entry. An apply that changes only managedFields sets no time, and such entries
// sort first.
func withoutTime(entry any) any {
	delete(entry.(map[string]any), "time")
	return entry
}

// A writer does not own the fields that its endpoint resets.
func TestDaemonSetManagedFieldsByEndpoint(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	status := "{apiVersion: apps/v1, kind: DaemonSet, metadata: {labels: {l: '1'}}, spec: {minReadySeconds: 8}, status: {numberReady: 4}}"

	// An apply to the main endpoint ignores status, and an apply to /status ignores the spec.
	main := ts.ManagedFieldsEntry(t, "a", "Apply", "", appliedFields)
	ts.WantManagedFields(t, ts.Send(t, ts.Apply(path, "a", ts.DaemonSet(t, "d", ts.Merge("status: {numberReady: 4}")))), http.StatusCreated, main)
	applied := ts.Send(t, ts.Apply(path+"/status", "b", status))
	ofStatus := ts.ManagedFieldsEntry(t, "b", "Apply", "status", "{f:metadata: {f:labels: {f:l: {}}}, f:status: {f:numberReady: {}}}")
	ts.WantManagedFields(t, applied, http.StatusOK, main, ofStatus)
	wantDaemonSet(t, applied, http.StatusOK, ns, ts.Merge("status: {numberReady: 4}"), ts.Metadata("labels: {l: '1'}"))
	ts.WantUnchanged(t, applied, ts.MustSend(t, ts.Apply(path+"/status", "b", status)))

	// Updates ignore the same fields.
	updated := ts.Send(t, ts.Patch(ts.MergePatch, path+"/status?fieldManager=c", `{"status":{"numberAvailable":3},"spec":{"minReadySeconds":3}}`))
	byController := ts.ManagedFieldsEntry(t, "c", "Update", "status", "{f:status: {f:numberAvailable: {}}}")
	ts.WantManagedFields(t, updated, http.StatusOK, main, ofStatus, byController)
	patched := ts.Send(t, ts.Patch(ts.MergePatch, path+"?fieldManager=d", `{"status":{"numberAvailable":9},"spec":{"revisionHistoryLimit":3}}`))
	byUser := ts.ManagedFieldsEntry(t, "d", "Update", "", "{f:spec: {f:revisionHistoryLimit: {}}}")
	ts.WantManagedFields(t, patched, http.StatusOK, main, ofStatus, byController, byUser)
	body := ts.Mutate(t, ts.ToObject(t, patched.Object), ts.Merge("status: {numberAvailable: 7, numberReady: 5}"), ts.Spec("revisionHistoryLimit: 4"))
	put := ts.Send(t, ts.Request{Method: http.MethodPut, Path: path + "/status?fieldManager=e", Body: body})
	ts.WantManagedFields(t, put, http.StatusOK, main, ts.ManagedFieldsEntry(t, "b", "Apply", "status", "{f:metadata: {f:labels: {f:l: {}}}}"), byUser,
		ts.ManagedFieldsEntry(t, "e", "Update", "status", "{f:status: {f:numberAvailable: {}, f:numberReady: {}}}"))
	wantDaemonSet(t, put, http.StatusOK, ns, ts.Merge("{status: {numberReady: 5, numberAvailable: 7}, spec: {revisionHistoryLimit: 3}}"),
		ts.Metadata("{labels: {l: '1'}, generation: 2}"))
}

func TestDaemonSetManagedFieldsOnCreate(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	post := func(name, query string, header http.Header, changes ...ts.Mutation) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + query, Body: ts.DaemonSet(t, name, changes...), Header: header})
	}
	ts.WantManagedFields(t, post("a", "?fieldManager=me", nil, ts.Merge("status: {numberReady: 3}")), http.StatusCreated, ts.ManagedFieldsEntry(t, "me", "Update", "", createdFields))
	// The manager name defaults to the user agent.
	ts.WantManagedFields(t, post("b", "", http.Header{"User-Agent": {"robot/1.0 (x)"}}), http.StatusCreated, ts.ManagedFieldsEntry(t, "robot", "Update", "", createdFields))
	ts.WantManagedFields(t, post("c", "?fieldManager=me", nil, container("env: [{name: FOO, value: a}, {name: FOO, value: b}]"),
		container("ports: [{containerPort: 93, hostPort: 9376}, {containerPort: 93, hostPort: 7693}]")), http.StatusCreated,
		ts.ManagedFieldsEntry(t, "me", "Update", "", strings.Replace(createdFields, "f:image: {},",
			`f:env: {.: {}, 'k:{"name":"FOO"}': {}}, f:ports: {.: {}, 'k:{"containerPort":93,"protocol":"TCP"}': {}}, f:image: {},`, 1)))
	for manager, cause := range map[string]string{
		strings.Repeat("m", 129): "fieldManager: Too long: may not be more than 128 bytes",
		"a%0Ab":                  `fieldManager: Invalid value: "a\nb": invalid character U+000A (at position 1)`,
	} {
		ts.WantFailure(t, post("d", "?fieldManager="+manager, nil), ts.Invalid(t, "CreateOptions.meta.k8s.io", "", cause))
		ts.WantFailure(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "d"), manager, ts.DaemonSet(t, "d"))), ts.Invalid(t, "PatchOptions.meta.k8s.io", "", cause))
	}
	ts.WantCode(t, post("d", "?fieldManager="+strings.Repeat("m", 128), nil), http.StatusCreated)
}

func TestDaemonSetApplyConflicts(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + "?fieldManager=p", Body: ts.DaemonSet(t, "d")}, http.StatusCreated)
	const ready = "{apiVersion: apps/v1, kind: DaemonSet, spec: {minReadySeconds: %d}}"

	// A manager is identified by its name and operation, so an apply can conflict with an update by the same manager name.
	ts.MustSend(t, ts.Patch(ts.MergePatch, path+"?fieldManager=m2", `{"spec":{"minReadySeconds":4}}`))
	ts.WantFailure(t, ts.Send(t, ts.Apply(path, "m2", fmt.Sprintf(ready, 5))), ts.ApplyConflict(
		`Apply failed with 1 conflict: conflict with "m2" using apps/v1: .spec.minReadySeconds`,
		`.spec.minReadySeconds: conflict with "m2" using apps/v1`))
	forced := ts.Send(t, ts.Apply(path, "m2&force=true", fmt.Sprintf(ready, 5)))
	ts.WantFields(t, forced, http.StatusOK, map[string]string{"spec.minReadySeconds": "5"})
	ts.WantManagedFields(t, forced, http.StatusOK, ts.ManagedFieldsEntry(t, "m2", "Apply", "", "{f:spec: {f:minReadySeconds: {}}}"),
		ts.ManagedFieldsEntry(t, "p", "Update", "", createdFields))

	// If the other manager used apply, the message omits "using apps/v1". Applying the same value is not a conflict.
	ts.WantFailure(t, ts.Send(t, ts.Apply(path, "m3", fmt.Sprintf(ready, 6))), ts.ApplyConflict(
		`Apply failed with 1 conflict: conflict with "m2": .spec.minReadySeconds`, `.spec.minReadySeconds: conflict with "m2"`))
	shared := ts.MustSend(t, ts.Apply(path, "m3", fmt.Sprintf(ready, 5)), http.StatusOK)
	if diff := cmp.Diff([]string{"m3/Apply", "m2/Apply", "p/Update"}, owners(shared)); diff != "" {
		t.Errorf("the managers differ (-want +got):\n%s", diff)
	}

	// Several conflicts with the same manager are listed in one message.
	several := "{apiVersion: apps/v1, kind: DaemonSet, spec: {revisionHistoryLimit: 3, template: {spec: {containers: [{name: c, image: 'img:2'}]}}}}"
	ts.WantFailure(t, ts.Send(t, ts.Apply(path, "m4", several)), ts.ApplyConflict(
		"Apply failed with 2 conflicts: conflicts with \"p\" using apps/v1:\n- .spec.revisionHistoryLimit\n- .spec.template.spec.containers[name=\"c\"].image",
		`.spec.revisionHistoryLimit: conflict with "p" using apps/v1`,
		`.spec.template.spec.containers[name="c"].image: conflict with "p" using apps/v1`))
	// Conflicts with several managers are reported in any order.
	got := ts.Send(t, ts.Apply(path, "m4", fmt.Sprintf(ready, 6)))
	want := "Apply failed with 2 conflicts: conflicts with \"m2\":\n- .spec.minReadySeconds\nconflicts with \"m3\":\n- .spec.minReadySeconds"
	if causes, _ := got.Field("details.causes").([]any); got.Code != http.StatusConflict || got.Message() != want || len(causes) != 2 {
		t.Errorf("got %d: %s", got.Code, got.Raw)
	}

	last := ts.Send(t, ts.Apply(path, "m4&force=true", several))
	ts.WantManagedFields(t, last, http.StatusOK,
		withoutTime(ts.ManagedFieldsEntry(t, "m3", "Apply", "", "{f:spec: {f:minReadySeconds: {}}}")), ts.ManagedFieldsEntry(t, "m2", "Apply", "", "{f:spec: {f:minReadySeconds: {}}}"),
		ts.ManagedFieldsEntry(t, "m4", "Apply", "", `{f:spec: {f:revisionHistoryLimit: {}, f:template: {f:spec: {f:containers: {'k:{"name":"c"}': {.: {}, f:image: {}, f:name: {}}}}}}}`),
		ts.ManagedFieldsEntry(t, "p", "Update", "", strings.NewReplacer("  f:revisionHistoryLimit: {}\n", "", "f:image: {}, ", "").Replace(createdFields)))
}

func TestDaemonSetApplyStatusConflicts(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	ts.MustSend(t, ts.Apply(path, "a", ts.DaemonSet(t, "d")), http.StatusCreated)
	main := ts.ManagedFieldsEntry(t, "a", "Apply", "", appliedFields)
	const ready = "{apiVersion: apps/v1, kind: DaemonSet, status: {numberReady: %d}}"
	ts.MustSend(t, ts.Apply(path+"/status", "b", "{apiVersion: apps/v1, kind: DaemonSet, metadata: {labels: {l: '1'}}, status: {numberReady: 4}}"))

	ts.WantFailure(t, ts.Send(t, ts.Apply(path+"/status", "c", fmt.Sprintf(ready, 5))), ts.ApplyConflict(
		`Apply failed with 1 conflict: conflict with "b" with subresource "status": .status.numberReady`,
		`.status.numberReady: conflict with "b" with subresource "status"`))
	labels := ts.ManagedFieldsEntry(t, "b", "Apply", "status", "{f:metadata: {f:labels: {f:l: {}}}}")
	forced := ts.Send(t, ts.Apply(path+"/status", "c&force=true", fmt.Sprintf(ready, 5)))
	ts.WantManagedFields(t, forced, http.StatusOK, main, labels, ts.ManagedFieldsEntry(t, "c", "Apply", "status", "{f:status: {f:numberReady: {}}}"))
	wantDaemonSet(t, forced, http.StatusOK, ns, ts.Metadata("labels: {l: '1'}"), ts.Merge("status: {numberReady: 5}"))

	// A field is removed when its only manager stops applying it.
	without := ts.Send(t, ts.Apply(path+"/status", "c", "{apiVersion: apps/v1, kind: DaemonSet}"))
	ts.WantManagedFields(t, without, http.StatusOK, main, labels)
	wantDaemonSet(t, without, http.StatusOK, ns, ts.Metadata("labels: {l: '1'}"))

	// Conditions are merged by type.
	condition := "{apiVersion: apps/v1, kind: DaemonSet, status: {conditions: [{type: %s, status: '%s'}]}}"
	ts.MustSend(t, ts.Apply(path+"/status", "c", fmt.Sprintf(condition, "X", "True")))
	both := ts.Send(t, ts.Apply(path+"/status", "d", fmt.Sprintf(condition, "Z", "True")))
	wantDaemonSet(t, both, http.StatusOK, ns, ts.Metadata("labels: {l: '1'}"), ts.Merge(
		"status: {conditions: [{type: X, status: 'True', lastTransitionTime: null}, {type: Z, status: 'True', lastTransitionTime: null}]}"))
	ts.WantFailure(t, ts.Send(t, ts.Apply(path+"/status", "d", fmt.Sprintf(condition, "X", "False"))), ts.ApplyConflict(
		`Apply failed with 1 conflict: conflict with "c" with subresource "status": .status.conditions[type="X"].status`,
		`.status.conditions[type="X"].status: conflict with "c" with subresource "status"`))
}

// TestDaemonSetApplyRemoves checks that a field omitted from a later apply is removed, unless another manager owns it.
func TestDaemonSetApplyRemoves(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	more := []ts.Mutation{ts.Spec("{minReadySeconds: 5, revisionHistoryLimit: 4}"), container("env: [{name: A, value: a}, {name: B, value: b}]"), ts.Metadata("labels: {a: b}")}
	ts.MustSend(t, ts.Apply(path, "a", ts.DaemonSet(t, "d", more...)), http.StatusCreated)
	ts.MustSend(t, ts.Apply(path, "b", "{apiVersion: apps/v1, kind: DaemonSet, spec: {minReadySeconds: 5}}"), http.StatusOK)
	got := ts.Send(t, ts.Apply(path, "a", ts.DaemonSet(t, "d", container("env: [{name: B, value: b}]"))))
	wantDaemonSet(t, got, http.StatusOK, ns, ts.Spec("minReadySeconds: 5"), container("env: [{name: B, value: b}]"),
		ts.Metadata("{generation: 2, annotations: {deprecated.daemonset.template.generation: '2'}}"))
}

func TestDaemonSetApplyKeyedLists(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	twice := container("env: [{name: FOO, value: a}, {name: FOO, value: b}, {name: BAR, value: m}]")
	variable := func(name, value string) string {
		return "{apiVersion: apps/v1, kind: DaemonSet, spec: {template: {spec: {containers: [{name: c, env: [{name: " + name + ", value: " + value + "}]}]}}}}"
	}
	untyped := func(name, cause string) ts.Failure {
		return ts.Failure{
			Code: http.StatusInternalServerError, Message: `failed to create typed patch object (/` + name + `; apps/v1, Kind=DaemonSet): .spec.template.spec.containers[name="c"]` + cause,
		}
	}
	ts.WantFailure(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "a"), "m", ts.DaemonSet(t, "a", twice))), untyped("a", `.env: duplicate entries for key [name="FOO"]`))
	ts.WantFailure(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "a"), "m", ts.DaemonSet(t, "a", container("ports: [{containerPort: 53}, {containerPort: 53}]")))),
		untyped("a", `.ports: duplicate entries for key [containerPort=53,protocol="TCP"]`))
	ts.WantFailure(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "a"), "m", ts.DaemonSet(t, "a", container("ports: [{protocol: TCP}]")))),
		ts.Invalid(t, "DaemonSet.apps", "a", "spec.template.spec.containers[0].ports[0].containerPort: Required value"))
	ports := container("ports: [{containerPort: 53, protocol: UDP}, {containerPort: 53, protocol: TCP}]")
	wantDaemonSet(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "b"), "m", ts.DaemonSet(t, "b", ports))), http.StatusCreated, ns, ts.Metadata("name: b"), ports)

	path := ts.DaemonSetPath(ns, "c")
	created := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + "?fieldManager=p", Body: ts.DaemonSet(t, "c", twice)}, http.StatusCreated)
	ts.WantFailure(t, ts.Send(t, ts.Apply(path, "m", variable("FOO", "one"))), ts.ApplyConflict(
		`Apply failed with 1 conflict: conflict with "p" using apps/v1: .spec.template.spec.containers[name="c"].env[name="FOO"]`,
		`.spec.template.spec.containers[name="c"].env[name="FOO"]: conflict with "p" using apps/v1`))
	// Applying a unique key leaves the duplicate keys unchanged.
	same := ts.Send(t, ts.Apply(path, "m", variable("BAR", "m")))
	wantDaemonSet(t, same, http.StatusOK, ns, ts.Metadata("name: c"), twice)
	if diff := cmp.Diff([]string{"m/Apply", "p/Update"}, owners(same)); diff != "" {
		t.Errorf("the managers differ (-want +got):\n%s", diff)
	}
	ts.WantField(t, created, "metadata.generation", "1")
	forced := ts.Send(t, ts.Apply(path, "m&force=true", variable("FOO", "one")))
	ts.WantFields(t, forced, http.StatusOK, map[string]string{
		"spec.template.spec.containers.0.env": "[{name: FOO, value: one}, {name: BAR, value: m}]", "metadata.generation": "2",
	})
}

// Apply must work for an object with 11,000 labels, although managedFields increase its number of fields by 50%.
func TestDaemonSetApplyToManyLabels(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	var labels strings.Builder
	for i := range 11_000 {
		fmt.Fprintf(&labels, "l%d: a, ", i)
	}
	ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + "?fieldManager=p", Body: ts.DaemonSet(t, "d", ts.Metadata("labels: {"+labels.String()+"}"))}, http.StatusCreated)
	got := ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "d"), "m", "{apiVersion: apps/v1, kind: DaemonSet, metadata: {labels: {one: more}}}"))
	ts.WantCode(t, got, http.StatusOK)
	if diff := cmp.Diff([]string{"m/Apply", "p/Update"}, owners(got)); diff != "" {
		t.Errorf("the managers differ (-want +got):\n%s", diff)
	}
}

func TestDaemonSetApplyRejected(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	created := ts.CreateDaemonSet(t, ns, "d")
	badRequest := func(message string) ts.Failure {
		return ts.Failure{Code: http.StatusBadRequest, Reason: "BadRequest", Message: message}
	}
	object := func(changes ...ts.Mutation) any { return ts.DaemonSet(t, "d", changes...) }
	tests := map[string]struct {
		name string
		body any
		want ts.Failure
	}{
		"managedFields":       {"d", object(ts.Metadata("managedFields: [{manager: a}]")), badRequest("metadata.managedFields must be nil")},
		"empty managedFields": {"d", object(ts.Metadata("managedFields: []")), badRequest("metadata.managedFields must be nil")},
		"another name":        {"d", object(ts.Metadata("name: e")), badRequest("the name of the object (e) does not match the name on the URL (d)")},
		"no apiVersion":       {"d", object(ts.Merge("apiVersion: null")), badRequest("invalid object type: /, Kind=DaemonSet")},
		"no kind":             {"d", object(ts.Merge("kind: null")), badRequest("invalid object type: apps/v1, Kind=")},
		"another version":     {"d", object(ts.Merge("apiVersion: apps/v1beta2")), badRequest("invalid object type: apps/v1beta2, Kind=DaemonSet")},
		"another kind":        {"d", object(ts.Merge("kind: Deployment")), badRequest("invalid object type: apps/v1, Kind=Deployment")},
		"another namespace":   {"d", object(ts.Metadata("namespace: other")), badRequest("the namespace of the provided object does not match the namespace sent on the request")},
		"another uid":         {"d", object(ts.Metadata("uid: '123'")), ts.Invalid(t, "DaemonSet.apps", "d", `metadata.uid: Invalid value: "123": field is immutable`)},
		"the uid of a missing object": {"nope", ts.DaemonSet(t, "nope", ts.Metadata("uid: '123'")), ts.Failure{
			Code: http.StatusConflict, Reason: "Conflict", Details: "{name: nope, group: apps, kind: daemonsets}",
			Message: `Operation cannot be fulfilled on daemonsets.apps "nope": uid mismatch: the provided object specified uid 123, and no existing object was found`,
		}},
		"a list":                        {"d", "[]", badRequest("error decoding patch: error unmarshaling JSON: while decoding JSON: json: cannot unmarshal array into Go value of type map[string]interface {}")},
		"a string":                      {"d", "a", badRequest("error decoding patch: error unmarshaling JSON: while decoding JSON: json: cannot unmarshal string into Go value of type map[string]interface {}")},
		"null":                          {"d", "null", badRequest("invalid object type: /, Kind=")},
		"nothing":                       {"d", "", badRequest("invalid object type: /, Kind=")},
		"no YAML":                       {"d", "{", badRequest("error decoding patch: error converting YAML to JSON: yaml: line 1: did not find expected node content")},
		"no name, for a missing object": {"nope", ts.DaemonSet(t, "nope", ts.Metadata("name: null")), badRequest("the name of the object (nope based on URL) was undeterminable: name must be provided")},
		"only a name": {"nope", "{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: nope}}", ts.Invalid(t, "DaemonSet.apps", "nope",
			"spec.template.metadata.labels: Invalid value: null: `selector` does not match template `labels`", "spec.template.spec.containers: Required value")},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts.WantFailure(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, test.name), "m", test.body)), test.want)
			ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "d"))))
		})
	}
}

// TestDaemonSetApplyLenient covers fields that an apply may contain but that have no effect.
func TestDaemonSetApplyLenient(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	documents := `{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: d, labels: {first: a}}, spec: {selector: {matchLabels: {app: x}},
  template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: 'img:1'}]}}}}
---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: d, labels: {second: a}}}
`
	wantDaemonSet(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "d"), "m", documents)), http.StatusCreated, ns, ts.Metadata("labels: {first: a}"))
	wantDaemonSet(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "d"), "m", documents)), http.StatusOK, ns, ts.Metadata("labels: {first: a}"))
	wantDaemonSet(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "e"), "m", ts.DaemonSet(t, "e", ts.Metadata("resourceVersion: '1'")))), http.StatusCreated, ns, ts.Metadata("name: e"))
	wantDaemonSet(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "e"), "m", ts.DaemonSet(t, "e", ts.Metadata("{name: null, generateName: g}")))), http.StatusOK, ns, ts.Metadata("{name: e, generateName: g}"))
	wantDaemonSet(t, ts.Send(t, ts.Apply(ts.DaemonSetPath(ns, "g"), "m", ts.DaemonSet(t, "g", func(_ *testing.T, object map[string]any) {
		object["metadata"].(map[string]any)["managedFields"] = nil
	}))), http.StatusCreated, ns, ts.Metadata("name: g"))
}

// A client can clear managedFields. Invalid entries are ignored.
func TestDaemonSetManagedFieldsCleared(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	ts.CreateDaemonSet(t, ns, "d")
	label := "{apiVersion: apps/v1, kind: DaemonSet, metadata: {labels: {a: b}}}"
	ts.MustSend(t, ts.Apply(path, "m", label))
	before := ts.ManagedFieldsEntry(t, "before-first-apply", "Update", "", strings.Replace(createdFields, "f:metadata: {", "f:metadata: {f:labels: {.: {}, f:a: {}}, ", 1))
	for _, value := range []string{"[{}]", "[]"} {
		ts.WantManagedFields(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"managedFields":`+value+`}}`)), http.StatusOK)
		ts.WantManagedFields(t, ts.Send(t, ts.Apply(path, "m", label)), http.StatusOK, withoutTime(ts.ManagedFieldsEntry(t, "m", "Apply", "", "{f:metadata: {f:labels: {f:a: {}}}}")), before)
	}
	kept := ts.MustSend(t, ts.Get(path))
	ts.WantUnchanged(t, kept, ts.MustSend(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"managedFields":null}}`)))
	for name, bad := range map[string]string{
		"operation":  `"operation":"Frob"`,
		"type":       `"operation":"Update","fieldsType":"FieldsV2"`,
		"fields":     `"operation":"Update","fieldsType":"FieldsV1","fieldsV1":{"f:spec":"zz"}`,
		"apiVersion": `"operation":"Update","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{}},"apiVersion":"a/b/c"`,
	} {
		value := `[{"op":"replace","path":"/metadata/managedFields","value":[{"manager":"z","apiVersion":"apps/v1",` + bad + `}]}]`
		got := ts.MustSend(t, ts.Patch(ts.JSONPatch, path, value), http.StatusOK)
		if diff := cmp.Diff(kept.Field("metadata.managedFields"), got.Field("metadata.managedFields")); diff != "" {
			t.Errorf("a bad %s changes managedFields (-before +after):\n%s", name, diff)
		}
	}
}

// The server ignores managedFields with more items than it tracks, because the time to parse them grows with the square of their number.
func TestDaemonSetManagedFieldsTooLong(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "kube-apiserver has no such limit")
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	var fields strings.Builder
	for i := 16_000; i > 0; i-- { // the limit is 15,000
		fmt.Fprintf(&fields, `,"v:%d":{}`, i)
	}
	list := `[{"manager":"z","operation":"Update","apiVersion":"apps/v1","fieldsType":"FieldsV1","fieldsV1":{` + fields.String()[1:] + `}}]`
	object := `{"metadata":{"name":"d","managedFields":` + list + `},"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":` +
		`{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}`
	created := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + "?fieldManager=p", Body: object}, http.StatusCreated)
	if diff := cmp.Diff([]string{"p/Update"}, owners(created)); diff != "" {
		t.Errorf("the managers differ (-want +got):\n%s", diff)
	}
	for name, c := range map[string]ts.Request{
		"a merge patch":     ts.Patch(ts.MergePatch, path, `{"metadata":{"managedFields":`+list+`}}`),
		"a strategic patch": ts.Patch(ts.StrategicPatch, path, `{"metadata":{"managedFields":`+list+`}}`),
		"a JSON patch":      ts.Patch(ts.JSONPatch, path, `[{"op":"replace","path":"/metadata/managedFields","value":`+list+`}]`),
	} {
		t.Run(name, func(t *testing.T) { ts.WantUnchanged(t, created, ts.MustSend(t, c, http.StatusOK)) })
	}
}

// The oldest update entries are merged when there are more than ten.
func TestDaemonSetManagedFieldsManyEntries(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + "?fieldManager=m00", Body: ts.DaemonSet(t, "d")}, http.StatusCreated)
	ts.MustSend(t, ts.Apply(path, "applier", "{apiVersion: apps/v1, kind: DaemonSet, metadata: {labels: {a: b}}}"))
	var last ts.Response
	for i := 1; i <= 14; i++ {
		last = ts.MustSend(t, ts.Patch(ts.MergePatch, fmt.Sprintf("%s?fieldManager=m%02d", path, i), fmt.Sprintf(`{"metadata":{"annotations":{"a%02d":"b"}}}`, i)))
	}
	want := []any{
		ts.ManagedFieldsEntry(t, "applier", "Apply", "", "{f:metadata: {f:labels: {f:a: {}}}}"),
		ts.ManagedFieldsEntry(t, "ancient-changes", "Update", "", strings.Replace(createdFields, "f:annotations: {.: {},",
			"f:annotations: {.: {}, f:a01: {}, f:a02: {}, f:a03: {}, f:a04: {}, f:a05: {},", 1)),
	}
	for i := 6; i <= 14; i++ {
		want = append(want, ts.ManagedFieldsEntry(t, fmt.Sprintf("m%02d", i), "Update", "", fmt.Sprintf("{f:metadata: {f:annotations: {f:a%02d: {}}}}", i)))
	}
	ts.WantManagedFields(t, last, http.StatusOK, want...)
}
