// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"encoding/base64"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// ownedCondition returns the owned paths of a condition: its key and the given fields.
func ownedCondition(kind string, fields ...string) []string {
	prefix := `f:status f:conditions k:{"type":"` + kind + `"}`
	out := []string{prefix + " ."}
	for _, field := range fields {
		out = append(out, prefix+" f:"+field)
	}
	slices.Sort(out)
	return out
}

func TestCSROwnershipOnCreate(t *testing.T) {
	t.Parallel()
	everything := map[string]any{
		"metadata": map[string]any{"labels": map[string]any{"a": "b"}},
		"status":   map[string]any{"certificate": base64.StdEncoding.EncodeToString(gen.RobotCertificate()), "conditions": []any{ts.Condition("Approved")}},
	}
	t.Run("POST: spec and status have no owner", func(t *testing.T) {
		t.Parallel()
		body := ts.CSR(t, ts.UniqueName("csr"))
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + "?fieldManager=m", Body: body}, http.StatusCreated)
		checkField(t, a, "metadata.managedFields", nil)
	})
	t.Run("POST: the creator owns metadata", func(t *testing.T) {
		t.Parallel()
		since := time.Now()
		body := merged(ts.CSR(t, ts.UniqueName("csr")), everything)
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + "?fieldManager=m", Body: body}, http.StatusCreated)
		checkRecent(t, a, "metadata.managedFields.0.time", since)
		checkField(t, a, "metadata.managedFields", []any{map[string]any{
			"manager": "m", "operation": "Update", "apiVersion": "certificates.k8s.io/v1", "fieldsType": "FieldsV1",
			"time":     a.Field("metadata.managedFields.0.time"),
			"fieldsV1": map[string]any{"f:metadata": map[string]any{"f:labels": map[string]any{".": map[string]any{}, "f:a": map[string]any{}}}},
		}})
	})
	t.Run("POST: the manager is the user agent when the client names none", func(t *testing.T) {
		t.Parallel()
		body := merged(ts.CSR(t, ts.UniqueName("csr")), everything)
		a := ts.MustSend(t, ts.Request{
			Method: http.MethodPost, Path: ts.CSRsPath, Body: body, Header: http.Header{"User-Agent": {"robot/1.0 (linux)"}},
		}, http.StatusCreated)
		ts.WantOwnership(t, a, map[string][]string{"robot Update": {"f:metadata f:labels .", "f:metadata f:labels f:a"}})
	})
	t.Run("POST: client-supplied entries are kept, except for fields that the request sets", func(t *testing.T) {
		t.Parallel()
		body := merged(ts.CSR(t, ts.UniqueName("csr")), everything, map[string]any{"metadata": map[string]any{
			"managedFields": []any{map[string]any{
				"manager": "earlier", "operation": "Apply", "apiVersion": "certificates.k8s.io/v1", "fieldsType": "FieldsV1", "time": "2001-02-03T04:05:06Z",
				"fieldsV1": map[string]any{"f:metadata": map[string]any{"f:labels": map[string]any{"f:a": map[string]any{}, "f:x": map[string]any{}}}},
			}},
		}})
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + "?fieldManager=m", Body: body}, http.StatusCreated)
		ts.WantOwnership(t, a, map[string][]string{
			"earlier Apply": {"f:metadata f:labels f:x"}, "m Update": {"f:metadata f:labels .", "f:metadata f:labels f:a"},
		})
	})
	t.Run("apply: spec and status have no owner", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		a := ts.MustSend(t, ts.Request{
			Method: http.MethodPatch, Path: ts.CSRPath(name) + "?fieldManager=m", ContentType: ts.ApplyPatch, Body: ts.CSR(t, name),
		}, http.StatusCreated)
		checkField(t, a, "metadata.managedFields", nil)
		checkField(t, a, "status", map[string]any{})
	})
	t.Run("apply: the applier owns metadata", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		a := ts.MustSend(t, ts.Request{
			Method: http.MethodPatch, Path: ts.CSRPath(name) + "?fieldManager=m", ContentType: ts.ApplyPatch, Body: merged(ts.CSR(t, name), everything),
		}, http.StatusCreated)
		ts.WantOwnership(t, a, map[string][]string{"m Apply": {"f:metadata f:labels f:a"}})
		checkField(t, a, "status", map[string]any{})
	})
	for _, endpoint := range []string{"status", "approval"} {
		t.Run("apply never creates through "+endpoint, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("csr")
			a := ts.Send(t, ts.Request{
				Method: http.MethodPatch, Path: ts.CSRPath(name, endpoint) + "?fieldManager=m", ContentType: ts.ApplyPatch, Body: ts.CSR(t, name),
			})
			ts.WantStatus(t, a, name, ts.CSRNotFound())
			ts.WantCSRNotFound(t, name)
		})
	}
}

