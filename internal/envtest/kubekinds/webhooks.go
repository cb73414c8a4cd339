// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"

	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/envtest/kubekinds/simulation"
)

// transformWebhooks changes how the admission plugins see the webhooks that name a Service. The stored objects stay as they are.
func (k *kinds) transformWebhooks(object any) (any, error) {
	switch c := object.(type) {
	case *registrationv1.MutatingWebhookConfiguration:
		for i := range c.Webhooks {
			dropPlaceholderCA(&c.Webhooks[i].ClientConfig)
		}
		c.Webhooks = slices.DeleteFunc(c.Webhooks, func(w registrationv1.MutatingWebhook) bool { return k.skips(w.Name, w.ClientConfig) })
	case *registrationv1.ValidatingWebhookConfiguration:
		for i := range c.Webhooks {
			dropPlaceholderCA(&c.Webhooks[i].ClientConfig)
		}
		c.Webhooks = slices.DeleteFunc(c.Webhooks, func(w registrationv1.ValidatingWebhook) bool { return k.skips(w.Name, w.ClientConfig) })
	}
	return object, nil
}

// dropPlaceholderCA removes a caBundle that a container was to replace. No client can be created with it.
func dropPlaceholderCA(config *registrationv1.WebhookClientConfig) {
	if _, err := cert.ParseCertsPEM(config.CABundle); err != nil && config.Service != nil {
		config.CABundle = nil
	}
}

// skips applies --skip-service-webhooks.
func (k *kinds) skips(name string, config registrationv1.WebhookClientConfig) bool {
	if !k.options.skipServiceWebhooks || config.Service == nil {
		return false
	}
	k.options.assumed.Add(assumptions.Assumption{Kind: assumptions.Webhook, Subject: name, Detail: "--skip-service-webhooks"})
	return true
}

// assumeWebhooks lets an admission webhook admit every request unchanged while a ready pod is behind its Service.
func (k *kinds) assumeWebhooks(next webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver {
	return &webhook.AuthenticationInfoResolverDelegator{
		ClientConfigForFunc: next.ClientConfigFor,
		ClientConfigForServiceFunc: func(name, namespace string, port int) (*rest.Config, error) {
			config, err := next.ClientConfigForService(name, namespace, port)
			if err != nil {
				return nil, err
			}
			config = rest.CopyConfig(config)
			config.Wrap(func(network http.RoundTripper) http.RoundTripper {
				return assumedWebhook{kinds: k, network: network, namespace: namespace, name: name, port: int32(port)}
			})
			return config, nil
		},
	}
}

// unresolvedHost stands for a Service that leads to no local process. RFC 2606 reserves its domain.
const unresolvedHost = "simulated.invalid:443"

// lenientServices leaves each failure to assumedWebhook, because upstream resolves a Service before it calls the transport.
type lenientServices struct{ webhook.ServiceResolver }

// ResolveEndpoint implements webhook.ServiceResolver.
func (s lenientServices) ResolveEndpoint(namespace, name string, port int32) (*url.URL, error) {
	if endpoint, err := s.ServiceResolver.ResolveEndpoint(namespace, name, port); err == nil {
		return endpoint, nil
	}
	return &url.URL{Scheme: "https", Host: unresolvedHost}, nil
}

// assumedWebhook is the transport to one port of a Service.
type assumedWebhook struct {
	*kinds
	network         http.RoundTripper
	namespace, name string
	port            int32
}

// RoundTrip implements http.RoundTripper. An error has the effect that the webhook's failurePolicy gives it.
func (w assumedWebhook) RoundTrip(request *http.Request) (*http.Response, error) {
	err := simulation.CheckBackend(request.Context(), w.client, w.namespace, w.name, w.port)
	// With --enable-aggregator-routing, a test's own EndpointSlices can lead to a local process.
	local := errors.Is(err, simulation.ErrLocalService) || (err != nil && w.options.routeToEndpoints)
	if local && request.URL.Host != unresolvedHost {
		return w.network.RoundTrip(request)
	}
	defer func() { _ = request.Body.Close() }()
	if err != nil {
		return nil, fmt.Errorf("%w; to skip the admission webhooks of Services, pass --skip-service-webhooks", err)
	}
	// The versions of AdmissionReview have the same fields.
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(request.Body).Decode(&review); err != nil {
		return nil, err
	}
	body, err := json.Marshal(admissionv1.AdmissionReview{
		TypeMeta: review.TypeMeta, Response: &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: true},
	})
	if err != nil {
		return nil, err
	}
	w.record(request.URL.Path)
	return &http.Response{
		StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {runtime.ContentTypeJSON}},
		Body: io.NopCloser(bytes.NewReader(body)), Request: request,
	}, nil
}

// record names the webhooks that have this Service and path, because a request does not say which one it is for.
func (w assumedWebhook) record(urlPath string) {
	service := fmt.Sprintf("Service %s/%s", w.namespace, w.name)
	named := false
	add := func(name string, s *registrationv1.ServiceReference) {
		if s != nil && s.Namespace == w.namespace && s.Name == w.name && path.Join("/", ptr.Deref(s.Path, "")) == path.Join("/", urlPath) {
			w.options.assumed.Add(assumptions.Assumption{Kind: assumptions.Webhook, Subject: name, Detail: service})
			named = true
		}
	}
	informers := w.Informers.Admissionregistration().V1()
	mutating, _ := informers.MutatingWebhookConfigurations().Lister().List(labels.Everything()) // a lister does not fail
	for _, configuration := range mutating {
		for _, hook := range configuration.Webhooks {
			add(hook.Name, hook.ClientConfig.Service)
		}
	}
	validating, _ := informers.ValidatingWebhookConfigurations().Lister().List(labels.Everything())
	for _, configuration := range validating {
		for _, hook := range configuration.Webhooks {
			add(hook.Name, hook.ClientConfig.Service)
		}
	}
	if !named { // the configuration has just been deleted
		w.options.assumed.Add(assumptions.Assumption{Kind: assumptions.Webhook, Subject: service})
	}
}
