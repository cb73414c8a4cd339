// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestCSRDelete(t *testing.T) {
	t.Parallel()
	t.Run("the response identifies the deleted object", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		a := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name)}, http.StatusOK)
		want := map[string]any{
			"kind": "Status", "apiVersion": "v1", "metadata": map[string]any{}, "status": "Success",
			"details": map[string]any{
				"name": name, "group": "certificates.k8s.io", "kind": "certificatesigningrequests", "uid": before.Text("metadata.uid"),
			},
		}
		if diff := cmp.Diff(want, a.Object); diff != "" {
			t.Errorf("response (-want +got):\n%s", diff)
		}
		ts.WantCSRNotFound(t, name)
		ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name)}), name, ts.CSRNotFound())
	})
	t.Run("the name can be reused by a new object", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		ts.Approve(t, name)
		ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name)}, http.StatusOK)
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: ts.CSR(t, name)}, http.StatusCreated)
		checkField(t, a, "status", map[string]any{})
		if a.Text("metadata.uid") == before.Text("metadata.uid") {
			t.Error("the uid is unchanged, want a new uid")
		}
	})

	const otherUID = "11111111-1111-1111-1111-111111111111"
	invalid := func(message string) ts.StatusSummary {
		return ts.StatusSummary{Code: http.StatusUnprocessableEntity, Reason: "Invalid", Message: `DeleteOptions.meta.k8s.io "" is invalid: ` + message}
	}
	// As upstream, this message names the kind instead of the resource.
	conflict := func(message string) ts.StatusSummary {
		return ts.StatusSummary{
			Code: http.StatusConflict, Reason: "Conflict",
			Message: `Operation cannot be fulfilled on CertificateSigningRequest.certificates.k8s.io "$NAME": ` + message,
		}
	}
	tests := map[string]struct {
		query, body, contentType string
		// want is the expected error, or zero if the object is deleted. $UID and $VERSION stand for the object's values.
		want ts.StatusSummary
	}{
		"no options":                    {},
		"an empty object":               {body: "{}"},
		"options of meta/v1":            {body: `{"kind":"DeleteOptions","apiVersion":"meta.k8s.io/v1"}`},
		"options of v1":                 {body: `{"kind":"DeleteOptions","apiVersion":"v1"}`},
		"options of the group":          {body: `{"kind":"DeleteOptions","apiVersion":"certificates.k8s.io/v1"}`},
		"options of another group":      {body: `{"kind":"DeleteOptions","apiVersion":"apps/v1"}`},
		"options as YAML":               {body: "propagationPolicy: Background\n", contentType: ts.ContentYAML},
		"background":                    {query: "?propagationPolicy=Background"},
		"background in the body":        {body: `{"propagationPolicy":"Background"}`},
		"orphanDependents=false":        {query: "?orphanDependents=false"},
		"a grace period":                {query: "?gracePeriodSeconds=30"},
		"a negative grace period":       {query: "?gracePeriodSeconds=-1"},
		"the uid as a precondition":     {body: `{"preconditions":{"uid":"$UID"}}`},
		"the version as a precondition": {body: `{"preconditions":{"resourceVersion":"$VERSION"}}`},
		"another uid": {
			body: `{"preconditions":{"uid":"` + otherUID + `"}}`,
			want: conflict("the UID in the precondition (" + otherUID + ") does not match the UID in record ($UID). The object might have been deleted and then recreated"),
		},
		"an old version": {
			body: `{"preconditions":{"resourceVersion":"1"}}`,
			want: conflict("the ResourceVersion in the precondition (1) does not match the ResourceVersion in record ($VERSION). The object might have been modified"),
		},
		"an unknown policy":                      {query: "?propagationPolicy=Bogus", want: invalid(`propagationPolicy: Unsupported value: "Bogus": supported values: "Foreground", "Background", "Orphan", "nil"`)},
		"a policy with orphanDependents":         {body: `{"orphanDependents":true,"propagationPolicy":"Orphan"}`, want: invalid(`propagationPolicy: Invalid value: "Orphan": orphanDependents and deletionPropagation cannot be both set`)},
		"an unknown dry run":                     {query: "?dryRun=Some", want: invalid(`dryRun: Unsupported value: ["Some"]: supported values: "All"`)},
		"an invalid grace period":                {query: "?gracePeriodSeconds=abc", want: badRequest(`strconv.ParseInt: parsing "abc": invalid syntax`)},
		"another kind":                           {body: `{"kind":"Frob","apiVersion":"v9"}`, want: badRequest(`no kind "Frob" is registered for version "v9" in scheme "pkg/runtime/scheme.go:111"`)},
		"garbage":                                {body: `{"`, want: badRequest("couldn't get version/kind; json parse error: unexpected end of JSON input")},
		"options in the body override the query": {query: "?propagationPolicy=Bogus", body: `{"propagationPolicy":"Background"}`},
	}
	for about, test := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			name, before := ts.CreateCSR(t)
			fill := strings.NewReplacer("$UID", before.Text("metadata.uid"), "$VERSION", before.Text("metadata.resourceVersion"))
			c := ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name) + test.query, ContentType: test.contentType}
			if test.body != "" {
				c.Body = fill.Replace(test.body)
			}
			a := ts.Send(t, c)
			if test.want != (ts.StatusSummary{}) {
				want := test.want
				want.Message = fill.Replace(want.Message)
				ts.WantStatus(t, a, name, want)
				ts.WantCSRUnchanged(t, name, before)
				return
			}
			if a.Code != http.StatusOK || a.Text("status") != "Success" {
				t.Errorf("got status %d, want 200 and a Success status: %s", a.Code, a.Raw)
			}
			ts.WantCSRNotFound(t, name)
		})
	}
}

