// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package replacement

import (
	"testing"
	"time"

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