func TestCSROwnershipByEndpoint(t *testing.T) {
	t.Parallel()
	certificate := base64.StdEncoding.EncodeToString(gen.RobotCertificate())
	everything := func(kind string) map[string]any {
		return merged(withLabel("a", "b"), map[string]any{
			"spec":   map[string]any{"signerName": "example.com/other"},
			"status": map[string]any{"certificate": certificate, "conditions": []any{ts.Condition(kind, "reason", "r")}},
		})
	}
	creator := []string{"f:metadata f:annotations .", "f:metadata f:annotations f:note"}
	label := []string{"f:metadata f:labels f:a"}
	issued := []string{"f:status f:certificate"}
	for _, w := range updateMethods() {
		manager, labels := "writer Update", append(label, "f:metadata f:labels .")
		approved := append(ownedCondition("Approved", "lastTransitionTime", "lastUpdateTime", "reason", "status", "type"), "f:status f:conditions .")
		if w.about == "server-side apply" {
			// With server-side apply, a manager owns only the fields it sent. It does not own their parents or defaulted
			// timestamps.
			manager, labels, approved = "writer Apply", label, ownedCondition("Approved", "reason", "status", "type")
		}
		tests := map[string]struct {
			subresource []string
			change      map[string]any
			// entry identifies the writer's managedFields entry. The owned field lists the paths in that entry.
			entry string
			owned []string
		}{
			"the object": {nil, everything("Approved"), manager, labels},
			"approval":   {[]string{"approval"}, everything("Approved"), manager + " approval", slices.Concat(labels, approved)},
			"status":     {[]string{"status"}, everything("Failed"), manager + " status", slices.Concat(labels, issued)},
		}
		for endpoint, test := range tests {
			t.Run(w.about+" of "+endpoint, func(t *testing.T) {
				t.Parallel()
				name := newTrackedCSR(t)
				c := w.call(t, name, ts.CSRPath(name, test.subresource...), test.change)
				if c.ContentType != ts.ApplyPatch {
					c.Path += "?fieldManager=writer"
				}
				owned := slices.Sorted(slices.Values(test.owned))
				ts.WantOwnership(t, ts.MustSend(t, c, http.StatusOK), map[string][]string{"creator Update": creator, test.entry: owned})
			})
			t.Run(w.about+" of "+endpoint+", of an object without owners", func(t *testing.T) {
				t.Parallel()
				name, _ := ts.CreateCSR(t)
				c := w.call(t, name, ts.CSRPath(name, test.subresource...), test.change)
				a := ts.MustSend(t, c, http.StatusOK)
				if c.ContentType != ts.ApplyPatch {
					// Updates of an object without managers are not tracked until the first apply.
					checkField(t, a, "metadata.managedFields", nil)
					return
				}
				ts.WantOwnership(t, a, map[string][]string{test.entry: slices.Sorted(slices.Values(test.owned))})
			})
		}
	}
}

// newTrackedCSR creates a CSR and returns its name. It sets an annotation so that the CSR has a managedFields entry.
func newTrackedCSR(t *testing.T) string {
	t.Helper()
	name := ts.UniqueName("csr")
	body := merged(ts.CSR(t, name), map[string]any{"metadata": map[string]any{"annotations": map[string]any{"note": "text"}}})
	ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath + "?fieldManager=creator", Body: body}, http.StatusCreated)
	return name
}

