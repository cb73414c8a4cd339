// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package replacement

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// marker starts the last segment of a confirmed webhook's path, followed by the annotation. It exists only in memory.
// Upstream caches its webhook clients, and has no hook that knows which webhook is being called. The path carries the
// confirmation to the transport, which can check it at the time of each call.
const marker = "pinnace-replacement="

var errSuspended = errors.New(`the webhook is suspended, because the server's CA was replaced; ` +
	`an administrator must delete it, or run "pinnace webhook confirm"`)

// MarkConfirmed is the idempotent transform for the informers of webhook configurations and CRDs.
func MarkConfirmed(object any) (any, error) {
	markAdmission := func(config admissionregistrationv1.WebhookClientConfig, annotations map[string]string) {
		markURL(config.URL, annotations)
		if config.Service != nil {
			config.Service.Path = new(markPath(ptr.Deref(config.Service.Path, ""), annotations))
		}
	}
	switch o := object.(type) {
	case *admissionregistrationv1.MutatingWebhookConfiguration:
		for _, hook := range o.Webhooks {
			markAdmission(hook.ClientConfig, o.Annotations)
		}
	case *admissionregistrationv1.ValidatingWebhookConfiguration:
		for _, hook := range o.Webhooks {
			markAdmission(hook.ClientConfig, o.Annotations)
		}
	case *apiextensionsv1.CustomResourceDefinition:
		if c := o.Spec.Conversion; c != nil && c.Webhook != nil && c.Webhook.ClientConfig != nil {
			config := c.Webhook.ClientConfig
			markURL(config.URL, o.Annotations)
			if config.Service != nil {
				config.Service.Path = new(markPath(ptr.Deref(config.Service.Path, ""), o.Annotations))
			}
		}
	}
	return object, nil
}

func markURL(address *string, annotations map[string]string) {
	if address == nil {
		return
	}
	parsed, err := url.Parse(*address)
	if err != nil {
		return // upstream cannot call it either
	}
	marked := markPath(parsed.Path, annotations)
	if marked == parsed.Path {
		return
	}
	// Upstream calls the path as its author escaped it, so keep that form. String ignores a RawPath that does not decode
	// to Path, such as one with an escaped marker.
	parsed.RawPath = markPath(parsed.EscapedPath(), annotations)
	parsed.Path = marked
	*address = parsed.String()
}

// markPath also removes a marker that the object's author wrote.
func markPath(path string, annotations map[string]string) string {
	path, _, _ = strings.Cut(path, "/"+marker)
	path, _, _ = strings.Cut(path, marker)
	if id := annotations[keyring.ReplacementAnnotation]; id != "" {
		return path + "/" + marker + id // client-go removes a repeated slash
	}
	return path
}

// WrapResolver makes each call of a suspended webhook fail as if it were unreachable, so its failurePolicy applies.
func (g Guard) WrapResolver(next webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver {
	guarded := func(config *rest.Config, err error) (*rest.Config, error) {
		if err == nil {
			config = rest.CopyConfig(config)
			config.Wrap(func(next http.RoundTripper) http.RoundTripper { return transport{g, next} })
		}
		return config, err
	}
	return &webhook.AuthenticationInfoResolverDelegator{
		ClientConfigForFunc: func(host string) (*rest.Config, error) { return guarded(next.ClientConfigFor(host)) },
		ClientConfigForServiceFunc: func(name, namespace string, port int) (*rest.Config, error) {
			return guarded(next.ClientConfigForService(name, namespace, port))
		},
	}
}

type transport struct {
	guard Guard
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	first := r
	for first.Response != nil { // a redirect has the confirmation of the call that it continues
		first = first.Response.Request
	}
	_, confirmed, _ := strings.Cut(first.URL.Path, marker)
	if id, _ := t.guard.Latest(); id != "" && confirmed != id {
		return nil, errSuspended
	}
	sent := r.Clone(r.Context())
	sent.URL.Path, _, _ = strings.Cut(r.URL.Path, "/"+marker)
	response, err := t.next.RoundTrip(sent)
	if err == nil {
		response.Request = r
	}
	return response, err
}
