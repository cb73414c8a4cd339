// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package unserved responds to requests for the resources of kube-apiserver that a standalone server lacks. It sees only
// authorized requests that match no route, so it never hides a resource.
package unserved

import (
	"fmt"
	"net/http"
	"sync"

	"github.com/emicklei/go-restful/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// Config describes a server.
type Config struct {
	Serializer runtime.NegotiatedSerializer
	Served     []scheme.Served
	// CustomResources is true if the server also serves CRDs.
	CustomResources bool
	// EmptyLists makes lists of Pods and CRDs succeed. kubectl lists Pods to describe a DaemonSet. It lists CRDs before it reports
	// an unknown kind, and skips the rest of the file if that fails.
	EmptyLists bool
}

// Responder names the kind in a 404, and what serves it. The generic 404 reads as if only the object were missing.
type Responder struct {
	config  Config
	missing func() map[schema.GroupVersionResource]kind
}

// New returns a Responder. A server needs both of its methods.
func New(c Config) *Responder { return &Responder{config: c, missing: sync.OnceValue(c.missingKinds)} }

// WrapNotFound handles the paths outside of the served group versions, and passes those of unknown resources to next.
func (u *Responder) WrapNotFound(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !u.respond(w, r) {
			next.ServeHTTP(w, r)
		}
	})
}

// HandleRoutingError is the restful.ServiceErrorHandleFunction for the paths within a served group version.
func (u *Responder) HandleRoutingError(failure restful.ServiceError, r *restful.Request, w *restful.Response) {
	if failure.Code == http.StatusNotFound && u.respond(w, r.Request) {
		return
	}
	err := apierrors.NewGenericServerResponse(failure.Code, "", schema.GroupResource{}, "", failure.Message, 0, false)
	responsewriters.ErrorNegotiated(err, u.config.Serializer, schema.GroupVersion{}, w, r.Request)
}

// respond reports whether it has written a response.
func (u *Responder) respond(w http.ResponseWriter, r *http.Request) bool {
	info, ok := request.RequestInfoFrom(r.Context())
	if !ok || !info.IsResourceRequest {
		return false
	}
	version := schema.GroupVersion{Group: info.APIGroup, Version: info.APIVersion}
	resource := version.WithResource(info.Resource)
	missing, found := u.missing()[resource]
	if !found {
		resource.Resource += "/" + info.Subresource
		missing, found = u.missing()[resource]
	}
	if !found {
		return false
	}
	if u.config.EmptyLists && missing.listedByKubectl && info.Verb == "list" {
		responsewriters.WriteRawJSON(http.StatusOK, metav1.List{
			APIVersion: version.String(), Kind: missing.name + "List",
			Items: []runtime.RawExtension{},
		}, w)
		return true
	}
	err := apierrors.NewGenericServerResponse(http.StatusNotFound, "", schema.GroupResource{}, "", "", 0, false)
	err.ErrStatus.Message = fmt.Sprintf("Pinnace does not serve %s (kind %s) here; %s", resource.GroupResource(), missing.name, missing.remedy)
	responsewriters.ErrorNegotiated(err, u.config.Serializer, schema.GroupVersion{Version: "v1"}, w, r)
	return true
}
