// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"encoding/base64"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestCSRDryRun(t *testing.T) {
	t.Parallel()
	t.Run("create", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + "?dryRun=All", Body: ts.CSR(t, name), Header: asAlice()}, http.StatusCreated)
		checkField(t, a, "spec.username", "alice")
		checkField(t, a, "metadata.resourceVersion", nil)
		if a.Text("metadata.uid") == "" || a.Text("metadata.creationTimestamp") == "" {
			t.Errorf("no uid or no creation time: %s", a.Raw)
		}
		ts.WantCSRNotFound(t, name)
	})
	t.Run("create with a generated name", func(t *testing.T) {
		t.Parallel()
		body := merged(ts.CSR(t, ""), map[string]any{"metadata": map[string]any{"generateName": "dry-"}})
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + "?dryRun=All", Body: body}, http.StatusCreated)
		ts.WantCSRNotFound(t, a.Text("metadata.name"))
	})
	t.Run("create an existing object", func(t *testing.T) {
		t.Parallel()
		name, _ := ts.CreateCSR(t)
		a := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + "?dryRun=All", Body: ts.CSR(t, name)})
		ts.WantStatus(t, a, name, ts.StatusSummary{
			Code: http.StatusConflict, Reason: "AlreadyExists", Message: `certificatesigningrequests.certificates.k8s.io "$NAME" already exists`,
		})
	})
	t.Run("create by apply", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		ts.MustSend(t, ts.Request{
			Method: http.MethodPatch, Path: ts.CSRPath(name) + "?dryRun=All&fieldManager=m", ContentType: ts.ApplyPatch, Body: ts.CSR(t, name),
		}, http.StatusCreated)
		ts.WantCSRNotFound(t, name)
	})
	t.Run("create an invalid object", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		a := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + "?dryRun=All", Body: ts.CSR(t, name, gen.WithExpirationSeconds(1))})
		ts.WantCSRInvalid(t, a, name, "spec.expirationSeconds: Invalid value: 1: may not specify a duration less than 600 seconds (10 minutes)")
	})

	certificate := base64.StdEncoding.EncodeToString(gen.RobotCertificate())
	for _, w := range updateMethods() {
		for endpoint, test := range map[string]struct {
			subresource []string
			change      map[string]any
			check       func(t *testing.T, a ts.Response)
		}{
			"the object": {nil, withLabel("a", "b"), func(t *testing.T, a ts.Response) {
				t.Helper()
				checkField(t, a, "metadata.labels.a", "b")
			}},
			"approval": {[]string{"approval"}, ts.WithConditions(ts.Condition("Approved")), func(t *testing.T, a ts.Response) {
				t.Helper()
				if diff := cmp.Diff([]string{"Approved=True"}, ts.Conditions(a)); diff != "" {
					t.Errorf("conditions (-want +got):\n%s", diff)
				}
			}},
			"status": {[]string{"status"}, ts.WithCertificate(gen.RobotCertificate()), func(t *testing.T, a ts.Response) {
				t.Helper()
				checkField(t, a, "status.certificate", certificate)
			}},
		} {
			t.Run(w.about+" of "+endpoint, func(t *testing.T) {
				t.Parallel()
				name, before := ts.CreateCSR(t)
				c := w.call(t, name, ts.CSRPath(name, test.subresource...), test.change)
				c.Path = ts.WithQuery(c.Path, "dryRun=All")
				a := ts.MustSend(t, c, http.StatusOK)
				test.check(t, a)
				checkField(t, a, "metadata.resourceVersion", before.Text("metadata.resourceVersion"))
				ts.WantCSRUnchanged(t, name, before)
			})
		}
	}

	for about, c := range map[string]ts.Request{
		"delete":                 {Path: "?dryRun=All"},
		"delete, in the body":    {Body: `{"dryRun":["All"]}`},
		"delete in foreground":   {Path: "?dryRun=All&propagationPolicy=Foreground"},
		"delete, orphan":         {Path: "?dryRun=All&orphanDependents=true"},
		"delete by precondition": {Path: "?dryRun=All", Body: `{"dryRun":["All"],"preconditions":{"resourceVersion":"$VERSION"}}`},
	} {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			name, before := ts.CreateCSR(t)
			c.Method, c.Path = http.MethodDelete, ts.CSRPath(name)+c.Path
			if text, ok := c.Body.(string); ok {
				c.Body = strings.ReplaceAll(text, "$VERSION", before.Text("metadata.resourceVersion"))
			}
			a := ts.MustSend(t, c, http.StatusOK)
			ts.WantCSRUnchanged(t, name, before)
			if finalizer := map[string]any{"delete in foreground": "foregroundDeletion", "delete, orphan": "orphan"}[about]; finalizer != nil {
				checkField(t, a, "metadata.finalizers", []any{finalizer})
				return
			}
			checkField(t, a, "status", "Success")
			checkField(t, a, "details.uid", before.Text("metadata.uid"))
		})
	}

	t.Run("an unknown dryRun value", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		want := func(kind string) ts.StatusSummary {
			return ts.StatusSummary{
				Code: http.StatusUnprocessableEntity, Reason: "Invalid",
				Message: kind + `.meta.k8s.io "" is invalid: dryRun: Unsupported value: ["Some"]: supported values: "All"`,
			}
		}
		ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + "?dryRun=Some", Body: ts.CSR(t, ts.UniqueName("csr"))}), "", want("CreateOptions"))
		for _, subresource := range endpoints {
			path := ts.CSRPath(name, subresource...) + "?dryRun=Some"
			ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: before.Object}), "", want("UpdateOptions"))
			ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodPatch, Path: path, ContentType: ts.MergePatch, Body: "{}"}), "", want("PatchOptions"))
		}
		ts.WantCSRUnchanged(t, name, before)
	})
}
