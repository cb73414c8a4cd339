// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package replacement ends what a leaked key has set up in the request path, once the server's own CA is replaced. It
// refuses the writes that were in flight, and suspends every webhook until an administrator confirms it.
//
// A webhook is called only if keyring.ReplacementAnnotation on its object names the latest replacement. Storing the new
// keys therefore suspends all webhooks in the same atomic step, without a write that a webhook could block.
package replacement

import (
	"context"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// Guard must be the last admission plugin, so that no webhook can undo its work or delay a request after it.
type Guard struct {
	// Latest returns the ID of the latest replacement, or "", and when this replica loaded it.
	Latest func() (id string, loadedAt time.Time)
}

// Handles implements admission.Interface.
func (Guard) Handles(admission.Operation) bool { return true }

// Validate refuses a request that arrived before the replacement. Its sender, or a webhook, can have delayed it so that
// it registers a webhook or gets a certificate afterwards.
func (g Guard) Validate(ctx context.Context, _ admission.Attributes, _ admission.ObjectInterfaces) error {
	_, loadedAt := g.Latest()
	if received, ok := request.ReceivedTimestampFrom(ctx); ok && received.Before(loadedAt) {
		return apierrors.NewServiceUnavailable("the server's CA was replaced during this request; send it again")
	}
	return nil
}

// Admit sets the annotation on an object with webhooks that is new, was confirmed, or is being confirmed. Otherwise it
// removes it, so a replica that still trusts the leaked key stores no confirmation for a later replacement.
func (g Guard) Admit(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	id, _ := g.Latest()
	object, hasWebhooks := metadataOf(a.GetObject())
	if object == nil {
		return nil
	}
	old, hadWebhooks := metadataOf(a.GetOldObject())
	confirms := a.GetSubresource() == "" && object.Annotations[keyring.ReplacementAnnotation] == id
	delete(object.Annotations, keyring.ReplacementAnnotation)
	switch {
	case id == "" || !hasWebhooks:
	case !hadWebhooks || confirms || old.Annotations[keyring.ReplacementAnnotation] == id:
		metav1.SetMetaDataAnnotation(object, keyring.ReplacementAnnotation, id)
	case a.GetSubresource() == "":
		warning.AddWarning(ctx, "", errSuspended.Error())
	}
	return nil
}

// metadataOf returns nil unless the object is of a kind that can have webhooks.
func metadataOf(object runtime.Object) (_ *metav1.ObjectMeta, hasWebhooks bool) {
	switch o := object.(type) {
	case *admissionregistrationv1.MutatingWebhookConfiguration:
		return &o.ObjectMeta, len(o.Webhooks) > 0
	case *admissionregistrationv1.ValidatingWebhookConfiguration:
		return &o.ObjectMeta, len(o.Webhooks) > 0
	case *apiextensions.CustomResourceDefinition:
		return &o.ObjectMeta, o.Spec.Conversion != nil && o.Spec.Conversion.WebhookClientConfig != nil
	}
	return nil, false
}
