// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"fmt"
	"net/http"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// A delete marks the namespace as terminating. The namespace disappears when /finalize removes its last finalizer.
func TestNamespaceDeletion(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	path := ts.NamespacePath(name)
	created := ts.CreateNamespace(t, name)
	remove := func(query string) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path + query})
	}
	ts.WantNamespace(t, remove("?dryRun=All"), http.StatusOK, name, ts.Terminating())
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(path)))
	first := remove("")
	ts.WantNamespace(t, first, http.StatusOK, name, ts.Terminating())
	ts.WantUnchanged(t, first, ts.MustSend(t, ts.Get(path)))
	ts.WantUnchanged(t, first, remove(""))
	ts.WantUnchanged(t, first, remove("?propagationPolicy=Foreground"))

	for phase, reported := range map[string]string{`"Active"`: "Active", "null": "Active", `"Bogus"`: "Bogus"} {
		ts.WantFailure(t, ts.Send(t, ts.Patch(ts.MergePatch, path+"/status", `{"status":{"phase":`+phase+`}}`)), ts.Invalid(t, "Namespace", name,
			"status.Phase: Invalid value: \""+reported+"\": may only be 'Terminating' if `deletionTimestamp` is not empty"))
	}
	ts.WantFailure(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"finalizers":["example.com/b"]}}`)), ts.Invalid(t, "Namespace", name,
		`metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted, found new finalizers []string{"example.com/b"}`))
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path+"/status", `{"status":{"conditions":[{"type":"NamespaceContentRemaining","status":"False"}]}}`)),
		http.StatusOK, name, ts.Terminating(), ts.Merge("status: {conditions: [{type: NamespaceContentRemaining, status: 'False', lastTransitionTime: null}]}"))
	ts.WantNamespace(t, ts.Send(t, ts.Request{Method: http.MethodPut, Path: path + "/status", Body: ts.Namespace(t, name, ts.Merge("status: {phase: Terminating}"))}),
		http.StatusOK, name, ts.Terminating())
	ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"labels":{"a":"b"}}}`)), http.StatusOK, name, ts.Terminating(), ts.Metadata("labels: {a: b}"))
	ts.WantNamespace(t, ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: ts.Namespace(t, name)}), http.StatusOK, name, ts.Terminating())

	ts.WantNamespace(t, ts.FinalizeNamespace(t, name, "", ts.SpecFinalizers("[example.com/x]")), http.StatusOK, name, ts.Terminating(), ts.SpecFinalizers("[example.com/x]"))
	ts.WantNamespace(t, ts.FinalizeNamespace(t, name, "?dryRun=All", ts.SpecFinalizers("[]")), http.StatusOK, name, ts.Terminating(), ts.Merge("spec: {finalizers: null}"))
	ts.WantField(t, ts.MustSend(t, ts.Get(path)), "spec.finalizers", "[example.com/x]")
	ts.WantNamespace(t, ts.FinalizeNamespace(t, name, "", ts.SpecFinalizers("[]")), http.StatusOK, name, ts.Terminating(), ts.Merge("spec: {finalizers: null}"))
	ts.WantFailure(t, ts.Send(t, ts.Get(path)), ts.NamespaceNotFound(name))
	ts.WantFailure(t, remove(""), ts.NamespaceNotFound(name))
	// The name can be reused.
	second := ts.CreateNamespace(t, name)
	if second.Text("metadata.uid") == created.Text("metadata.uid") {
		t.Error("the second namespace has the uid of the first one")
	}
}

