// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package apply lets a server-side apply skip two steps of k8s.io/apiserver, where they cannot change its result:
//
//   - Parsing the body as YAML a second time, to find duplicate keys. Clients send JSON, which is much cheaper to check.
//   - Pruning the fields that the manager no longer applies. Most configurations drop none.
//
// Endpoint.Wrap and the storage decorator change what the handler sees. The admission plugin undoes both before any other plugin
// runs. All three are needed. See ADR 0018.
package apply

import (
	"bytes"
	"context"
	"net/http"
	"reflect"
	"slices"

	"github.com/emicklei/go-restful/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	apirequest "k8s.io/apiserver/pkg/endpoints/request"
	"sigs.k8s.io/json"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/pinnace-io/pinnace/internal/apiserver/filters"
)

const (
	// maxBodyBytes bounds the memory and time that a request takes before the limits on patches apply.
	maxBodyBytes = 64 << 10
	// yamlLineBreaks are ordinary characters in a JSON string, but YAML folds them into spaces.
	yamlLineBreaks = "\u0085\u2028\u2029"
)

// Endpoint describes a resource or subresource whose storage passes the stored object straight to the field manager.
type Endpoint struct {
	Version     schema.GroupVersion
	Subresource string
	// Type is that of the stored objects.
	Type      reflect.Type
	Converter managedfields.TypeConverter
	// Reset holds the fields that nobody can own through this endpoint. It may be nil.
	Reset *fieldpath.Set
}

// request is the state of one apply.
type request struct {
	Endpoint
	// info identifies the request, because the server's own requests can inherit its context.
	info          *apirequest.RequestInfo
	configuration *unstructured.Unstructured
	// These are the client's parameters.
	manager, fieldValidation string
	dryRun                   bool
	// restore puts back the stored object's managedFields. It is nil if they are complete.
	restore func()
}

type requestKey struct{}

// requestFrom returns nil unless ctx belongs to an apply that Endpoint.Wrap has accepted.
func requestFrom(ctx context.Context) *request {
	r, _ := ctx.Value(requestKey{}).(*request)
	if info, _ := apirequest.RequestInfoFrom(ctx); r == nil || r.info != info {
		return nil
	}
	return r
}

// Wrap returns the function for the endpoint's PATCH route.
func (e Endpoint) Wrap(patch restful.RouteFunction) restful.RouteFunction {
	return func(r *restful.Request, w *restful.Response) {
		if r.Request.Header.Get("Content-Type") == string(types.ApplyYAMLPatchType) && r.Request.Body != nil {
			r.Request = e.prepare(r.Request)
		}
		patch(r, w)
	}
}

// prepare returns r itself unless the body is JSON without duplicate keys, so that the handler reports all errors.
func (e Endpoint) prepare(r *http.Request) *http.Request {
	query := r.URL.Query()
	validation := query.Get("fieldValidation")
	if !slices.Contains([]string{"", metav1.FieldValidationIgnore, metav1.FieldValidationWarn, metav1.FieldValidationStrict}, validation) {
		return r
	}
	body, configuration := filters.PeekBody(r, maxBodyBytes), &unstructured.Unstructured{}
	duplicates, err := json.UnmarshalStrict(body, &configuration.Object)
	if err != nil || len(duplicates) > 0 || bytes.ContainsAny(body, yamlLineBreaks) {
		return r
	}
	info, _ := apirequest.RequestInfoFrom(r.Context())
	state := &request{
		Endpoint: e, info: info, configuration: configuration, manager: query.Get("fieldManager"), fieldValidation: validation, dryRun: query.Has("dryRun"),
	}
	// An apply rejects unknown fields at every level of validation, so only the search for duplicates depends on it.
	query.Set("fieldValidation", metav1.FieldValidationIgnore)
	url := *r.URL
	url.RawQuery = query.Encode()
	r = r.WithContext(context.WithValue(r.Context(), requestKey{}, state))
	r.URL = &url
	return r
}
