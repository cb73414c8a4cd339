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

// deleting marks an expected object as terminating.
func deleting(finalizers string) ts.Mutation {
	return ts.Metadata("{generation: 2, deletionTimestamp: TIME, deletionGracePeriodSeconds: 0, finalizers: " + finalizers + "}")
}

// TestDaemonSetDelete checks that a delete returns a Status, or the object if it has finalizers.
func TestDaemonSetDelete(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		finalizers  string
		query       string
		contentType string
		body        any
		// wantFinalizers lists the finalizers in the response. It is empty if the object must be gone.
		wantFinalizers string
		// dry is set if the request must change nothing.
		dry bool
	}{
		"no options":                             {},
		"null":                                   {body: "null"},
		"an empty object":                        {body: "{}"},
		"options of another group":               {body: `{"kind":"DeleteOptions","apiVersion":"apps/v1"}`},
		"options of another version":             {body: `{"kind":"DeleteOptions","apiVersion":"v9"}`},
		"options of meta.k8s.io":                 {body: `{"kind":"DeleteOptions","apiVersion":"meta.k8s.io/v1"}`},
		"a negative grace period":                {query: "?gracePeriodSeconds=-1"},
		"a negative grace period in the body":    {body: ts.DeleteOptions(`"gracePeriodSeconds":-5`)},
		"an ignored grace period":                {query: "?gracePeriodSeconds=5"},
		"unknown parameters":                     {query: "?frob=1&fieldSelector=x=y"},
		"in the background":                      {query: "?propagationPolicy=Background"},
		"dependents not orphaned":                {query: "?orphanDependents=false"},
		"in the foreground":                      {query: "?propagationPolicy=Foreground", wantFinalizers: "[foregroundDeletion]"},
		"foreground, in the body":                {body: ts.DeleteOptions(`"propagationPolicy":"Foreground"`), wantFinalizers: "[foregroundDeletion]"},
		"foreground, in a YAML body":             {contentType: ts.ContentYAML, body: "{kind: DeleteOptions, apiVersion: v1, propagationPolicy: Foreground}", wantFinalizers: "[foregroundDeletion]"},
		"the body wins over the query":           {query: "?propagationPolicy=Background", body: ts.DeleteOptions(`"propagationPolicy":"Foreground"`), wantFinalizers: "[foregroundDeletion]"},
		"orphaning":                              {query: "?propagationPolicy=Orphan", wantFinalizers: "[orphan]"},
		"orphanDependents in the query":          {query: "?orphanDependents=true", wantFinalizers: "[orphan]"},
		"orphanDependents in the body":           {body: ts.DeleteOptions(`"orphanDependents":true`), wantFinalizers: "[orphan]"},
		"orphaning, dry run":                     {query: "?orphanDependents=true&dryRun=All", wantFinalizers: "[orphan]", dry: true},
		"foreground, dry run":                    {query: "?propagationPolicy=Foreground&dryRun=All", wantFinalizers: "[foregroundDeletion]", dry: true},
		"not really":                             {query: "?dryRun=All", dry: true},
		"dry run, in the body":                   {body: ts.DeleteOptions(`"dryRun":["All"]`), dry: true},
		"a finalizer":                            {finalizers: "[example.com/b]", wantFinalizers: "[example.com/b]"},
		"a finalizer, with no grace period":      {finalizers: "[example.com/b]", query: "?gracePeriodSeconds=0", wantFinalizers: "[example.com/b]"},
		"a finalizer and orphaning":              {finalizers: "[example.com/b, foregroundDeletion]", query: "?propagationPolicy=Orphan", wantFinalizers: "[example.com/b, orphan]"},
		"the foreground finalizer is kept":       {finalizers: "[foregroundDeletion]", wantFinalizers: "[foregroundDeletion]"},
		"the foreground finalizer is overridden": {finalizers: "[foregroundDeletion]", query: "?propagationPolicy=Background"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			path := ts.DaemonSetPath(ns, "d")
			created := ts.CreateDaemonSet(t, ns, "d", ts.Metadata("finalizers: "+ts.OrDefault(test.finalizers, "null")))
			got := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path + test.query, ContentType: test.contentType, Body: test.body})
			if test.wantFinalizers == "" {
				ts.WantCode(t, got, http.StatusOK)
				want := map[string]any{
					"kind": "Status", "apiVersion": "v1", "metadata": map[string]any{}, "status": "Success",
					"details": map[string]any{"name": "d", "group": "apps", "kind": "daemonsets", "uid": created.Field("metadata.uid")},
				}
				if diff := cmp.Diff(want, got.Object); diff != "" {
					t.Errorf("the response differs (-want +got):\n%s", diff)
				}
			} else {
				wantDaemonSet(t, got, http.StatusOK, ns, deleting(test.wantFinalizers))
			}
			after := ts.Send(t, ts.Get(path))
			switch {
			case test.dry:
				ts.WantUnchanged(t, created, after)
			case test.wantFinalizers == "":
				ts.WantFailure(t, after, ts.DaemonSetNotFound("d"))
			default:
				ts.WantUnchanged(t, got, after)
			}
		})
	}
}

