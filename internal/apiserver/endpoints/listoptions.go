// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"net/http"
	"reflect"
	"slices"

	"github.com/emicklei/go-restful/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// adaptListOptions documents and decodes the query options of a computed resource.
func (i installer) adaptListOptions(service *restful.WebService, plural string, kind schema.GroupVersionKind) error {
	hub, err := i.scheme.New(kind.GroupKind().WithVersion(runtime.APIVersionInternal))
	if err != nil {
		return err
	}
	parameters, err := i.queryParameters(kind)
	if err != nil {
		return err
	}
	codec := optionsCodec{scheme: i.scheme.Scheme, kinds: map[reflect.Type]string{reflect.TypeOf(hub): kind.Kind}}
	routes := slices.Concat(routesEndingIn(service, "/"+plural), routesEndingIn(service, "/"+plural+"/{name}"))
	for _, route := range routes {
		if route.Method != http.MethodGet {
			continue
		}
		next := route.Function
		route.ParameterDocs = slices.Concat(route.ParameterDocs, parameters)
		route.Function = func(r *restful.Request, w *restful.Response) {
			options, gv := hub.DeepCopyObject(), kind.GroupVersion()
			if err := codec.DecodeParameters(r.Request.URL.Query(), gv, options); err != nil {
				responsewriters.ErrorNegotiated(apierrors.NewBadRequest(err.Error()), i.scheme.Codecs, gv, w, r.Request)
				return
			}
			ctx := requestctx.With(r.Request.Context(), requestctx.ListOptions{Object: options})
			r.Request = r.Request.WithContext(ctx)
			next(r, w)
		}
	}
	return nil
}
