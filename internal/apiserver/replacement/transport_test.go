// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package replacement

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// echoWebhook responds with the URI that it was called with. Every Service resolves to it.
type echoWebhook struct{ *httptest.Server }

func startEchoWebhook(t *testing.T) echoWebhook {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/tar%2Fget", http.StatusTemporaryRedirect)
			return
		}
		_, _ = io.WriteString(w, r.RequestURI)
	}))
	t.Cleanup(server.Close)
	return echoWebhook{server}
}

func (e echoWebhook) ResolveEndpoint(string, string, int32) (*url.URL, error) {
	return url.Parse(e.URL)
}

func (echoWebhook) ClientConfigFor(string) (*rest.Config, error) {
	return &rest.Config{Insecure: true}, nil
}

func (e echoWebhook) ClientConfigForService(string, string, int) (*rest.Config, error) {
	return e.ClientConfigFor("")
}

// addresses returns both ways to configure a path.
func (e echoWebhook) addresses(path string) map[string]admissionregistrationv1.WebhookClientConfig {
	return map[string]admissionregistrationv1.WebhookClientConfig{
		"URL":     {URL: new(e.URL + path)},
		"Service": {Service: &admissionregistrationv1.ServiceReference{Path: new(path)}},
	}
}

// call uses upstream's client, which decides how a path is escaped.
func (e echoWebhook) call(t *testing.T, resolver webhook.AuthenticationInfoResolver, address admissionregistrationv1.WebhookClientConfig) (string, error) {
	t.Helper()
	clients, err := webhook.NewClientManager([]schema.GroupVersion{admissionv1.SchemeGroupVersion}, admissionv1.AddToScheme)
	require.NoError(t, err)
	clients.SetAuthenticationInfoResolver(resolver)
	clients.SetServiceResolver(e)
	var config webhook.ClientConfig
	if address.URL != nil {
		config.URL = *address.URL
	} else {
		config.Service = &webhook.ClientConfigService{Name: "hook", Namespace: "test", Path: *address.Service.Path}
	}
	client, err := clients.HookClient(config)
	require.NoError(t, err)
	uri, err := client.Post().DoRaw(t.Context())
	return string(uri), err
}

// callGuarded calls a webhook after the replacement "now".
func (e echoWebhook) callGuarded(t *testing.T, annotation string, address admissionregistrationv1.WebhookClientConfig) (string, error) {
	t.Helper()
	object := configuration(annotation)
	object.Webhooks[0].ClientConfig = *address.DeepCopy()
	for range 2 { // an informer may transform an object again
		_, err := MarkConfirmed(object)
		require.NoError(t, err)
	}
	return e.call(t, guardAfter("now").WrapResolver(e), object.Webhooks[0].ClientConfig)
}

func TestConfirmedWebhookGetsUpstreamsPath(t *testing.T) {
	t.Parallel()
	hook := startEchoWebhook(t)
	for _, path := range []string{"", "/", "/a/b", "/a/", "/moved", "/a%2Fb", "/a%2F", "/a%20b", "/a b", "/%61", "/100%25", "/é", "/a/../b"} {
		for kind, address := range hook.addresses(path) {
			want, err := hook.call(t, hook, address)
			require.NoError(t, err)
			if got, err := hook.callGuarded(t, "now", address); err != nil || got != want {
				t.Errorf("%s with path %q: got %q, %v; want %q", kind, path, got, err, want)
			}
		}
	}
}

func TestUnconfirmedWebhookIsSuspended(t *testing.T) {
	t.Parallel()
	hook := startEchoWebhook(t)
	for _, path := range []string{
		"/a", "/" + marker + "now", "/a%2F" + marker + "now", "/%70" + marker[1:] + "now", "/%2570" + marker[1:] + "now",
	} {
		for kind, address := range hook.addresses(path) {
			for _, annotation := range []string{"", "before"} {
				if got, err := hook.callGuarded(t, annotation, address); !errors.Is(err, errSuspended) {
					t.Errorf("%s with path %q and annotation %q: got %q, %v; want it suspended", kind, path, annotation, got, err)
				}
			}
		}
	}
}
