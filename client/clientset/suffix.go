// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package clientset has the typed clients of the API that Pinnace serves in aggregated mode.
package clientset

import (
	"cmp"
	"errors"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/client/clientset/scheme"
	typedapps "github.com/pinnace-io/pinnace/client/clientset/typed/apps/v1"
	typedcertificates "github.com/pinnace-io/pinnace/client/clientset/typed/certificates/v1"
	typedpki "github.com/pinnace-io/pinnace/client/clientset/typed/pki/v1alpha1"
)

// NewForConfigAndSuffix replaces NewForConfig for a server with another --api-group-suffix. An apply configuration starts
// with the default suffix, so also call its WithAPIVersion method.
func NewForConfigAndSuffix(config *rest.Config, suffix string) (*Clientset, error) {
	types := runtime.NewScheme()
	if err := scheme.AddToSchemeWithSuffix(types, suffix); err != nil {
		return nil, err
	}
	config = rest.CopyConfig(config)
	config.UserAgent = cmp.Or(config.UserAgent, rest.DefaultKubernetesUserAgent())
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	clients, err := NewForConfigAndClient(config, httpClient)
	if err != nil {
		return nil, err
	}
	rename := func(original rest.Interface) (rest.Interface, error) {
		gv := scheme.WithSuffix(original.APIVersion(), suffix)
		config.APIPath = "/apis"
		config.GroupVersion = &gv
		config.NegotiatedSerializer = rest.CodecFactoryForGeneratedClient(types, serializer.NewCodecFactory(types)).WithoutConversion()
		config.RateLimiter = original.GetRateLimiter()
		return rest.RESTClientForConfigAndClient(config, httpClient)
	}
	apps, appsErr := rename(clients.appsV1.RESTClient())
	certificates, certificatesErr := rename(clients.certificatesV1.RESTClient())
	pki, pkiErr := rename(clients.pKIV1alpha1.RESTClient())
	if err := errors.Join(appsErr, certificatesErr, pkiErr); err != nil {
		return nil, err
	}
	clients.appsV1 = typedapps.New(apps)
	clients.certificatesV1 = typedcertificates.New(certificates)
	clients.pKIV1alpha1 = typedpki.New(pki)
	return clients, nil
}
