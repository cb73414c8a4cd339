// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"

	"github.com/pinnace-io/pinnace/pkg/apis/labelselector"
)

// shortQuery is the length up to which a query cannot contain an expensive selector.
const shortQuery = 200

func rejectSelector(w http.ResponseWriter, r *http.Request, serializer runtime.NegotiatedSerializer) bool {
	for _, selector := range r.URL.Query()["labelSelector"] {
		if err := labelselector.Check(selector); err != nil {
			responsewriters.ErrorNegotiated(apierrors.NewBadRequest(err.Error()), serializer, schema.GroupVersion{Version: "v1"}, w, r)
			return true
		}
	}
	return false
}

// WithLabelSelectorLimit responds with 400 to invalid label selectors that would be expensive to parse.
func WithLabelSelectorLimit(next http.Handler, serializer runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(r.URL.RawQuery) <= shortQuery || !rejectSelector(w, r, serializer) {
			next.ServeHTTP(w, r)
		}
	})
}