func TestCSRFinalizers(t *testing.T) {
	t.Parallel()
	hold := func(csr *certificatesv1.CertificateSigningRequest) { csr.Finalizers = []string{"example.com/hold"} }
	finalizers := func(list ...any) map[string]any {
		return map[string]any{"metadata": map[string]any{"finalizers": list}}
	}
	patch := func(t *testing.T, name string, body any, subresource ...string) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name, subresource...), ContentType: ts.MergePatch, Body: body})
	}

	t.Run("deletion waits for the finalizer", func(t *testing.T) {
		t.Parallel()
		since := time.Now()
		name, before := ts.CreateCSR(t, hold)
		a := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name)}, http.StatusOK)
		checkRecent(t, a, "metadata.deletionTimestamp", since)
		want := ts.Clone(before.Object)
		metadata := want["metadata"].(map[string]any)
		metadata["deletionTimestamp"], metadata["deletionGracePeriodSeconds"] = a.Text("metadata.deletionTimestamp"), float64(0)
		metadata["resourceVersion"] = a.Text("metadata.resourceVersion")
		if diff := cmp.Diff(want, a.Object); diff != "" {
			t.Errorf("response (-want +got):\n%s", diff)
		}
		ts.WantCSRUnchanged(t, name, a)

		again := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name)}, http.StatusOK)
		checkField(t, again, "metadata.deletionTimestamp", a.Text("metadata.deletionTimestamp"))
		ts.WantCSRUnchanged(t, name, again)

		// A terminating CSR can be approved or denied, but cannot get a new finalizer.
		if diff := cmp.Diff([]string{"Approved=True"}, ts.Conditions(ts.Approve(t, name))); diff != "" {
			t.Errorf("conditions (-want +got):\n%s", diff)
		}
		ts.WantCSRInvalid(t, patch(t, name, finalizers("example.com/hold", "example.com/more")), name,
			`metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted, found new finalizers []string{"example.com/more"}`)
		kept := patch(t, name, map[string]any{"metadata": map[string]any{"deletionTimestamp": nil, "deletionGracePeriodSeconds": nil}})
		checkField(t, kept, "metadata.deletionTimestamp", a.Text("metadata.deletionTimestamp"))
		if a := patch(t, name, finalizers()); a.Code != http.StatusOK {
			t.Errorf("got status %d, want 200: %s", a.Code, a.Raw)
		}
		ts.WantCSRNotFound(t, name)
	})
	for _, endpoint := range []string{"status", "approval"} {
		t.Run("the finalizer can be removed through "+endpoint, func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t, hold)
			ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name)}, http.StatusOK)
			if a := patch(t, name, finalizers(), endpoint); a.Code != http.StatusOK {
				t.Errorf("got status %d, want 200: %s", a.Code, a.Raw)
			}
			ts.WantCSRNotFound(t, name)
		})
	}
	t.Run("a client-supplied generation is incremented", func(t *testing.T) {
		t.Parallel()
		name, _ := ts.CreateCSR(t, hold, func(csr *certificatesv1.CertificateSigningRequest) { csr.Generation = 7 })
		a := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name)}, http.StatusOK)
		checkField(t, a, "metadata.generation", float64(8))
	})
	for about, test := range map[string]struct {
		query string
		// wantFinalizers lists the finalizers after the delete request. It is nil if the object should be gone.
		wantFinalizers []any
	}{
		"foreground":                 {"?propagationPolicy=Foreground", []any{"foregroundDeletion"}},
		"orphan":                     {"?propagationPolicy=Orphan", []any{"orphan"}},
		"orphanDependents":           {"?orphanDependents=true", []any{"orphan"}},
		"background":                 {"?propagationPolicy=Background", nil},
		"nothing said":               {"", nil},
		"foreground, then orphan":    {"?propagationPolicy=Foreground ?propagationPolicy=Orphan", []any{"orphan"}},
		"orphan, then background":    {"?propagationPolicy=Orphan ?propagationPolicy=Background", nil},
		"foreground and force (0 s)": {"?propagationPolicy=Foreground&gracePeriodSeconds=0", []any{"foregroundDeletion"}},
	} {
		t.Run("propagation: "+about, func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t)
			for query := range strings.SplitSeq(test.query, " ") {
				ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name) + query}, http.StatusOK)
			}
			if test.wantFinalizers == nil {
				ts.WantCSRNotFound(t, name)
				return
			}
			after := ts.GetCSR(t, name)
			checkField(t, after, "metadata.finalizers", test.wantFinalizers)
			if after.Text("metadata.deletionTimestamp") == "" {
				t.Error("the object is not terminating")
			}
			patch(t, name, finalizers())
			ts.WantCSRNotFound(t, name)
		})
	}
	t.Run("a finalizer needs a domain", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		for _, subresource := range endpoints {
			ts.WantCSRInvalid(t, patch(t, name, finalizers("short"), subresource...), name,
				`metadata.finalizers[0]: Invalid value: "short": name is neither a standard finalizer name nor is it fully qualified`)
		}
		ts.WantCSRUnchanged(t, name, before)
	})
}
