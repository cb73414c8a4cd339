// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"bytes"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func coreEntry(t *testing.T, manager, operation, subresource, fields string) any {
	t.Helper()
	out := ts.ManagedFieldsEntry(t, manager, operation, subresource, fields)
	out.(map[string]any)["apiVersion"] = "v1"
	return out
}

func TestNamespaceCreate(t *testing.T) {
	t.Parallel()
	const nameLabel = "f:metadata: {f:labels: {.: {}, f:kubernetes.io/metadata.name: {}}}"
	tests := map[string]struct {
		sent, want []ts.Mutation
		fields     string
	}{
		"only a name": {fields: "{" + nameLabel + "}"},
		"custom finalizers and an ignored status": {
			sent:   []ts.Mutation{ts.SpecFinalizers("[example.com/x]"), ts.Merge("status: {phase: Terminating}")},
			want:   []ts.Mutation{ts.SpecFinalizers("[example.com/x, kubernetes]")},
			fields: "{" + nameLabel + ", f:spec: {f:finalizers: {}}}",
		},
		"a duplicate kubernetes finalizer": {
			sent:   []ts.Mutation{ts.SpecFinalizers("[kubernetes, example.com/x, kubernetes]")},
			want:   []ts.Mutation{ts.SpecFinalizers("[kubernetes, example.com/x, kubernetes]")},
			fields: "{" + nameLabel + ", f:spec: {f:finalizers: {}}}",
		},
		"another name in the label": {
			sent:   []ts.Mutation{ts.Metadata("labels: {kubernetes.io/metadata.name: other, a: b}")},
			want:   []ts.Mutation{ts.Metadata("labels: {a: b}")},
			fields: "{f:metadata: {f:labels: {.: {}, f:a: {}, f:kubernetes.io/metadata.name: {}}}}",
		},
		"metadata.namespace is dropped": {sent: []ts.Mutation{ts.Metadata("namespace: x")}, fields: "{" + nameLabel + "}"},
		"server-set fields are replaced and generation is kept": {
			sent:   []ts.Mutation{ts.Metadata("{generation: 7, uid: x, creationTimestamp: '2001-01-01T00:00:00Z', deletionTimestamp: '2001-01-01T00:00:00Z'}")},
			want:   []ts.Mutation{ts.Metadata("generation: 7")},
			fields: "{" + nameLabel + "}",
		},
		"metadata finalizers": {
			sent: []ts.Mutation{ts.Metadata("finalizers: [example.com/y]")}, want: []ts.Mutation{ts.Metadata("finalizers: [example.com/y]")},
			fields: "{f:metadata: {f:finalizers: {.: {}, 'v:\"example.com/y\"': {}}, f:labels: {.: {}, f:kubernetes.io/metadata.name: {}}}}",
		},
	}
	for caseName, test := range tests {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("ns")
			created := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.NamespacesPath + "?fieldManager=p", Body: ts.Namespace(t, name, test.sent...)})
			ts.WantNamespace(t, created, http.StatusCreated, name, test.want...)
			ts.WantManagedFields(t, created, http.StatusCreated, coreEntry(t, "p", "Update", "", test.fields))
			ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(ts.NamespacePath(name)), http.StatusOK))
			ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(ts.NamespacePath(name)+"/status"), http.StatusOK))
			ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.NamespacesPath, Body: ts.Namespace(t, name)}), ts.Failure{
				Code: http.StatusConflict, Reason: "AlreadyExists", Message: `namespaces "` + name + `" already exists`, Details: "{name: " + name + ", kind: namespaces}",
			})
		})
	}
}

// The name label is set even though the name is generated after defaulting.
func TestNamespaceGenerateName(t *testing.T) {
	t.Parallel()
	got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.NamespacesPath + "?fieldManager=p", Body: ts.Namespace(t, "x", ts.Metadata("{name: null, generateName: gn-}"))})
	name := got.Text("metadata.name")
	if !ts.GeneratedName("gn-").MatchString(name) {
		t.Errorf("the name is %q, want gn- and a random suffix", name)
	}
	ts.WantNamespace(t, got, http.StatusCreated, name, ts.Metadata("generateName: gn-"))
	ts.WantManagedFields(t, got, http.StatusCreated, coreEntry(t, "p", "Update", "", "{f:metadata: {f:generateName: {}}}"))
}

