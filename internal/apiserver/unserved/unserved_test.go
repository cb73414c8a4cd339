// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package unserved

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/endpoints/request"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

func TestResponses(t *testing.T) {
	const crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	const generic = "404 page not found"
	apps := scheme.Served{As: appsv1.SchemeGroupVersion, Resources: []resource.Resource{{Plural: "daemonsets"}}}
	responder := New(Config{Serializer: clientscheme.Codecs, Served: []scheme.Served{apps}, EmptyLists: true})
	handler := filters.WithRequestInfo(responder.WrapNotFound(http.NotFoundHandler()),
		&request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")})
	for line, want := range map[string]struct {
		code int
		text string
	}{
		"GET /api/v1/pods":                                  {200, `"PodList"`},
		"GET /api/v1/namespaces/a/pods":                     {200, `"items": []`},
		"GET " + crds:                                       {200, `"CustomResourceDefinitionList"`},
		"POST " + crds:                                      {404, "--enable-custom-resources"},
		"GET /api/v1/pods?watch=true":                       {404, "pods (kind Pod)"},
		"DELETE /api/v1/namespaces/a/pods":                  {404, "pods (kind Pod)"},
		"GET /api/v1/namespaces/a/pods/b/log":               {404, "pods (kind Pod)"},
		"GET /api/v1/endpoints":                             {404, "endpoints (kind Endpoints)"},
		"GET /apis/batch/v1/jobs":                           {404, "pinnace test-cluster"},
		"GET /apis/apps/v1/namespaces/a/daemonsets/b/scale": {404, generic},
		"GET /apis/extensions/v1beta1/daemonsets":           {404, generic},
		"GET /apis/example.com/v1/pods":                     {404, generic},
		"GET /pods":                                         {404, generic},
	} {
		method, path, _ := strings.Cut(line, " ")
		got := httptest.NewRecorder()
		handler.ServeHTTP(got, httptest.NewRequest(method, path, nil))
		if got.Code != want.code || !strings.Contains(got.Body.String(), want.text) {
			t.Errorf("%s: got %d %s, want %d with %s", line, got.Code, got.Body, want.code, want.text)
		}
	}
}
