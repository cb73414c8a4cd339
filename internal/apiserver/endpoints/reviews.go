// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"net/http"

	"github.com/emicklei/go-restful/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// ownReview is the endpoint of a cluster-scoped review that need not match kube-apiserver. It skips field management, which is
// of no use for an object that is not stored, and gets the route of addPatchRoute.
type ownReview interface {
	New() runtime.Object
	OwnReview()
}

// addPatchRoute adds a PATCH operation that always fails. kubectl create looks for that operation in OpenAPI to decide how to
// validate. Without one it lists CustomResourceDefinitions, and gives up if they are forbidden or not served.
func (i installer) addPatchRoute(service *restful.WebService, r resource.Resource, gv schema.GroupVersion) {
	refuse := func(request *restful.Request, w *restful.Response) {
		err := apierrors.NewMethodNotSupported(gv.WithResource(r.Plural).GroupResource(), "patch")
		responsewriters.ErrorNegotiated(err, i.scheme.Codecs, gv, w.ResponseWriter, request.Request)
	}
	service.Route(service.PATCH(r.Plural).To(refuse).Operation("patch"+r.Kind).Doc("not supported; a "+r.Kind+" can only be created").
		Consumes("*/*").Produces(runtime.ContentTypeJSON).Returns(http.StatusMethodNotAllowed, "Method Not Allowed", metav1.Status{}).
		Metadata(genericapi.RouteMetaGVK, metav1.GroupVersionKind(gv.WithKind(r.Kind))))
}
