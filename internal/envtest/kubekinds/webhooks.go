// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"errors"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/pinnace-io/pinnace/internal/apiserver/replacement"
)

// skipServiceWebhooks hides the webhooks that name a Service from the admission plugins. The stored objects keep them.
func (k *kinds) skipServiceWebhooks() error {
	transform := func(object any) (any, error) {
		object, err := replacement.MarkConfirmed(object) // the server's transform, which this one replaces
		switch c := object.(type) {
		case *admissionv1.MutatingWebhookConfiguration:
			c.Webhooks = slices.DeleteFunc(c.Webhooks, func(w admissionv1.MutatingWebhook) bool { return w.ClientConfig.Service != nil })
		case *admissionv1.ValidatingWebhookConfiguration:
			c.Webhooks = slices.DeleteFunc(c.Webhooks, func(w admissionv1.ValidatingWebhook) bool { return w.ClientConfig.Service != nil })
		}
		return object, err
	}
	informers := k.Informers.Admissionregistration().V1()
	return errors.Join(
		informers.MutatingWebhookConfigurations().Informer().SetTransform(transform),
		informers.ValidatingWebhookConfigurations().Informer().SetTransform(transform),
	)
}
