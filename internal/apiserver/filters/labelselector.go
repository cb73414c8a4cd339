// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"context"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

const (
	labelSelectorParameter = "labelSelector"
	// A query string of at most shortQuery bytes is too short to contain a selector that is expensive to parse.
	shortQuery = 200
	// truncatedSelector is the length, in bytes, to which an expensive selector is truncated for later filters and the audit log.
	truncatedSelector = 512
)

type selectorErrorKey struct{}

// WithLabelSelectorTruncation truncates invalid label selectors that would be expensive to parse. It must wrap the upstream
// handler chain, which parses selectors before authentication.
//
// Truncation can turn an invalid selector into a valid one that matches unintended objects. The handler chain must therefore end
// with WithLabelSelectorRejection.
func WithLabelSelectorTruncation(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(r.URL.RawQuery) > shortQuery {
			r = truncateSelector(r)
		}
		next.ServeHTTP(w, r)
	})
}

func truncateSelector(r *http.Request) *http.Request {
	query := r.URL.Query()
	for _, selector := range query[labelSelectorParameter] {
		if err := builtin.CheckLabelSelector(selector); err != nil {
			query.Set(labelSelectorParameter, selector[:min(len(selector), truncatedSelector)])
			r = r.Clone(context.WithValue(r.Context(), selectorErrorKey{}, apierrors.NewBadRequest(err.Error())))
			r.URL.RawQuery = query.Encode()
			break
		}
	}
	return r
}

// WithLabelSelectorRejection responds with 400 to the requests that WithLabelSelectorTruncation has flagged. It runs
// after authentication, audit and authorization, like the selector validation of kube-apiserver.
func WithLabelSelectorRejection(next http.Handler, serializer runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err, ok := r.Context().Value(selectorErrorKey{}).(error); ok {
			responsewriters.ErrorNegotiated(err, serializer, schema.GroupVersion{Version: "v1"}, w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}
