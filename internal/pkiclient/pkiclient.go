// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package pkiclient connects the generated client for pki.pinnace.dev to a server that may have renamed the group.
package pkiclient

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

// Interface is the typed client.
type Interface = typed.PKIV1alpha1Interface

// New returns a client for the group that the server calls group. The client has no rate limit.
func New(config *rest.Config, group string) (Interface, error) {
	native := schema.GroupVersion(pkiv1alpha1.GroupVersion)
	served := schema.GroupVersion{Group: group, Version: native.Version}
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(served,
		&pkiv1alpha1.IssuedCertificate{}, &pkiv1alpha1.IssuedCertificateList{},
		&pkiv1alpha1.CertificateRevocation{}, &pkiv1alpha1.CertificateRevocationList{},
		&pkiv1alpha1.CertificateAuthority{}, &pkiv1alpha1.CertificateAuthorityList{},
	)
	metav1.AddToGroupVersion(scheme, served)

	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	base, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	client, err := rest.NewRESTClient(base, rest.DefaultVersionedAPIPath("/apis", served), rest.ClientContentConfig{
		ContentType: runtime.ContentTypeJSON,
		// The typed client encodes query parameters with its own scheme, which knows only the native name.
		GroupVersion: native,
		Negotiator:   runtime.NewClientNegotiator(serializer.NewCodecFactory(scheme).WithoutConversion(), served),
	}, nil, httpClient)
	if err != nil {
		return nil, err
	}
	return typed.New(client), nil
}
