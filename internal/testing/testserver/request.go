// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Media types of request bodies.
const (
	ContentJSON    = "application/json"
	ContentYAML    = "application/yaml"
	MergePatch     = "application/merge-patch+json"
	StrategicPatch = "application/strategic-merge-patch+json"
	JSONPatch      = "application/json-patch+json"
	ApplyPatch     = "application/apply-patch+yaml"
)

// Request is an HTTP request to an API server. Only Method and Path are required.
type Request struct {
	Method, Path string

	ContentType, Accept string

	Body any

	Header http.Header

	Config *rest.Config
}

// Get returns a GET request.
func Get(path string) Request { return Request{Method: http.MethodGet, Path: path} }

// Patch returns a PATCH request.
func Patch(contentType, path string, body any) Request {
	return Request{Method: http.MethodPatch, Path: path, ContentType: contentType, Body: body}
}

// Apply returns a server-side apply request. managerAndMore is the field manager's name. It may be followed by more query
// parameters, as in "kubectl&force=true".
func Apply(path, managerAndMore string, body any) Request {
	return Patch(ApplyPatch, path+"?fieldManager="+managerAndMore, body)
}

// Send sends a request and returns the response, whatever its status code.
func Send(t *testing.T, req Request) Response {
	t.Helper()
	response := Open(t, req)
	defer func() { _ = response.Body.Close() }()
	raw, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatalf("%s %s: could not read the response: %v", req.Method, req.Path, err)
	}
	out := Response{Code: response.StatusCode, Header: response.Header, Raw: raw}
	// Object stays nil if the body is not a JSON object.
	_ = json.Unmarshal(raw, &out.Object)
	return out
}

// MustSend is like Send, but stops the test unless the response has one of the given status codes. By default, any 2xx is
// accepted.
func MustSend(t *testing.T, req Request, codes ...int) Response {
	t.Helper()
	resp := Send(t, req)
	ok := len(codes) == 0 && resp.Code/100 == 2
	for _, code := range codes {
		ok = ok || resp.Code == code
	}
	if !ok {
		t.Fatalf("%s %s: got %d, want %v: %s", req.Method, req.Path, resp.Code, codes, resp.Raw)
	}
	return resp
}

// Open sends a request and returns the response with its body unread. The caller closes the body.
func Open(t *testing.T, req Request) *http.Response {
	t.Helper()
	config := req.Config
	if config == nil {
		config = shared.config
	}
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), req.Method, config.Host+req.Path, req.reader(t))
	require.NoError(t, err)
	request.Header.Set("Accept", OrDefault(req.Accept, "application/json"))
	// Set Accept-Encoding, because net/http would otherwise request gzip and transparently decompress the response.
	request.Header.Set("Accept-Encoding", "identity")
	if req.Body != nil {
		request.Header.Set("Content-Type", OrDefault(req.ContentType, ContentJSON))
	}
	maps.Copy(request.Header, req.Header)
	response, err := client.Do(request)
	if err != nil {
		t.Fatalf("%s %s: %v", req.Method, req.Path, err)
	}
	return response
}

// TimedResponse is a response and its latency.
type TimedResponse struct {
	Response
	Took time.Duration
}

// SendConcurrently sends all requests at once to the shared server and returns the responses in the same order.
func SendConcurrently(t *testing.T, requests ...Request) []TimedResponse {
	t.Helper()
	responses, failures := make([]TimedResponse, len(requests)), make([]error, len(requests))
	var group sync.WaitGroup
	for i, req := range requests {
		request, client := req.build(t)
		group.Go(func() {
			start := time.Now()
			response, err := client.Do(request)
			if err != nil {
				failures[i] = err
				return
			}
			defer func() { _ = response.Body.Close() }()
			raw, err := io.ReadAll(response.Body)
			failures[i] = err
			responses[i] = TimedResponse{Response{Code: response.StatusCode, Header: response.Header, Raw: raw}, time.Since(start)}
		})
	}
	group.Wait()
	for i, err := range failures {
		if err != nil {
			t.Fatalf("%s %s: %v", requests[i].Method, requests[i].Path, err)
		}
		// Object stays nil if the body is not a JSON object.
		_ = json.Unmarshal(responses[i].Raw, &responses[i].Object)
	}
	return responses
}

// build returns the HTTP request and an administrator's client for the shared server.
func (req Request) build(t *testing.T) (*http.Request, *http.Client) {
	t.Helper()
	client, err := rest.HTTPClientFor(shared.config)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), req.Method, shared.config.Host+req.Path, req.reader(t))
	require.NoError(t, err)
	request.Header.Set("Accept", OrDefault(req.Accept, ContentJSON))
	if req.Body != nil {
		request.Header.Set("Content-Type", OrDefault(req.ContentType, ContentJSON))
	}
	return request, client
}

func (req Request) reader(t *testing.T) io.Reader {
	t.Helper()
	switch body := req.Body.(type) {
	case nil:
		return nil
	case string:
		return strings.NewReader(body)
	case []byte:
		return bytes.NewReader(body)
	default:
		data, err := json.Marshal(body)
		require.NoError(t, err)
		return bytes.NewReader(data)
	}
}

// WithQuery appends the non-empty query strings to path.
func WithQuery(path string, queries ...string) string {
	for _, query := range queries {
		switch {
		case query == "":
		case strings.Contains(path, "?"):
			path += "&" + query
		default:
			path += "?" + query
		}
	}
	return path
}

// WithToken returns a copy of config that authenticates with a bearer token only.
func WithToken(config *rest.Config, token string) *rest.Config {
	out := rest.AnonymousClientConfig(config)
	out.BearerToken = token
	return out
}

// DeleteOptions returns a DeleteOptions body with the given JSON members.
func DeleteOptions(text string) string {
	return `{"kind":"DeleteOptions","apiVersion":"v1",` + text + `}`
}

// OrDefault returns value, or fallback if value is empty.
func OrDefault(value, fallback string) string {
	if value == "" {
		return fallback
	}
	return value
}
