// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type testRequest struct {
	method, path, accept, body string
	code                       int
}

func send(t *testing.T, s *Server, r testRequest) string {
	t.Helper()
	client, err := rest.HTTPClientFor(s.Generic.LoopbackClientConfig)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), r.method, s.Generic.LoopbackClientConfig.Host+r.path, strings.NewReader(r.body))
	require.NoError(t, err)
	request.Header.Set("Accept", r.accept)
	request.Header.Set("Content-Type", runtime.ContentTypeJSON)
	response, err := client.Do(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	if response.StatusCode != r.code {
		t.Fatalf("%s %s returned %d, want %d: %s", r.method, r.path, response.StatusCode, r.code, body)
	}
	return string(body)
}

// A kind without protobuf support can be stored, is served in other formats, and is deleted with its namespace.
func TestAKindWithoutProtobuf(t *testing.T) {
	t.Parallel()
	require.Long(t)
	const (
		ships     = "/apis/fleet.test/v1/namespaces/harbour/ships"
		protobuf  = runtime.ContentTypeProtobuf
		either    = protobuf + ", */*" // the Accept header of a typed client that is configured for protobuf
		as        = ";as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
		metadata  = protobuf + as + "," + runtime.ContentTypeJSON + as
		namespace = "/api/v1/namespaces/harbour"
	)
	c, err := NewConfig(t.Context(), optionsWithGroups(t, fleet()))
	require.NoError(t, err)
	s, err := New(t.Context(), c.Complete())
	require.NoError(t, err)
	run(t, s)
	ready(t, s)
	send(t, s, testRequest{"POST", "/api/v1/namespaces", "", `{"metadata":{"name":"harbour"}}`, http.StatusCreated})
	send(t, s, testRequest{"POST", ships, "", `{"metadata":{"name":"first"},"port":"Kiel"}`, http.StatusCreated})
	for name, test := range map[string]struct {
		testRequest
		want string
	}{
		"a typed client creates one":     {testRequest{"POST", ships, either, `{"metadata":{"name":"second"}}`, http.StatusCreated}, `"kind":"Ship"`},
		"a typed client lists":           {testRequest{"GET", ships, either, "", http.StatusOK}, `"kind":"ShipList"`},
		"a typed client watches":         {testRequest{"GET", ships + "?watch=1&timeoutSeconds=4", either, "", http.StatusOK}, `"type":"ADDED"`},
		"metadata is read":               {testRequest{"GET", ships + "/first", metadata, "", http.StatusOK}, "PartialObjectMetadata"},
		"metadata is watched":            {testRequest{"GET", ships + "?watch=1&timeoutSeconds=4", metadata, "", http.StatusOK}, "PartialObjectMetadata"},
		"a client accepts only protobuf": {testRequest{"GET", ships + "/first", protobuf, "", http.StatusNotAcceptable}, "application/json, application/yaml"},
		"managedFields track its fields": {testRequest{"GET", ships + "/first", "", "", http.StatusOK}, `"f:port"`},
		"OpenAPI lists other formats":    {testRequest{"GET", "/openapi/v3/apis/fleet.test/v1", "", "", http.StatusOK}, "application/yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			body := send(t, s, test.testRequest)
			if !strings.Contains(body, test.want) {
				t.Errorf("the response has no %s: %s", test.want, body)
			}
			if strings.HasPrefix(test.path, "/openapi") && strings.Contains(body, runtime.ContentTypeProtobuf) {
				t.Error("the OpenAPI document offers protobuf for a kind that does not support it")
			}
		})
	}

	send(t, s, testRequest{"DELETE", namespace, "", "", http.StatusOK})
	require.Until(t, "the namespace to be deleted", func() bool {
		code, _ := get(t, s, namespace)
		return code == http.StatusNotFound
	})
}
