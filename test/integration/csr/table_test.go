// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1beta1 "k8s.io/api/certificates/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

var justCreated = regexp.MustCompile(`^([0-9]+s|[0-9]m[0-9]*s?)$`)

// csrColumns is the number of columns in kube-apiserver's table. Pinnace adds more for wide output.
const csrColumns = 6

// csrCells checks the age in row 0, and returns the other cells that kube-apiserver also has.
func csrCells(t *testing.T, a ts.Response) []any {
	t.Helper()
	cells, _ := a.Field("rows.0.cells").([]any)
	if len(cells) < csrColumns {
		t.Fatalf("a row of %d cells, want %d: %s", len(cells), csrColumns, a.Raw)
	}
	if age, _ := cells[1].(string); !justCreated.MatchString(age) {
		t.Errorf("age %v", cells[1])
	}
	return append([]any{cells[0]}, cells[2:csrColumns]...)
}

func TestCSRColumns(t *testing.T) {
	t.Parallel()
	name, _ := ts.CreateCSR(t)
	object := metav1.ObjectMeta{}.SwaggerDoc()
	spec := certificatesv1beta1.CertificateSigningRequestSpec{}.SwaggerDoc()
	status := certificatesv1beta1.CertificateSigningRequestStatus{}.SwaggerDoc()
	column := func(name, format, description string) map[string]any {
		return map[string]any{"name": name, "type": "string", "format": format, "description": description, "priority": float64(0)}
	}
	want := []any{
		column("Name", "name", object["name"]),
		column("Age", "", object["creationTimestamp"]),
		column("SignerName", "", spec["signerName"]),
		column("Requestor", "", spec["request"]),
		column("RequestedDuration", "", spec["expirationSeconds"]),
		column("Condition", "", status["conditions"]),
	}
	for about, path := range map[string]string{
		"the object": ts.CSRPath(name), "status": ts.CSRPath(name, "status"),
		"a list": ts.CSRsPath + "?fieldSelector=metadata.name%3D" + name, "an empty list": ts.CSRsPath + "?fieldSelector=metadata.name%3Dnothing",
	} {
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.AcceptTable}, http.StatusOK)
		checkField(t, a, "kind", "Table")
		checkField(t, a, "apiVersion", "meta.k8s.io/v1")
		columns, _ := a.Field("columnDefinitions").([]any)
		if diff := cmp.Diff(want, columns[:min(csrColumns, len(columns))]); diff != "" {
			t.Errorf("columns of %s (-want +got):\n%s", about, diff)
		}
		for i := csrColumns; i < len(columns); i++ {
			checkField(t, a, fmt.Sprintf("columnDefinitions.%d.priority", i), float64(1))
		}
	}
}

func TestCSRCells(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		seconds    int32
		conditions []string
		issued     bool
		// duration and condition are the last two cells.
		duration, condition string
	}{
		"pending":                          {duration: "<none>", condition: "Pending"},
		"approved":                         {conditions: []string{"Approved"}, duration: "<none>", condition: "Approved"},
		"denied":                           {conditions: []string{"Denied"}, duration: "<none>", condition: "Denied"},
		"failed":                           {conditions: []string{"Failed"}, duration: "<none>", condition: "Pending,Failed"},
		"issued":                           {issued: true, duration: "<none>", condition: "Pending,Issued"},
		"approved, issued":                 {conditions: []string{"Approved"}, issued: true, duration: "<none>", condition: "Approved,Issued"},
		"approved, failed":                 {conditions: []string{"Approved", "Failed"}, duration: "<none>", condition: "Approved,Failed"},
		"failed, approved, issued":         {conditions: []string{"Failed", "Approved"}, issued: true, duration: "<none>", condition: "Approved,Failed,Issued"},
		"denied, issued":                   {conditions: []string{"Denied"}, issued: true, duration: "<none>", condition: "Denied,Issued"},
		"denied, failed, issued":           {conditions: []string{"Denied", "Failed"}, issued: true, duration: "<none>", condition: "Denied,Failed,Issued"},
		"only a condition of another type": {conditions: []string{"Weird"}, duration: "<none>", condition: "Pending"},
		"ten minutes":                      {seconds: 600, duration: "10m", condition: "Pending"},
		"ten minutes and a second":         {seconds: 601, duration: "10m", condition: "Pending"},
		"an hour":                          {seconds: 3600, duration: "60m", condition: "Pending"},
		"three hours":                      {seconds: 3 * 3600, duration: "3h", condition: "Pending"},
		"three and a half hours":           {seconds: 3*3600 + 1800, duration: "3h30m", condition: "Pending"},
		"a day":                            {seconds: 24 * 3600, duration: "24h", condition: "Pending"},
		"three days and five hours":        {seconds: 77 * 3600, duration: "3d5h", condition: "Pending"},
		"thirty days":                      {seconds: 30 * 24 * 3600, duration: "30d", condition: "Pending"},
		"a year":                           {seconds: 365 * 24 * 3600, duration: "365d", condition: "Pending"},
		"three years":                      {seconds: 3 * 365 * 24 * 3600, duration: "3y", condition: "Pending"},
		"the most":                         {seconds: 2147483647, duration: "68y", condition: "Pending"},
	}
	for about, test := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			options := []gen.CSROption{gen.WithSigner("example.com/" + ts.UniqueName("s"))}
			if test.seconds != 0 {
				options = append(options, gen.WithExpirationSeconds(test.seconds))
			}
			name := ts.UniqueName("csr")
			body := ts.CSR(t, name, options...)
			ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: body, Header: asAlice()}, http.StatusCreated)
			list := []map[string]any{}
			for _, form := range test.conditions {
				list = append(list, ts.Condition(form))
			}
			ts.SetConditions(t, name, list...)
			if test.issued {
				ts.Issue(t, name)
			}
			signer := body["spec"].(map[string]any)["signerName"].(string)
			want := []any{name, signer, "alice", test.duration, test.condition}
			for _, path := range []string{ts.CSRPath(name), ts.CSRPath(name, "status"), ts.CSRsPath + "?fieldSelector=" + url.QueryEscape("spec.signerName="+signer)} {
				a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.AcceptTable}, http.StatusOK)
				if diff := cmp.Diff(want, csrCells(t, a)); diff != "" {
					t.Errorf("cells (-want +got):\n%s", diff)
				}
			}
		})
	}
}

