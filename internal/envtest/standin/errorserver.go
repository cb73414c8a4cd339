// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"cmp"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// serveError answers requests with the reason why the server cannot run, until ctx is done. If the process exited instead,
// the test would see only a timeout or a refused connection.
func (s *APIServer) serveError(ctx context.Context, reason error, listening func()) error {
	serving := s.options.SecureServing
	port := cmp.Or(s.flags.insecurePort, serving.BindPort) // envtest before v0.9 uses only plain HTTP
	listener, err := net.Listen("tcp", net.JoinHostPort(serving.BindAddress.String(), strconv.Itoa(port)))
	if err != nil {
		return err
	}
	defer listener.Close()
	listening()
	server := &http.Server{Handler: errorHandler(s.groups(), reason, s.started.Load())}
	failed := make(chan error, 1)
	go func() {
		if s.flags.insecurePort != 0 {
			failed <- server.Serve(listener)
		} else {
			failed <- server.ServeTLS(listener, serving.ServerCert.CertKey.CertFile, serving.ServerCert.CertKey.KeyFile)
		}
	}()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		s.started.Store(true)
		return server.Close()
	}
}

// errorHandler fails all requests, except those whose errors envtest and its clients replace with their own text: discovery, and
// unless envtest has started the server, the health check and reading the default namespace.
func errorHandler(groups []registry.Group, reason error, started bool) http.Handler {
	list := &metav1.APIGroupList{}
	responses := map[string]runtime.Object{"/api": &metav1.APIVersions{Versions: []string{"v1"}}, "/apis": list}
	if !started {
		core := metav1.TypeMeta{APIVersion: "v1", Kind: "Namespace"}
		responses["/healthz"] = &metav1.Status{}
		responses["/api/v1/namespaces/default"] = &corev1.Namespace{TypeMeta: core, Name: metav1.NamespaceDefault}
	}
	add := func(gv schema.GroupVersion, resources []resource.Resource) {
		served := &metav1.APIResourceList{GroupVersion: gv.String()}
		for _, r := range resources {
			served.APIResources = append(served.APIResources, metav1.APIResource{Name: r.Plural, Kind: r.Kind, Namespaced: r.Namespaced, Verbs: r.Verbs})
		}
		if gv.Group == "" {
			responses["/api/v1"] = served
			return
		}
		responses["/apis/"+gv.String()] = served
		version := metav1.GroupVersionForDiscovery{GroupVersion: gv.String(), Version: gv.Version}
		list.Groups = append(list.Groups, metav1.APIGroup{Name: gv.Group, Versions: []metav1.GroupVersionForDiscovery{version}, PreferredVersion: version})
	}
	resources := clientResources()
	for _, group := range groups {
		if gv := group.GroupVersion(); resources[gv] == nil {
			resources[gv] = group.Resources
		}
	}
	for gv, served := range resources {
		add(gv, served)
	}
	add(schema.GroupVersion{Group: "apiextensions.k8s.io", Version: "v1"}, []resource.Resource{{Plural: "customresourcedefinitions", Kind: "CustomResourceDefinition"}})

	failure := apierrors.NewBadRequest(reason.Error()).Status()
	failure.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		response, found := responses[r.URL.Path]
		if !found || r.Method != http.MethodGet {
			response = &failure
			w.WriteHeader(http.StatusBadRequest)
		}
		_ = json.NewEncoder(w).Encode(response) // fails only if the client is gone
	})
}

// clientResources lists the stable kinds of Kubernetes, so that a client gets as far as requesting one. Their scope is
// irrelevant, because every request fails.
func clientResources() map[schema.GroupVersion][]resource.Resource {
	resources := map[schema.GroupVersion][]resource.Resource{}
	for kind, goType := range scheme.Scheme.AllKnownTypes() {
		if _, isObject := goType.FieldByName("ObjectMeta"); isObject && kind.Version == "v1" {
			plural, _ := meta.UnsafeGuessKindToResource(kind)
			gv := kind.GroupVersion()
			resources[gv] = append(resources[gv], resource.Resource{Plural: plural.Resource, Kind: kind.Kind})
		}
	}
	return resources
}