func TestNamespaceCreateRejected(t *testing.T) {
	t.Parallel()
	fresh := ts.UniqueName("ns")
	long := strings.Repeat("l", 64)
	const unqualified = "name is neither a standard finalizer name nor is it fully qualified"
	tests := map[string]struct {
		name   string
		sent   []ts.Mutation
		causes []string
	}{
		"no name":                        {"x", []ts.Mutation{ts.Metadata("name: null")}, []string{"metadata.name: Required value: name or generateName is required"}},
		"a name that is not a DNS label": {"A_b", nil, []string{`metadata.name: Invalid value: "A_b": ` + ts.MsgDNSLabel}},
		"a name with a dot":              {"a.b", nil, []string{`metadata.name: Invalid value: "a.b": must not contain dots`}},
		"a name of 64 characters":        {long, nil, []string{`metadata.name: Invalid value: "` + long + `": must be no more than 63 characters`, `metadata.labels: Invalid value: "` + long + `": must be no more than 63 bytes`}},
		"several invalid finalizers": {fresh, []ts.Mutation{ts.SpecFinalizers(`[nodomain, "a b/c", ""]`)}, []string{
			`spec.finalizers: Invalid value: "nodomain": ` + unqualified,
			`spec.finalizers: Invalid value: "a b/c": prefix part ` + ts.MsgSubdomain,
			`spec.finalizers: Invalid value: "": name part must be non-empty`,
			`spec.finalizers: Invalid value: "": ` + ts.MsgQualifiedName,
			`spec.finalizers: Invalid value: "": ` + unqualified,
		}},
		"an invalid label, metadata finalizer and spec finalizer": {fresh, []ts.Mutation{ts.Metadata("{labels: {'a b': c}, finalizers: [nodomain]}"), ts.SpecFinalizers("[nodomain]")}, []string{
			`metadata.labels: Invalid value: "a b": ` + ts.MsgQualifiedName,
			`metadata.finalizers[0]: Invalid value: "nodomain": ` + unqualified,
			`spec.finalizers: Invalid value: "nodomain": ` + unqualified,
		}},
	}
	for caseName, test := range tests {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			name := test.name
			if caseName == "no name" {
				name = ""
			}
			got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.NamespacesPath, Body: ts.Namespace(t, test.name, test.sent...)})
			ts.WantFailure(t, got, ts.Invalid(t, "Namespace", name, test.causes...))
		})
	}
	t.Run("a bad generateName", func(t *testing.T) {
		t.Parallel()
		got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.NamespacesPath, Body: ts.Namespace(t, "x", ts.Metadata("{name: null, generateName: Bad_}"))})
		name := got.Text("details.name")
		ts.WantFailure(t, got, ts.Invalid(t, "Namespace", name, `metadata.generateName: Invalid value: "Bad_": `+ts.MsgDNSLabel, `metadata.name: Invalid value: "`+name+`": `+ts.MsgDNSLabel))
	})
}

// An update through the main endpoint changes only metadata.
func TestNamespaceUpdate(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	path := ts.NamespacePath(name)
	ts.CreateNamespace(t, name, ts.SpecFinalizers("[example.com/x]"))
	kept := ts.SpecFinalizers("[example.com/x, kubernetes]")

	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"labels":{"x":"1"}}}`)), http.StatusOK, name, kept, ts.Metadata("labels: {x: '1'}"))
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"labels":null}}`)), http.StatusOK, name, kept)
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"labels":{"kubernetes.io/metadata.name":"z"}}}`)), http.StatusOK, name, kept)
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"spec":{"finalizers":[]},"status":{"phase":"Terminating"}}`)), http.StatusOK, name, kept)
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"spec":{"finalizers":["nodomain"]}}`)), http.StatusOK, name, kept)
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.StrategicPatch, path, `{"metadata":{"labels":{"s":"1"}}}`)), http.StatusOK, name, kept, ts.Metadata("labels: {s: '1'}"))
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.JSONPatch, path, `[{"op":"add","path":"/metadata/labels/j","value":"1"}]`)), http.StatusOK, name, kept, ts.Metadata("labels: {s: '1', j: '1'}"))
	ts.WantNamespace(t, ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: ts.Namespace(t, name, ts.Metadata("annotations: {a: b}"))}), http.StatusOK, name, kept, ts.Metadata("annotations: {a: b}"))
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path+"?dryRun=All", `{"metadata":{"labels":{"x":"1"}}}`)), http.StatusOK, name, kept, ts.Metadata("{annotations: {a: b}, labels: {x: '1'}}"))
	ts.WantNamespace(t, ts.Send(t, ts.Get(path)), http.StatusOK, name, kept, ts.Metadata("annotations: {a: b}"))

	ts.WantFailure(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"uid":"x","labels":{"a b":"c"}}}`)), ts.Invalid(t, "Namespace", name,
		`metadata.labels: Invalid value: "a b": `+ts.MsgQualifiedName, `metadata.uid: Invalid value: "x": field is immutable`))
	ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: ts.Namespace(t, "other")}), ts.Failure{
		Code: http.StatusBadRequest, Reason: "BadRequest", Message: "the name of the object (other) does not match the name on the URL (" + name + ")",
	})
	missing := ts.UniqueName("none")
	for _, c := range []ts.Request{
		ts.Get(ts.NamespacePath(missing)), {Method: http.MethodPut, Path: ts.NamespacePath(missing), Body: ts.Namespace(t, missing)},
		ts.Patch(ts.MergePatch, ts.NamespacePath(missing), "{}"), {Method: http.MethodDelete, Path: ts.NamespacePath(missing)},
		ts.Get(ts.NamespacePath(missing) + "/status"), {Method: http.MethodPut, Path: ts.NamespacePath(missing) + "/finalize", Body: ts.Namespace(t, missing)},
	} {
		ts.WantFailure(t, ts.Send(t, c), ts.NamespaceNotFound(missing))
	}
}