func TestCSRTableFormats(t *testing.T) {
	t.Parallel()
	name, object := ts.CreateCSR(t)
	partial := map[string]any{"kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/v1", "metadata": object.Field("metadata")}
	for query, want := range map[string]any{
		"":                        partial,
		"?includeObject=Metadata": partial,
		"?includeObject=Object":   object.Object,
		"?includeObject=None":     nil,
	} {
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.CSRPath(name) + query, Accept: ts.AcceptTable}, http.StatusOK)
		if diff := cmp.Diff(want, a.Field("rows.0.object")); diff != "" {
			t.Errorf("object of the row for %q (-want +got):\n%s", query, diff)
		}
		checkField(t, a, "metadata.resourceVersion", object.Text("metadata.resourceVersion"))
	}
	t.Run("a write also returns a table", func(t *testing.T) {
		t.Parallel()
		name, _ := ts.CreateCSR(t)
		a := ts.MustSend(t, ts.Request{
			Method: http.MethodPatch, Path: ts.CSRPath(name, "status"), ContentType: ts.MergePatch, Accept: ts.AcceptTable, Body: ts.WithConditions(ts.Condition("Failed")),
		}, http.StatusOK)
		checkField(t, a, "kind", "Table")
		checkField(t, a, "rows.0.cells.5", "Pending,Failed")
	})
	t.Run("/approval does not support the Table format", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		want := ts.StatusSummary{
			Code: http.StatusNotAcceptable, Reason: "NotAcceptable",
			Message: "only the following media types are accepted: application/json, application/yaml, application/vnd.kubernetes.protobuf",
		}
		path := ts.CSRPath(name, "approval")
		ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.AcceptTable}), "", want)
		ts.WantStatus(t, ts.Send(t, ts.Request{
			Method: http.MethodPatch, Path: path, ContentType: ts.MergePatch, Accept: ts.AcceptTable, Body: ts.WithConditions(ts.Condition("Approved")),
		}), "", want)
		ts.WantCSRUnchanged(t, name, before)
		// Like kubectl, accept a table first and the plain object as a fallback.
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.AcceptTable + ",application/json"}, http.StatusOK)
		checkField(t, a, "kind", "CertificateSigningRequest")
	})
	t.Run("metadata only", func(t *testing.T) {
		t.Parallel()
		for _, path := range []string{ts.CSRPath(name), ts.CSRPath(name, "status"), ts.CSRPath(name, "approval")} {
			a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io"}, http.StatusOK)
			if diff := cmp.Diff(partial, a.Object); diff != "" {
				t.Errorf("metadata (-want +got):\n%s", diff)
			}
		}
		path := ts.CSRsPath + "?fieldSelector=metadata.name%3D" + name
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io"}, http.StatusOK)
		checkField(t, a, "kind", "PartialObjectMetadataList")
		checkField(t, a, "items.0.metadata", object.Field("metadata"))
		checkField(t, a, "items.0.spec", nil)
	})
}
