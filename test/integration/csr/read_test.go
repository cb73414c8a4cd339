// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestCSRRead(t *testing.T) {
	t.Parallel()
	name, _ := ts.CreateCSR(t)
	ts.Approve(t, name)
	issued := ts.Issue(t, name)
	for endpoint, subresource := range endpoints {
		t.Run(endpoint, func(t *testing.T) {
			t.Parallel()
			path := ts.CSRPath(name, subresource...)
			a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path}, http.StatusOK)
			if diff := cmp.Diff(issued.Object, a.Object); diff != "" {
				t.Errorf("object (-want +got):\n%s", diff)
			}
			pretty := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path + "?pretty=true"}, http.StatusOK)
			if diff := cmp.Diff(a.Object, pretty.Object); diff != "" || !strings.HasPrefix(string(pretty.Raw), "{\n  \"kind\": \"CertificateSigningRequest\",\n") {
				t.Errorf("pretty: %s\n%s", diff, pretty.Raw)
			}
			at := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path + "?resourceVersion=" + issued.Text("metadata.resourceVersion")}, http.StatusOK)
			if diff := cmp.Diff(a.Object, at.Object); diff != "" {
				t.Errorf("at its resource version (-want +got):\n%s", diff)
			}
			missing := ts.UniqueName("csr")
			ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.CSRPath(missing, subresource...)}), missing, ts.CSRNotFound())
			a = ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.CSRPath(missing, subresource...)})
			checkField(t, a, "details", map[string]any{"name": missing, "group": "certificates.k8s.io", "kind": "certificatesigningrequests"})
		})
	}
}

func TestCSRDiscovery(t *testing.T) {
	t.Parallel()
	t.Run("the group", func(t *testing.T) {
		t.Parallel()
		v1 := map[string]any{"groupVersion": "certificates.k8s.io/v1", "version": "v1"}
		group := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/apis/certificates.k8s.io"}, http.StatusOK)
		checkField(t, group, "kind", "APIGroup")
		checkField(t, group, "name", "certificates.k8s.io")
		checkField(t, group, "versions.0", v1)
		checkField(t, group, "preferredVersion", v1)
		listed := 0
		for _, item := range ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/apis"}, http.StatusOK).Field("groups").([]any) {
			if item := (ts.Response{Object: item.(map[string]any)}); item.Text("name") == "certificates.k8s.io" {
				listed++
				checkField(t, item, "preferredVersion", v1)
			}
		}
		if listed != 1 {
			t.Errorf("the group is listed %d times", listed)
		}
	})
	t.Run("the resources", func(t *testing.T) {
		t.Parallel()
		subresource := func(name string) map[string]any {
			return map[string]any{
				"name": "certificatesigningrequests/" + name, "singularName": "", "namespaced": false, "kind": "CertificateSigningRequest",
				"verbs": []any{"get", "patch", "update"},
			}
		}
		want := []any{
			map[string]any{
				"name": "certificatesigningrequests", "singularName": "certificatesigningrequest", "namespaced": false, "kind": "CertificateSigningRequest",
				"verbs":      []any{"create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"},
				"shortNames": []any{"csr"}, "storageVersionHash": "95fRKMXA+00=",
			},
			subresource("approval"), subresource("status"),
		}
		list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/apis/certificates.k8s.io/v1"}, http.StatusOK)
		checkField(t, list, "kind", "APIResourceList")
		checkField(t, list, "groupVersion", "certificates.k8s.io/v1")
		got := []any{}
		for _, item := range list.Field("resources").([]any) {
			if name, _ := item.(map[string]any)["name"].(string); strings.HasPrefix(name, "certificatesigningrequests") {
				got = append(got, item)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("resources (-want +got):\n%s", diff)
		}
	})
	t.Run("aggregated", func(t *testing.T) {
		t.Parallel()
		// The group and version are empty because they equal those of the enclosing list.
		kind := map[string]any{"group": "", "version": "", "kind": "CertificateSigningRequest"}
		subresource := func(name string) map[string]any {
			return map[string]any{"subresource": name, "responseKind": kind, "verbs": []any{"get", "patch", "update"}}
		}
		want := map[string]any{
			"resource": "certificatesigningrequests", "responseKind": kind, "scope": "Cluster", "singularResource": "certificatesigningrequest",
			"verbs":      []any{"create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"},
			"shortNames": []any{"csr"}, "subresources": []any{subresource("approval"), subresource("status")},
		}
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/apis", Accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"}, http.StatusOK)
		var got any
		for _, group := range a.Field("items").([]any) {
			group := ts.Response{Object: group.(map[string]any)}
			if group.Text("metadata.name") != "certificates.k8s.io" {
				continue
			}
			checkField(t, group, "versions.0.version", "v1")
			for _, item := range group.Field("versions.0.resources").([]any) {
				if item.(map[string]any)["resource"] == "certificatesigningrequests" {
					got = item
				}
			}
		}
		if diff := cmp.Diff(any(want), got); diff != "" {
			t.Errorf("resource (-want +got):\n%s", diff)
		}
	})
}
