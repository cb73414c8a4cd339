// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package authoradmission passes a user's request for a renamed DaemonSet to the cluster's policies and webhooks for apps/v1.
// The cluster itself sees only Pinnace's request for the copy, which has another user, other options and other metadata.
package authoradmission

import (
	"context"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	mutatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	validatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	mutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
)

// Unreachable marks the reports of a webhook that Pinnace could not call: it is a cause of the error, or the agent of the warning.
const Unreachable = "WebhookUnreachable"

const unreachableAdvice = "Pinnace calls the webhooks for daemonsets.apps itself, in the author's name. " +
	"Let its pods reach the webhook, or list the webhook in --daemonset-exempt-webhooks if it ignores the user"

// Plugins collects the policy and webhook plugins that the server runs for its own kinds, in their order.
// It must be among the initializers of the server's plugins.
type Plugins []admission.Interface

var _ admission.PluginInitializer = &Plugins{}

// Initialize implements admission.PluginInitializer.
func (p *Plugins) Initialize(plugin admission.Interface) {
	switch plugin.(type) {
	case *mutatingpolicy.Plugin, *mutatingwebhook.Plugin, *validatingpolicy.Plugin, *validatingwebhook.Plugin:
		*p = append(*p, plugin)
	}
}

// Admission runs admission steps for apps/v1. The server must not serve the group apps itself.
type Admission struct {
	mutating   admission.MutationInterface
	validating admission.ValidationInterface
	objects    admission.ObjectInterfaces
}

// New returns an Admission. objects must have the kind and the defaults of apps/v1.
func New(objects admission.ObjectInterfaces, steps ...admission.Interface) *Admission {
	chain := admission.NewChainHandler(steps...)
	return &Admission{mutating: chain, validating: chain, objects: objects}
}

// Mutate passes the original request to the mutating rules, which modify object. A creation has no old object, and a deletion no new one.
func (a *Admission) Mutate(ctx context.Context, original admission.Attributes, object, old *appsv1.DaemonSet) error {
	request := newRequest(ctx, original, object, old)
	err := a.mutating.Admit(ctx, request, a.objects)
	if err == nil && request.reinvocation.ShouldReinvoke() {
		request.reinvocation.SetIsReinvoke()
		err = a.mutating.Admit(ctx, request, a.objects)
	}
	return explainFailure(err)
}

// Validate passes the original request to the validating rules.
func (a *Admission) Validate(ctx context.Context, original admission.Attributes, object, old *appsv1.DaemonSet) error {
	return explainFailure(a.validating.Validate(ctx, newRequest(ctx, original, object, old), a.objects))
}

// explainFailure adds advice to the error about a webhook that could not be called. A webhook's refusal has no causes of this form.
func explainFailure(err error) error {
	failure, found := errors.AsType[*apierrors.StatusError](err)
	if !found || failure.ErrStatus.Reason != metav1.StatusReasonInternalError || failure.ErrStatus.Details == nil {
		return err
	}
	failure.ErrStatus.Message += ". " + unreachableAdvice
	failure.ErrStatus.Details.Causes = append(failure.ErrStatus.Details.Causes, metav1.StatusCause{Type: Unreachable, Message: unreachableAdvice})
	return failure
}