// Two managers apply conditions, through /approval and /status. Then the approver withdraws its condition.
func TestCSRApplyConditions(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("csr")
	apply := func(query string, object map[string]any, subresource ...string) ts.Response {
		return ts.Send(t, ts.Request{
			Method: http.MethodPatch, Path: ts.CSRPath(name, subresource...) + query, ContentType: ts.ApplyPatch, Body: applied(name, object),
		})
	}
	if a := apply("?fieldManager=creator", ts.CSR(t, name)); a.Code != http.StatusCreated || a.Field("metadata.managedFields") != nil {
		t.Fatalf("got status %d, want 201 without managedFields: %s", a.Code, a.Raw)
	}
	approver := map[string][]string{"appr Apply approval": ownedCondition("Approved", "status", "type")}

	a := apply("?fieldManager=appr", ts.WithConditions(ts.Condition("Approved")), "approval")
	if diff := cmp.Diff([]string{"Approved=True"}, ts.Conditions(a)); a.Code != http.StatusOK || diff != "" {
		t.Errorf("got %d, conditions (-want +got):\n%s", a.Code, diff)
	}
	ts.WantOwnership(t, a, approver)

	// Apply merges conditions by type, so the signer need not repeat the approval. Applying through /status does not make the
	// signer the owner of the Failed condition.
	a = apply("?fieldManager=sgn", ts.WithConditions(ts.Condition("Failed")), "status")
	if diff := cmp.Diff([]string{"Approved=True", "Failed=True"}, ts.Conditions(a)); a.Code != http.StatusOK || diff != "" {
		t.Errorf("got %d, conditions (-want +got):\n%s", a.Code, diff)
	}
	ts.WantOwnership(t, a, approver)

	// No manager owns the Failed condition, so an empty apply by the approver would remove it along with the Approved condition.
	a = apply("?fieldManager=appr", map[string]any{}, "approval")
	ts.WantCSRInvalid(t, a, name,
		`status.conditions: Forbidden: updates may not remove a condition of type "Approved"`,
		`status.conditions: Forbidden: updates may not remove a condition of type "Failed"`)
	ts.WantOwnership(t, ts.GetCSR(t, name), approver)
}

