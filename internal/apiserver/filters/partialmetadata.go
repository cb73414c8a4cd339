// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/pkg/registry/metadataview"
)

// WithPartialMetadata marks requests that negotiate a PartialObjectMetadata response. The registries need this mark, because
// k8s.io/apiserver converts the response to PartialObjectMetadata only after the registry has returned it.
func WithPartialMetadata(next http.Handler, codecs runtime.NegotiatedSerializer) http.Handler {
	// This scope allows the response conversions that every endpoint supports.
	endpoint := &handlers.RequestScope{MetaGroupVersion: metav1.SchemeGroupVersion, TableConvertor: rest.NewDefaultTableConvertor(schema.GroupResource{})}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if metadataview.MayBeRequested(r.Header.Get("Accept")) && metadataOnly(r, codecs, endpoint) {
			r = r.WithContext(metadataview.With(r.Context()))
		}
		next.ServeHTTP(w, r)
	})
}

func metadataOnly(r *http.Request, codecs runtime.NegotiatedSerializer, endpoint negotiation.EndpointRestrictions) bool {
	media, _, err := negotiation.NegotiateOutputMediaType(r, codecs, endpoint)
	if err != nil || media.Convert == nil {
		// The client will get either a 406 error or the full object.
		return false
	}
	return media.Convert.Kind == "PartialObjectMetadata" || media.Convert.Kind == "PartialObjectMetadataList"
}
