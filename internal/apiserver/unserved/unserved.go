// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package unserved explains the 404 that a test gets for a resource that only kube-apiserver serves.
package unserved

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	apiextensionsclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset/typed/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	genericapiserver "k8s.io/apiserver/pkg/server"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// Explain makes the server name the resource in its 404 for a built-in resource of Kubernetes that is not among the served ones.
// The generic 404 names nothing, and reads as if only the object were missing.
func Explain(config *genericapiserver.Config, served []scheme.Served) {
	missing, build := missingResources(served), config.BuildHandlerChainFunc
	config.BuildHandlerChainFunc = func(next http.Handler, config *genericapiserver.Config) http.Handler {
		return build(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			info, ok := request.RequestInfoFrom(r.Context())
			if !ok || !info.IsResourceRequest {
				next.ServeHTTP(w, r)
				return
			}
			name := schema.GroupResource{Group: info.APIGroup, Resource: info.Resource}
			if missing[name] == "" && info.Subresource != "" {
				name.Resource += "/" + info.Subresource
			}
			if missing[name] == "" || hasDefinition(r.Context(), config.LoopbackClientConfig, name) {
				next.ServeHTTP(w, r)
				return
			}
			err := &apierrors.StatusError{ErrStatus: metav1.Status{
				Status: metav1.StatusFailure, Code: http.StatusNotFound, Reason: metav1.StatusReasonNotFound,
				Message: fmt.Sprintf("Pinnace does not serve %s (kind %s) here; package envtest/allkinds adds it to a test server", name, missing[name]),
			}}
			responsewriters.ErrorNegotiated(err, config.Serializer, schema.GroupVersion{Version: "v1"}, w, r)
		}), config)
	}
}

// hasDefinition reports whether a test has installed a CRD in place of a built-in resource, such as ingresses.networking.k8s.io.
func hasDefinition(ctx context.Context, loopback *rest.Config, name schema.GroupResource) bool {
	client, err := apiextensionsclient.NewForConfig(loopback)
	if err == nil {
		_, err = client.CustomResourceDefinitions().Get(ctx, name.String(), metav1.GetOptions{})
	}
	return err == nil
}

// missingResources returns the kinds of the built-in resources that are not served.
func missingResources(served []scheme.Served) map[schema.GroupResource]string {
	missing := map[schema.GroupResource]string{
		{Resource: "serviceaccounts/token"}:                        "TokenRequest",
		{Group: "apiregistration.k8s.io", Resource: "apiservices"}: "APIService",
	}
	for list, goType := range clientscheme.Scheme.AllKnownTypes() {
		// Tests add their own types to this scheme, and controller-runtime adds CRDs.
		if kind, isList := strings.CutSuffix(list.Kind, "List"); isList && kind != "" && strings.HasPrefix(goType.PkgPath(), "k8s.io/api/") {
			plural, _ := meta.UnsafeGuessKindToResource(list.GroupVersion().WithKind(kind))
			missing[plural.GroupResource()] = kind
		}
	}
	for _, group := range served {
		for name := range missing {
			if name.Group == group.As.Group && slices.ContainsFunc(group.Resources, func(r resource.Resource) bool { return r.Plural == name.Resource }) {
				delete(missing, name)
			}
		}
	}
	return missing
}