// A propagation policy adds a metadata finalizer, which remains after the spec finalizers are removed.
func TestNamespaceDeletionPropagation(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		query string
		code  int
		// finalizer is the finalizer that the delete adds.
		finalizer string
	}{
		"no policy":               {"", http.StatusOK, ""},
		"background":              {"?propagationPolicy=Background", http.StatusOK, ""},
		"an ignored grace period": {"?gracePeriodSeconds=5", http.StatusOK, ""},
		"at once":                 {"?gracePeriodSeconds=0", http.StatusOK, ""},
		"foreground":              {"?propagationPolicy=Foreground", http.StatusOK, "foregroundDeletion"},
		"orphan":                  {"?propagationPolicy=Orphan", http.StatusOK, "orphan"},
		"orphanDependents=true":   {"?orphanDependents=true", http.StatusOK, "orphan"},
		"orphanDependents=false":  {"?orphanDependents=false", http.StatusAccepted, "foregroundDeletion"},
	}
	for caseName, test := range tests {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("ns")
			path := ts.NamespacePath(name)
			ts.CreateNamespace(t, name)
			deleted := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path + test.query})
			none := ts.Merge("spec: {finalizers: null}")
			if test.finalizer == "" {
				ts.WantNamespace(t, deleted, test.code, name, ts.Terminating())
				ts.WantNamespace(t, ts.FinalizeNamespace(t, name, "", ts.SpecFinalizers("[]")), http.StatusOK, name, ts.Terminating(), none)
				ts.WantFailure(t, ts.Send(t, ts.Get(path)), ts.NamespaceNotFound(name))
				return
			}
			waiting := ts.Metadata("finalizers: [" + test.finalizer + "]")
			ts.WantNamespace(t, deleted, test.code, name, ts.Terminating(), waiting)
			finalized := ts.FinalizeNamespace(t, name, "", ts.SpecFinalizers("[]"), waiting)
			ts.WantNamespace(t, finalized, http.StatusOK, name, ts.Terminating(), none, waiting)
			ts.WantUnchanged(t, finalized, ts.MustSend(t, ts.Get(path)))
			// With no spec finalizers left, the namespace is deleted like any other object that has a metadata finalizer.
			again := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path})
			ts.WantNamespace(t, again, http.StatusOK, name, ts.Terminating(), none, waiting, ts.Metadata("deletionGracePeriodSeconds: 0"))
			gone := ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"finalizers":null}}`))
			ts.WantNamespace(t, gone, http.StatusOK, name, ts.Terminating(), none, ts.Metadata("deletionGracePeriodSeconds: 0"))
			ts.WantFailure(t, ts.Send(t, ts.Get(path)), ts.NamespaceNotFound(name))
		})
	}
}

// Even a namespace without finalizers needs two delete requests.
func TestNamespaceDeletionTwoPhases(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	path := ts.NamespacePath(name)
	ts.CreateNamespace(t, name)
	none := ts.Merge("spec: {finalizers: null}")
	ts.WantNamespace(t, ts.FinalizeNamespace(t, name, "", ts.SpecFinalizers("[]")), http.StatusOK, name, none)
	first := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path})
	ts.WantNamespace(t, first, http.StatusOK, name, ts.Terminating(), none)
	ts.WantUnchanged(t, first, ts.MustSend(t, ts.Get(path)))
	ts.WantNamespace(t, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path}), http.StatusOK, name, ts.Terminating(), none)
	ts.WantFailure(t, ts.Send(t, ts.Get(path)), ts.NamespaceNotFound(name))
}

// TestNamespaceDeletionOfFinalizers checks that a namespace is removed once both finalizer lists are empty, in either order.
func TestNamespaceDeletionOfFinalizers(t *testing.T) {
	t.Parallel()
	none := ts.Merge("spec: {finalizers: null}")
	for caseName, specFirst := range map[string]bool{"spec first": true, "object first": false} {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("ns")
			path := ts.NamespacePath(name)
			waiting := ts.Metadata("finalizers: [example.com/b]")
			ts.CreateNamespace(t, name, waiting)
			ts.WantNamespace(t, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path}), http.StatusOK, name, ts.Terminating(), waiting)
			if specFirst {
				ts.WantNamespace(t, ts.FinalizeNamespace(t, name, "", ts.SpecFinalizers("[]"), waiting), http.StatusOK, name, ts.Terminating(), waiting, none)
				ts.WantCode(t, ts.Send(t, ts.Get(path)), http.StatusOK)
				ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"finalizers":null}}`)), http.StatusOK, name, ts.Terminating(), none)
			} else {
				ts.WantNamespace(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"finalizers":null}}`)), http.StatusOK, name, ts.Terminating())
				ts.WantCode(t, ts.Send(t, ts.Get(path)), http.StatusOK)
				ts.WantNamespace(t, ts.FinalizeNamespace(t, name, "", ts.SpecFinalizers("[]")), http.StatusOK, name, ts.Terminating(), none)
			}
			ts.WantFailure(t, ts.Send(t, ts.Get(path)), ts.NamespaceNotFound(name))
		})
	}
}

func TestNamespaceDeletionRejected(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	path := ts.NamespacePath(name)
	created := ts.CreateNamespace(t, name)
	remove := func(query string, body any) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path + query, Body: body})
	}
	conflict := func(cause string) ts.Failure {
		return ts.Failure{
			Code: http.StatusConflict, Reason: "Conflict", Details: "{name: " + name + ", kind: namespaces}",
			Message: fmt.Sprintf("Operation cannot be fulfilled on namespaces %q: Precondition failed: %s", name, cause),
		}
	}
	uid, version := created.Text("metadata.uid"), created.Text("metadata.resourceVersion")
	ts.WantFailure(t, remove("", ts.DeleteOptions(`"preconditions":{"uid":"nope"}`)), conflict("UID in precondition: nope, UID in object meta: "+uid))
	ts.WantFailure(t, remove("", ts.DeleteOptions(`"preconditions":{"resourceVersion":"1"}`)), conflict("ResourceVersion in precondition: 1, ResourceVersion in object meta: "+version))
	ts.WantFailure(t, remove("?propagationPolicy=Bogus", nil), ts.Invalid(t, "DeleteOptions.meta.k8s.io", "",
		`propagationPolicy: Unsupported value: "Bogus": supported values: "Foreground", "Background", "Orphan", "nil"`))
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(path)))
	holds := ts.DeleteOptions(fmt.Sprintf(`"preconditions":{"uid":%q,"resourceVersion":%q}`, uid, version))
	ts.WantNamespace(t, remove("", holds), http.StatusOK, name, ts.Terminating())
}

func TestNamespaceDeletionKeepsFinalizers(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	ts.CreateNamespace(t, name, ts.Metadata("finalizers: [orphan]"))
	kept := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.NamespacePath(name)})
	ts.WantNamespace(t, kept, http.StatusOK, name, ts.Terminating(), ts.Metadata("finalizers: [orphan]"))

	other := ts.UniqueName("ns")
	ts.CreateNamespace(t, other, ts.Metadata("finalizers: [orphan]"))
	replaced := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.NamespacePath(other) + "?propagationPolicy=Foreground"})
	ts.WantNamespace(t, replaced, http.StatusOK, other, ts.Terminating(), ts.Metadata("finalizers: [foregroundDeletion]"))
}