// The main endpoint excludes status from field ownership, but not spec.finalizers. A manager that applies spec.finalizers
// therefore owns that field, even though this endpoint sets it only on create.
func TestNamespaceApply(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	path := ts.NamespacePath(name)
	body := "{apiVersion: v1, kind: Namespace, metadata: {name: " + name + ", labels: {ap: '1'}}, spec: {finalizers: [example.com/q]}, status: {phase: Terminating}}"
	created := ts.Send(t, ts.Apply(path, "a", body))
	ts.WantNamespace(t, created, http.StatusCreated, name, ts.SpecFinalizers("[example.com/q, kubernetes]"), ts.Metadata("labels: {ap: '1'}"))
	owned := coreEntry(t, "a", "Apply", "", "{f:metadata: {f:labels: {f:ap: {}}}, f:spec: {f:finalizers: {}}}")
	ts.WantManagedFields(t, created, http.StatusCreated, owned)

	status := ts.Send(t, ts.Apply(path+"/status", "b", "{apiVersion: v1, kind: Namespace, spec: {finalizers: []}, status: {conditions: [{type: Z, status: 'True'}]}}"))
	ts.WantNamespace(t, status, http.StatusOK, name, ts.SpecFinalizers("[example.com/q, kubernetes]"), ts.Metadata("labels: {ap: '1'}"),
		ts.Merge("status: {conditions: [{type: Z, status: 'True', lastTransitionTime: null}]}"))
	ts.WantManagedFields(t, status, http.StatusOK, owned,
		coreEntry(t, "b", "Apply", "status", `{f:status: {f:conditions: {'k:{"type":"Z"}': {.: {}, f:status: {}, f:type: {}}}}}`))

	ts.WantFailure(t, ts.Send(t, ts.Apply(path, "c", strings.Replace(body, "ap: '1'", "ap: '2'", 1))), ts.ApplyConflict(
		"Apply failed with 2 conflicts: conflicts with \"a\":\n- .metadata.labels.ap\n- .spec.finalizers",
		`.metadata.labels.ap: conflict with "a"`, `.spec.finalizers: conflict with "a"`))
	forced := ts.Send(t, ts.Apply(path, "c&force=true", strings.Replace(body, "ap: '1'", "ap: '2'", 1)))
	ts.WantFields(t, forced, http.StatusOK, map[string]string{"metadata.labels.ap": `"2"`})
}

