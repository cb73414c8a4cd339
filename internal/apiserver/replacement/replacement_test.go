// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package replacement

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func guardAfter(id string) Guard {
	return Guard{Latest: func() (string, time.Time) { return id, time.Time{} }}
}

func configuration(annotation string) *admissionregistrationv1.ValidatingWebhookConfiguration {
	c := &admissionregistrationv1.ValidatingWebhookConfiguration{
		Webhooks: make([]admissionregistrationv1.ValidatingWebhook, 1),
	}
	if annotation != "" {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, keyring.ReplacementAnnotation, annotation)
	}
	return c
}

func TestStoredConfirmation(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		latest, sent, subresource string
		old                       runtime.Object
		want                      string
	}{
		"never replaced":          {sent: "next"},
		"created":                 {latest: "now", want: "now"},
		"created on a slow peer":  {latest: "now", sent: "next", want: "now"},
		"changed on a slow peer":  {latest: "now", sent: "next", old: configuration("next")},
		"edited while suspended":  {latest: "now", sent: "before", old: configuration("before")},
		"edited when confirmed":   {latest: "now", old: configuration("now"), want: "now"},
		"confirmed":               {latest: "now", sent: "now", old: configuration(""), want: "now"},
		"confirmed as its status": {latest: "now", sent: "now", old: configuration(""), subresource: "status"},
	} {
		object := configuration(test.sent)
		attributes := admission.NewAttributesRecord(object, test.old, schema.GroupVersionKind{}, "", "a",
			schema.GroupVersionResource{}, test.subresource, admission.Update, nil, false, nil)
		require.NoError(t, guardAfter(test.latest).Admit(t.Context(), attributes, nil))
		if got := object.Annotations[keyring.ReplacementAnnotation]; got != test.want {
			t.Errorf("%s: the annotation is %q, want %q", name, got, test.want)
		}
	}
}

func TestOnlyConfirmedWebhooksAreCalled(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Path", r.URL.Path)
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/target", http.StatusTemporaryRedirect)
		}
	}))
	defer server.Close()
	client := http.Client{Transport: transport{guardAfter("now"), server.Client().Transport}}
	const suspended = "suspended"
	for _, test := range []struct{ path, annotation, want string }{
		{"/a/b", "now", "/a/b"},
		{"", "now", "/"},
		{"/moved", "now", "/target"},
		{"/a", "", suspended},
		{"/a", "before", suspended},
		{"/" + marker + "now", "", suspended},
		{"/%70" + marker[1:] + "now", "", suspended},
	} {
		for _, isService := range []bool{false, true} {
			object := configuration(test.annotation)
			config := &object.Webhooks[0].ClientConfig
			config.URL = new(server.URL + test.path)
			if isService {
				config.URL, config.Service = nil, &admissionregistrationv1.ServiceReference{Path: new(test.path)}
			}
			for range 2 { // an informer may transform an object again
				_, err := MarkConfirmed(object)
				require.NoError(t, err)
			}
			request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server.URL, nil)
			require.NoError(t, err)
			if isService {
				request.URL.Path = *config.Service.Path
			} else if request.URL, err = request.URL.Parse(*config.URL); err != nil {
				t.Fatal(err)
			}
			got := suspended
			if response, err := client.Do(request); !errors.Is(err, errSuspended) {
				require.NoError(t, err)
				got = response.Header.Get("Path")
				response.Body.Close()
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("%+v, Service %t (-want +got):\n%s", test, isService, diff)
			}
		}
	}
}
