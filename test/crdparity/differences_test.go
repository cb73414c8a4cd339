// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdparity

import (
	"net/http"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// testDifferences checks the differences that docs/extending/existing-types.md lists.
func (s *servers) testDifferences(t *testing.T, route, widget object) {
	route, widget = routes.named(route, "v1", "different"), widgets.named(widget, "v1", "different")
	routePath, widgetPath := routes.path("v1", "different"), widgets.path("v1", "different")
	s.expect(t, http.StatusCreated, request{method: http.MethodPatch, path: routePath, query: "fieldManager=a", contentType: applyPatch, body: route})
	s.expect(t, http.StatusCreated, request{method: http.MethodPatch, path: widgetPath, query: "fieldManager=a", contentType: applyPatch, body: widget})
	s.expect(t, http.StatusOK, request{
		method: http.MethodPatch, path: routes.path("v1beta1", "different", "status"), contentType: mergePatch, body: object{"status": parse(t, []byte(routes.status))},
	})
	require.NoError(t, unstructured.SetNestedSlice(route, []any{}, "status", "parents"))
	patch := func(path, contentType string, body any) request {
		return request{method: http.MethodPatch, path: path, query: "dryRun=All&fieldManager=a", contentType: contentType, body: body}
	}
	for name, c := range map[string]struct {
		oracle, pinnace int
		request
	}{
		"the text of 406": {http.StatusNotAcceptable, http.StatusNotAcceptable, request{path: widgetPath, accept: "application/vnd.kubernetes.protobuf"}},
		"the text of 415": {http.StatusUnsupportedMediaType, http.StatusUnsupportedMediaType, patch(widgetPath, "application/strategic-merge-patch+json", "{}")},
		"the details of a wrong kind": {http.StatusUnprocessableEntity, http.StatusUnprocessableEntity, request{
			method: http.MethodPost, path: widgets.path("v1"),
			body: `{"apiVersion":"toys.example.com/v1","kind":"Gadget","metadata":{"name":"a"},"spec":{"color":"red"}}`,
		}},
		"the details of a wrong version": {http.StatusBadRequest, http.StatusBadRequest, request{
			method: http.MethodPost, path: widgets.path("v1"),
			body: `{"apiVersion":"toys.example.com/v2","kind":"Widget","metadata":{"name":"a"},"spec":{"color":"red"}}`,
		}},
		"a value that the Go type cannot hold": {
			http.StatusOK, http.StatusUnprocessableEntity, patch(widgetPath, mergePatch, `{"spec":{"surge":4294967296}}`),
		},
		"replicas with a decimal point": {http.StatusUnprocessableEntity, http.StatusCreated, request{
			method: http.MethodPost, path: widgets.path("v1"), query: "dryRun=All",
			body: `{"apiVersion":"toys.example.com/v1","kind":"Widget","metadata":{"name":"a"},"spec":{"color":"red","replicas":2.0}}`,
		}},
		"an ignored status with a manager in another version": {http.StatusConflict, http.StatusOK, patch(routePath, applyPatch, route)},
		"a forced apply of a Scale": {http.StatusInternalServerError, http.StatusOK, request{
			method: http.MethodPatch, path: widgetPath + "/scale", query: "dryRun=All&fieldManager=b&force=true", contentType: applyPatch,
			body: `{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"different"},"spec":{"replicas":4}}`,
		}},
	} {
		if want, got := s.both(t, c.request); want.Code != c.oracle || got.Code != c.pinnace {
			t.Errorf("%s: want %d and %d, got %+v from kube-apiserver and %+v from Pinnace", name, c.oracle, c.pinnace, want, got)
		}
	}
}