func TestNamespaceStatus(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	path := ts.NamespacePath(name) + "/status"
	ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.NamespacesPath + "?fieldManager=p", Body: ts.Namespace(t, name)}, http.StatusCreated)
	for phase, reported := range map[string]string{`"Terminating"`: "Terminating", `"Bogus"`: "Bogus"} {
		ts.WantFailure(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"status":{"phase":`+phase+`}}`)), ts.Invalid(t, "Namespace", name,
			"status.Phase: Invalid value: \""+reported+"\": may only be 'Active' if `deletionTimestamp` is empty"))
	}
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"status":{"phase":null}}`)), http.StatusOK, name)
	ts.WantFailure(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"uid":"x"},"status":{"phase":"Bogus"}}`)), ts.Invalid(t, "Namespace", name,
		`metadata.uid: Invalid value: "x": field is immutable`, "status.Phase: Invalid value: \"Bogus\": may only be 'Active' if `deletionTimestamp` is empty"))

	merged := ts.Send(t, ts.Patch(ts.MergePatch, path+"?fieldManager=q", `{"status":{"conditions":[{"type":"X","status":"True"}]},"spec":{"finalizers":[]},"metadata":{"labels":{"st":"1"}}}`))
	ts.WantNamespace(t, merged, http.StatusOK, name, ts.Metadata("labels: {st: '1'}"), ts.Merge("status: {conditions: [{type: X, status: 'True', lastTransitionTime: null}]}"))
	ts.WantManagedFields(t, merged, http.StatusOK, coreEntry(t, "p", "Update", "", "{f:metadata: {f:labels: {.: {}, f:kubernetes.io/metadata.name: {}}}}"),
		coreEntry(t, "q", "Update", "status", `{f:metadata: {f:labels: {f:st: {}}},
			f:status: {f:conditions: {.: {}, 'k:{"type":"X"}': {.: {}, f:lastTransitionTime: {}, f:status: {}, f:type: {}}}}}`))
	strategic := ts.Send(t, ts.Patch(ts.StrategicPatch, path, `{"status":{"conditions":[{"type":"W","status":"False","message":"m","reason":"r","lastTransitionTime":"2001-01-01T00:00:00Z"}]}}`))
	ts.WantNamespace(t, strategic, http.StatusOK, name, ts.Metadata("labels: {st: '1'}"), ts.Merge(`status: {conditions: [
		{type: W, status: 'False', message: m, reason: r, lastTransitionTime: '2001-01-01T00:00:00Z'}, {type: X, status: 'True', lastTransitionTime: null}]}`))
	operations := ts.Send(t, ts.Patch(ts.JSONPatch, path, `[{"op":"remove","path":"/status/conditions/0"}]`))
	ts.WantNamespace(t, operations, http.StatusOK, name, ts.Metadata("labels: {st: '1'}"), ts.Merge("status: {conditions: [{type: X, status: 'True', lastTransitionTime: null}]}"))
	put := ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: ts.Namespace(t, name, ts.SpecFinalizers("[]"))})
	ts.WantNamespace(t, put, http.StatusOK, name)
	ts.WantUnchanged(t, put, ts.MustSend(t, ts.Get(path)))
}

func TestNamespaceFinalize(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	path := ts.NamespacePath(name) + "/finalize"
	ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.NamespacesPath + "?fieldManager=p", Body: ts.Namespace(t, name)}, http.StatusCreated)
	put := func(query string, changes ...ts.Mutation) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{Method: http.MethodPut, Path: path + query, Body: ts.Namespace(t, name, changes...)})
	}
	const unqualified = "name is neither a standard finalizer name nor is it fully qualified"
	ts.WantFailure(t, put("", ts.SpecFinalizers(`[nodomain, "a b/c", ""]`)), ts.Invalid(t, "Namespace", name,
		`spec.finalizers[0]: Invalid value: "nodomain": `+unqualified,
		`spec.finalizers[1]: Invalid value: "a b/c": prefix part `+ts.MsgSubdomain,
		`spec.finalizers[2]: Invalid value: "": name part must be non-empty`,
		`spec.finalizers[2]: Invalid value: "": `+ts.MsgQualifiedName,
		`spec.finalizers[2]: Invalid value: "": `+unqualified))

	other := put("?fieldManager=q", ts.SpecFinalizers("[kubernetes, example.com/new]"), ts.Merge("status: {phase: Terminating}"), ts.Metadata("labels: {fl: '1'}"))
	ts.WantNamespace(t, other, http.StatusOK, name, ts.SpecFinalizers("[kubernetes, example.com/new]"), ts.Metadata("labels: {fl: '1'}"))
	ts.WantManagedFields(t, other, http.StatusOK, coreEntry(t, "p", "Update", "", "{f:metadata: {f:labels: {.: {}, f:kubernetes.io/metadata.name: {}}}}"),
		coreEntry(t, "q", "Update", "finalize", "{f:metadata: {f:labels: {f:fl: {}}}, f:spec: {f:finalizers: {}}}"))
	dry := put("?dryRun=All", ts.SpecFinalizers("[example.com/d]"))
	ts.WantNamespace(t, dry, http.StatusOK, name, ts.SpecFinalizers("[example.com/d]"))
	ts.WantField(t, ts.MustSend(t, ts.Get(ts.NamespacePath(name))), "spec.finalizers", "[kubernetes, example.com/new]")

	// Removing the finalizers does not delete an active namespace.
	none := put("", ts.SpecFinalizers("[]"))
	ts.WantNamespace(t, none, http.StatusOK, name, ts.Merge("spec: {finalizers: null}"))
	ts.WantUnchanged(t, none, ts.MustSend(t, ts.Get(ts.NamespacePath(name))))
	ts.WantNamespace(t, put("", ts.SpecFinalizers("[kubernetes]")), http.StatusOK, name)
	ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: ts.Namespace(t, "other")}), ts.Failure{
		Code: http.StatusBadRequest, Reason: "BadRequest", Message: "the name of the object (other) does not match the name on the URL (" + name + ")",
	})
}

func TestNamespaceMethods(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	path := ts.NamespacePath(name)
	ts.CreateNamespace(t, name)
	for caseName, c := range map[string]ts.Request{
		"GET on finalize":          ts.Get(path + "/finalize"),
		"PATCH on finalize":        ts.Patch(ts.MergePatch, path+"/finalize", "{}"),
		"POST on finalize":         {Method: http.MethodPost, Path: path + "/finalize", Body: ts.Namespace(t, name)},
		"creating a status":        {Method: http.MethodPost, Path: path + "/status", Body: ts.Namespace(t, name)},
		"deleting a status":        {Method: http.MethodDelete, Path: path + "/status"},
		"creating at an object":    {Method: http.MethodPost, Path: path, Body: ts.Namespace(t, name)},
		"deleting the collection":  {Method: http.MethodDelete, Path: ts.NamespacesPath},
		"replacing the collection": {Method: http.MethodPut, Path: ts.NamespacesPath, Body: ts.Namespace(t, name)},
	} {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			ts.WantFailure(t, ts.Send(t, c), ts.MethodNotAllowed())
		})
	}
	t.Run("an unknown subresource", func(t *testing.T) {
		t.Parallel()
		ts.WantFailure(t, ts.Send(t, ts.Get(path+"/bogus")), ts.Failure{
			Code: http.StatusNotFound, Reason: "NotFound", Message: "the server could not find the requested resource", Details: "{}",
		})
	})
}

func TestNamespaceDiscovery(t *testing.T) {
	t.Parallel()
	resources, _ := ts.MustSend(t, ts.Get("/api/v1")).Field("resources").([]any)
	got := map[string]any{}
	for _, item := range resources {
		resource := item.(map[string]any)
		if resource["kind"] == "Namespace" {
			got[resource["name"].(string)] = resource
		}
	}
	want := ts.FromYAML(t, `