func TestDaemonSetDeleteRejected(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	created := ts.CreateDaemonSet(t, ns, "d")
	path := ts.DaemonSetPath(ns, "d")
	const policies = `supported values: "Foreground", "Background", "Orphan", "nil"`
	badRequest := func(message string) ts.Failure {
		return ts.Failure{Code: http.StatusBadRequest, Reason: "BadRequest", Message: message}
	}
	conflict := func(kind, cause string) ts.Failure {
		return ts.Failure{
			Code: http.StatusConflict, Reason: "Conflict", Details: "{name: d, group: apps, kind: " + kind + "}",
			Message: fmt.Sprintf("Operation cannot be fulfilled on %s.apps %q: %s", kind, "d", cause),
		}
	}
	refused := func(causes ...string) ts.Failure { return ts.Invalid(t, "DeleteOptions.meta.k8s.io", "", causes...) }
	tests := map[string]struct {
		query string
		body  any
		want  ts.Failure
	}{
		"an unknown policy": {"?propagationPolicy=Bogus", nil, refused(`propagationPolicy: Unsupported value: "Bogus": ` + policies)},
		"an empty policy":   {"?propagationPolicy=", nil, refused(`propagationPolicy: Unsupported value: "": ` + policies)},
		"a policy with orphanDependents": {
			"?propagationPolicy=Orphan&orphanDependents=true", nil, refused(`propagationPolicy: Invalid value: "Orphan": orphanDependents and deletionPropagation cannot be both set`),
		},
		"a policy with orphanDependents in the body": {
			"", ts.DeleteOptions(`"propagationPolicy":"Orphan","orphanDependents":true`),
			refused(`propagationPolicy: Invalid value: "Orphan": orphanDependents and deletionPropagation cannot be both set`),
		},
		"a non-numeric grace period": {"?gracePeriodSeconds=abc", nil, badRequest(`strconv.ParseInt: parsing "abc": invalid syntax`)},
		"an old uid": {"", ts.DeleteOptions(`"preconditions":{"uid":"nope"}`), conflict("DaemonSet",
			"the UID in the precondition (nope) does not match the UID in record ("+created.Text("metadata.uid")+"). The object might have been deleted and then recreated")},
		"an old version": {"", ts.DeleteOptions(`"preconditions":{"resourceVersion":"1"}`), conflict("DaemonSet",
			"the ResourceVersion in the precondition (1) does not match the ResourceVersion in record ("+created.Text("metadata.resourceVersion")+"). The object might have been modified")},
		"no JSON":     {"", "garbage", badRequest("couldn't get version/kind; json parse error: invalid character 'g' looking for beginning of value")},
		"half a body": {"", "{", badRequest("couldn't get version/kind; json parse error: unexpected end of JSON input")},
		"a list": {"", "[]", badRequest(
			`couldn't get version/kind; json parse error: json: cannot unmarshal array into Go value of type struct { APIVersion string "json:\"apiVersion,omitempty\""; Kind string "json:\"kind,omitempty\"" }`)},
		"unsafe deletion of a readable object": {"?ignoreStoreReadErrorWithClusterBreakingPotential=true", nil, conflict("daemonsets",
			"StorageError: invalid object, Code: 4, Key: /registry/daemonsets/"+ns+"/d, ResourceVersion: 0, AdditionalErrorMsg: unsafe deletion is not allowed because the object is decodable from storage")},
		"unsafe deletion with a grace period": {"?ignoreStoreReadErrorWithClusterBreakingPotential=true&gracePeriodSeconds=1", nil,
			refused("ignoreStoreReadErrorWithClusterBreakingPotential: Invalid value: true: cannot be set together with .gracePeriodSeconds")},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path + test.query, Body: test.body}), test.want)
			ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(path)))
		})
	}
	t.Run("an unknown kind", func(t *testing.T) {
		t.Parallel()
		got := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path, Body: `{"kind":"Frob","apiVersion":"frob/v9"}`})
		ts.WantFields(t, got, http.StatusBadRequest, map[string]string{"reason": "BadRequest"})
		if prefix := `no kind "Frob" is registered for version "frob/v9" in scheme `; !strings.HasPrefix(got.Message(), prefix) {
			t.Errorf("the message is %q", got.Message())
		}
		ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(path)))
	})
}