func TestCSRApplyConflicts(t *testing.T) {
	t.Parallel()
	apply := func(t *testing.T, name, query string, object map[string]any, subresource ...string) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{
			Method: http.MethodPatch, Path: ts.CSRPath(name, subresource...) + query, ContentType: ts.ApplyPatch, Body: applied(name, object),
		})
	}
	conflict := func(message string) ts.StatusSummary {
		return ts.StatusSummary{Code: http.StatusConflict, Reason: "Conflict", Message: message}
	}
	tests := map[string]struct {
		subresource []string
		// The first and second fields hold the objects that two managers apply. want is the error for the second manager.
		first, second map[string]any
		want          ts.StatusSummary
		// forced checks the response when the second manager applies with force=true.
		forced func(t *testing.T, name string, a ts.Response)
	}{
		"a label of the object": {
			first: withLabel("a", "1"), second: withLabel("a", "2"),
			want: conflict(`Apply failed with 1 conflict: conflict with "one": .metadata.labels.a`),
			forced: func(t *testing.T, _ string, a ts.Response) {
				t.Helper()
				checkField(t, a, "metadata.labels.a", "2")
				ts.WantOwnership(t, a, map[string][]string{"two Apply": {"f:metadata f:labels f:a"}})
			},
		},
		"the reason of an approval": {
			subresource: []string{"approval"},
			first:       ts.WithConditions(ts.Condition("Approved", "reason", "x")), second: ts.WithConditions(ts.Condition("Approved", "reason", "y")),
			want: conflict(`Apply failed with 1 conflict: conflict with "one" with subresource "approval": .status.conditions[type="Approved"].reason`),
			forced: func(t *testing.T, _ string, a ts.Response) {
				t.Helper()
				if diff := cmp.Diff([]string{"Approved=True/y"}, ts.Conditions(a)); diff != "" {
					t.Errorf("conditions (-want +got):\n%s", diff)
				}
				ts.WantOwnership(t, a, map[string][]string{
					"one Apply approval": ownedCondition("Approved", "status", "type"),
					"two Apply approval": ownedCondition("Approved", "reason", "status", "type"),
				})
			},
		},
		"the certificate": {
			subresource: []string{"status"},
			first:       ts.WithCertificate(gen.RobotCertificate()), second: ts.WithCertificate(gen.RobotAuthority()),
			want: conflict(`Apply failed with 1 conflict: conflict with "one" with subresource "status": .status.certificate`),
			forced: func(t *testing.T, name string, a ts.Response) {
				t.Helper()
				ts.WantCSRInvalid(t, a, name, "status.certificate: Forbidden: updates may not modify existing certificate content")
			},
		},
		"both verdicts": {
			subresource: []string{"approval"},
			first:       ts.WithConditions(ts.Condition("Approved")), second: ts.WithConditions(ts.Condition("Denied")),
			want: ts.StatusSummary{
				Code: http.StatusUnprocessableEntity, Reason: "Invalid",
				Message: `CertificateSigningRequest.certificates.k8s.io "$NAME" is invalid: ` + approvedAndDenied,
			},
			forced: func(t *testing.T, name string, a ts.Response) {
				t.Helper()
				ts.WantCSRInvalid(t, a, name, approvedAndDenied)
			},
		},
		"the same certificate": {
			subresource: []string{"status"},
			first:       ts.WithCertificate(gen.RobotCertificate()), second: ts.WithCertificate(gen.RobotCertificate()),
			forced: func(t *testing.T, _ string, a ts.Response) {
				t.Helper()
				ts.WantOwnership(t, a, map[string][]string{"one Apply status": {"f:status f:certificate"}, "two Apply status": {"f:status f:certificate"}})
			},
		},
	}
	for about, test := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t)
			if a := apply(t, name, "?fieldManager=one", test.first, test.subresource...); a.Code != http.StatusOK {
				t.Fatalf("got status %d, want 200: %s", a.Code, a.Raw)
			}
			before := ts.GetCSR(t, name)
			a := apply(t, name, "?fieldManager=two", test.second, test.subresource...)
			if test.want != (ts.StatusSummary{}) {
				ts.WantStatus(t, a, name, test.want)
				ts.WantCSRUnchanged(t, name, before)
			} else if a.Code != http.StatusOK {
				t.Errorf("got status %d, want 200: %s", a.Code, a.Raw)
			}
			test.forced(t, name, apply(t, name, "?fieldManager=two&force=true", test.second, test.subresource...))
		})
	}

	t.Run("another manager's update also conflicts", func(t *testing.T) {
		t.Parallel()
		name := newTrackedCSR(t)
		ts.MustSend(t, ts.Request{
			Method: http.MethodPatch, Path: ts.CSRPath(name, "approval") + "?fieldManager=one", ContentType: ts.MergePatch,
			Body: ts.WithConditions(ts.Condition("Approved", "reason", "x", "message", "m")),
		}, http.StatusOK)
		a := apply(t, name, "?fieldManager=two", ts.WithConditions(ts.Condition("Approved", "reason", "y", "message", "n")), "approval")
		ts.WantStatus(t, a, name, conflict("Apply failed with 2 conflicts: conflicts with \"one\" with subresource \"approval\" using certificates.k8s.io/v1:\n"+
			"- .status.conditions[type=\"Approved\"].message\n- .status.conditions[type=\"Approved\"].reason"))
		causes := []any{
			map[string]any{"reason": "FieldManagerConflict", "field": `.status.conditions[type="Approved"].message`, "message": `conflict with "one" with subresource "approval" using certificates.k8s.io/v1`},
			map[string]any{"reason": "FieldManagerConflict", "field": `.status.conditions[type="Approved"].reason`, "message": `conflict with "one" with subresource "approval" using certificates.k8s.io/v1`},
		}
		checkField(t, a, "details.causes", causes)
	})

	t.Run("fields from before the first apply conflict", func(t *testing.T) {
		t.Parallel()
		name, _ := ts.CreateCSR(t)
		ts.SetConditions(t, name, ts.Condition("Approved", "reason", "x"))
		a := apply(t, name, "?fieldManager=two", ts.WithConditions(ts.Condition("Approved", "reason", "y")), "approval")
		ts.WantStatus(t, a, name, conflict(`Apply failed with 1 conflict: conflict with "before-first-apply" with subresource "approval" using certificates.k8s.io/v1: `+
			`.status.conditions[type="Approved"].reason`))
	})

	t.Run("apply without a manager", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		for _, subresource := range endpoints {
			a := apply(t, name, "", withLabel("a", "b"), subresource...)
			ts.WantStatus(t, a, name, ts.StatusSummary{
				Code: http.StatusUnprocessableEntity, Reason: "Invalid",
				Message: `PatchOptions.meta.k8s.io "" is invalid: fieldManager: Required value: is required for apply patch`,
			})
		}
		ts.WantCSRUnchanged(t, name, before)
	})
}
