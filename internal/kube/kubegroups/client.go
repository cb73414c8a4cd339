// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubegroups

import (
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
)

// NewRenamedClient returns a REST client for a renamed API group. A typed client that was generated for nativeVersion can use it to access the
// same kinds in servedVersion. The kinds must be registered in codecs under servedVersion. The client has no rate limit.
func NewRenamedClient(config *rest.Config, codecs serializer.CodecFactory, nativeVersion, servedVersion schema.GroupVersion) (rest.Interface, error) {
	if handler := config.WarningHandler; handler != nil {
		config = rest.CopyConfig(config)
		config.Wrap(func(next http.RoundTripper) http.RoundTripper { return warningTransport{next, handler} })
	}
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	base, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	return rest.NewRESTClient(base, rest.DefaultVersionedAPIPath("/apis", servedVersion), rest.ClientContentConfig{
		ContentType: config.ContentType,
		// Typed clients encode query parameters with their own scheme, which knows only the original group name.
		GroupVersion: nativeVersion,
		Negotiator:   runtime.NewClientNegotiator(codecs.WithoutConversion(), servedVersion),
	}, nil, httpClient)
}

// warningTransport passes the server's warnings to handler. rest.NewRESTClient accepts no warning handler and would log them.
type warningTransport struct {
	next    http.RoundTripper
	handler rest.WarningHandler
}

func (t warningTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	warnings, _ := utilnet.ParseWarningHeaders(response.Header["Warning"]) // like client-go, skip malformed ones
	for _, warning := range warnings {
		t.handler.HandleWarningHeader(warning.Code, warning.Agent, warning.Text)
	}
	response.Header.Del("Warning")
	return response, nil
}

func (t warningTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

// NewRenamedClientForKinds is like New, but builds JSON codecs for the given kinds.
func NewRenamedClientForKinds(config *rest.Config, nativeVersion schema.GroupVersion, group string, kinds ...runtime.Object) (rest.Interface, error) {
	servedVersion, scheme := schema.GroupVersion{Group: group, Version: nativeVersion.Version}, runtime.NewScheme()
	scheme.AddKnownTypes(servedVersion, kinds...)
	metav1.AddToGroupVersion(scheme, servedVersion)
	config = rest.CopyConfig(config)
	config.ContentType = runtime.ContentTypeJSON
	return NewRenamedClient(config, serializer.NewCodecFactory(scheme), nativeVersion, servedVersion)
}