func TestDaemonSetDeletePreconditions(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	created := ts.CreateDaemonSet(t, ns, "d")
	body := ts.DeleteOptions(fmt.Sprintf(`"preconditions":{"uid":%q,"resourceVersion":%q}`, created.Text("metadata.uid"), created.Text("metadata.resourceVersion")))
	ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.DaemonSetPath(ns, "d"), Body: body}, http.StatusOK)
	ts.WantFailure(t, ts.Send(t, ts.Get(ts.DaemonSetPath(ns, "d"))), ts.DaemonSetNotFound("d"))
}

func TestDaemonSetBeingDeleted(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	ts.CreateDaemonSet(t, ns, "d")
	remove := func(query string) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path + query})
	}
	wantDaemonSet(t, remove("?propagationPolicy=Foreground"), http.StatusOK, ns, deleting("[foregroundDeletion]"))
	orphan := remove("?propagationPolicy=Orphan")
	wantDaemonSet(t, orphan, http.StatusOK, ns, deleting("[orphan]"))
	ts.WantUnchanged(t, orphan, remove(""))

	forbidden := func(found string) ts.Failure {
		return ts.Invalid(t, "DaemonSet.apps", "d",
			"metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted, found new finalizers []string{"+found+"}")
	}
	for finalizers, found := range map[string]string{
		`["orphan","example.com/new"]`: `"example.com/new"`,
		`["foregroundDeletion"]`:       `"foregroundDeletion"`,
	} {
		ts.WantFailure(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"finalizers":`+finalizers+`}}`)), forbidden(found))
	}
	// New finalizers are reported in any order.
	several := ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"finalizers":["foregroundDeletion","example.com/new"]}}`))
	if found := `"example.com/new", "foregroundDeletion"`; strings.Contains(several.Message(), found) {
		ts.WantFailure(t, several, forbidden(found))
	} else {
		ts.WantFailure(t, several, forbidden(`"foregroundDeletion", "example.com/new"`))
	}
	ts.WantUnchanged(t, orphan, ts.MustSend(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"deletionTimestamp":null,"deletionGracePeriodSeconds":null}}`)))
	wantDaemonSet(t, ts.Send(t, ts.Patch(ts.MergePatch, path, `{"spec":{"minReadySeconds":4}}`)), http.StatusOK, ns,
		deleting("[orphan]"), ts.Metadata("generation: 3"), ts.Spec("minReadySeconds: 4"))
	wantDaemonSet(t, ts.Send(t, ts.Patch(ts.MergePatch, path+"/status", `{"status":{"numberReady":4}}`)), http.StatusOK, ns,
		deleting("[orphan]"), ts.Metadata("generation: 3"), ts.Spec("minReadySeconds: 4"), ts.Merge("status: {numberReady: 4}"))

	dry := ts.Send(t, ts.Patch(ts.MergePatch, path+"?dryRun=All", `{"metadata":{"finalizers":[]}}`))
	wantDaemonSet(t, dry, http.StatusOK, ns, deleting("null"), ts.Metadata("generation: 3"), ts.Spec("minReadySeconds: 4"), ts.Merge("status: {numberReady: 4}"))
	ts.WantCode(t, ts.Send(t, ts.Get(path)), http.StatusOK)
	last := ts.Send(t, ts.Patch(ts.MergePatch, path, `{"metadata":{"finalizers":[]}}`))
	wantDaemonSet(t, last, http.StatusOK, ns, deleting("null"), ts.Metadata("generation: 3"), ts.Spec("minReadySeconds: 4"), ts.Merge("status: {numberReady: 4}"))
	ts.WantFailure(t, ts.Send(t, ts.Get(path)), ts.DaemonSetNotFound("d"))
}

// TestDaemonSetFinalizedThroughStatus checks that removing the last finalizer through /status deletes the object.
func TestDaemonSetFinalizedThroughStatus(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	ts.CreateDaemonSet(t, ns, "d", ts.Metadata("finalizers: [example.com/a]"))
	ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: path})
	wantDaemonSet(t, ts.Send(t, ts.Patch(ts.MergePatch, path+"/status", `{"metadata":{"finalizers":[]}}`)), http.StatusOK, ns, deleting("null"))
	ts.WantFailure(t, ts.Send(t, ts.Get(path)), ts.DaemonSetNotFound("d"))
}