namespaces: {name: namespaces, singularName: namespace, namespaced: false, kind: Namespace, shortNames: [ns], storageVersionHash: Q3oi5N2YM8M=,
  verbs: [create, delete, get, list, patch, update, watch]}
namespaces/finalize: {name: namespaces/finalize, singularName: "", namespaced: false, kind: Namespace, verbs: [update]}
namespaces/status: {name: namespaces/status, singularName: "", namespaced: false, kind: Namespace, verbs: [get, patch, update]}
`)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the resources differ (-want +got):\n%s", diff)
	}
}

func TestNamespaceListAndWatch(t *testing.T) {
	t.Parallel()
	mark := ts.UniqueName("mark")
	active, terminating := "a-"+mark, "t-"+mark
	list := ts.NamespacesPath + "?labelSelector=mark%3D" + mark
	version := ts.MustSend(t, ts.Get(list)).Text("metadata.resourceVersion")
	labelled := ts.Metadata("labels: {mark: " + mark + "}")
	watches := map[string]*ts.Watcher{
		"parameter": ts.Watch(t, list+"&watch=true&timeoutSeconds=60&resourceVersion="+version),
		"path":      ts.Watch(t, "/api/v1/watch/namespaces?labelSelector=mark%3D"+mark+"&timeoutSeconds=60&resourceVersion="+version),
	}
	byName := ts.Watch(t, "/api/v1/watch/namespaces/"+terminating+"?timeoutSeconds=60&resourceVersion="+version)
	byPhase := ts.Watch(t, list+"&fieldSelector=status.phase%3DActive&watch=true&timeoutSeconds=60&resourceVersion="+version)
	ts.CreateNamespace(t, active, labelled)
	ts.CreateNamespace(t, terminating, labelled)
	ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.NamespacePath(terminating)})

	for query, want := range map[string][]string{
		"":                                     {active, terminating},
		"&fieldSelector=status.phase%3DActive": {active},
		"&fieldSelector=status.phase%3DTerminating":                                {terminating},
		"&fieldSelector=status.phase!%3DActive":                                    {terminating},
		"&fieldSelector=metadata.name%3D" + active:                                 {active},
		"&fieldSelector=metadata.name%3D" + active + ",status.phase%3DTerminating": nil,
	} {
		got := ts.MustSend(t, ts.Get(list+query), http.StatusOK)
		ts.WantFields(t, got, http.StatusOK, map[string]string{"kind": "NamespaceList", "apiVersion": "v1"})
		if diff := cmp.Diff(want, ts.ItemNames(got)); diff != "" {
			t.Errorf("the list with %q differs (-want +got):\n%s", query, diff)
		}
	}
	for _, label := range []string{"spec.finalizers", "metadata.namespace", "name"} {
		ts.WantFailure(t, ts.Send(t, ts.Get(ts.NamespacesPath+"?fieldSelector="+label+"%3Da")), ts.Failure{
			Code: http.StatusBadRequest, Reason: "BadRequest", Message: "field label not supported: " + label,
		})
	}
	for caseName, w := range watches {
		got := []string{w.Next(t).Summary(), w.Next(t).Summary(), w.Next(t).Summary()}
		if diff := cmp.Diff([]string{"ADDED " + active, "ADDED " + terminating, "MODIFIED " + terminating}, got); diff != "" {
			t.Errorf("the events by %s differ (-want +got):\n%s", caseName, diff)
		}
	}
	if diff := cmp.Diff([]string{"ADDED " + terminating, "MODIFIED " + terminating}, []string{byName.Next(t).Summary(), byName.Next(t).Summary()}); diff != "" {
		t.Errorf("the events by name differ (-want +got):\n%s", diff)
	}
	// An object that stops matching the selector is reported as deleted.
	got := []string{byPhase.Next(t).Summary(), byPhase.Next(t).Summary(), byPhase.Next(t).Summary()}
	if diff := cmp.Diff([]string{"ADDED " + active, "ADDED " + terminating, "DELETED " + terminating}, got); diff != "" {
		t.Errorf("the events by phase differ (-want +got):\n%s", diff)
	}
}

func TestNamespaceTable(t *testing.T) {
	t.Parallel()
	mark := ts.UniqueName("mark")
	first, second := "a-"+mark, "b-"+mark
	labelled := ts.Metadata("labels: {mark: " + mark + "}")
	created := ts.CreateNamespace(t, first, labelled)
	ts.CreateNamespace(t, second, labelled)
	ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.NamespacePath(second)})
	columns := []any{
		ts.Column("Name", "string", "name", 0, ts.NameDescription),
		ts.Column("Status", "string", "", 0, "The status of the namespace"),
		ts.Column("Age", "string", "", 0, ts.AgeDescription),
	}
	list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.NamespacesPath + "?includeObject=None&labelSelector=mark%3D" + mark, Accept: ts.AcceptTable})
	ts.WantTable(t, list.Object, columns, 2, ts.Row(nil, first, "Active", "AGE"), ts.Row(nil, second, "Terminating", "AGE"))
	one := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.NamespacePath(first), Accept: ts.AcceptTable})
	ts.WantTable(t, one.Object, columns, 2, ts.Row(ts.PartialMetadata(t, created.Object), first, "Active", "AGE"))
}

func TestNamespaceProtobuf(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	created := ts.CreateNamespace(t, name)
	read := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.NamespacePath(name), Accept: ts.ContentProtobuf}, http.StatusOK)
	var namespace corev1.Namespace
	ts.FromProtobuf(t, read, "v1", "Namespace", &namespace)
	if namespace.Name != name || namespace.Status.Phase != corev1.NamespaceActive {
		t.Errorf("got %v", namespace)
	}
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.NamespacePath(name), ContentType: ts.ContentProtobuf, Body: bytes.Clone(read.Raw)}, http.StatusOK))
}
