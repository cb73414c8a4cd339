// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package renamedclient lets a generated client reach its kinds in an API group that the server has renamed.
package renamedclient

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"
)

// New returns a REST client with which the typed client for native reaches the same kinds in the group served. codecs
// must know them under that name. The client has no rate limit.
func New(config *rest.Config, codecs serializer.CodecFactory, native, served schema.GroupVersion) (rest.Interface, error) {
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	base, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	return rest.NewRESTClient(base, rest.DefaultVersionedAPIPath("/apis", served), rest.ClientContentConfig{
		ContentType: config.ContentType,
		// Typed clients encode query parameters with their own scheme, which knows only the native name.
		GroupVersion: native,
		Negotiator:   runtime.NewClientNegotiator(codecs.WithoutConversion(), served),
	}, nil, httpClient)
}

// ForKinds is like New for a JSON client of the given kinds.
func ForKinds(config *rest.Config, native schema.GroupVersion, group string, kinds ...runtime.Object) (rest.Interface, error) {
	served, scheme := schema.GroupVersion{Group: group, Version: native.Version}, runtime.NewScheme()
	scheme.AddKnownTypes(served, kinds...)
	metav1.AddToGroupVersion(scheme, served)
	config = rest.CopyConfig(config)
	config.ContentType = runtime.ContentTypeJSON
	return New(config, serializer.NewCodecFactory(scheme), native, served)
}
