// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllermanager

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"
)

// RenamedRESTClient returns a REST client with which client-go's typed client for native reaches the same kinds in
// the group served. codecs must know them under that name. The client has no rate limit.
func RenamedRESTClient(config *rest.Config, codecs serializer.CodecFactory, native, served schema.GroupVersion) (rest.Interface, error) {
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
		// Typed clients encode query parameters with client-go's scheme, which knows only the native name.
		GroupVersion: native,
		Negotiator:   runtime.NewClientNegotiator(codecs.WithoutConversion(), served),
	}, nil, httpClient)
}
