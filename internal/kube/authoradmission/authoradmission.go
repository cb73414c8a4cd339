// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package authoradmission passes a request for a native DaemonSet to the cluster's validating policies and webhooks, in the name of
// the user who wrote its source. The cluster itself sees Pinnace as the author, so its rules about users would not apply.
package authoradmission

import (
	"context"
	"errors"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	validatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/scheme"
)

// Unreachable marks the reports of a webhook that Pinnace could not call: it is a cause of the error, or the agent of the warning.
const Unreachable = "WebhookUnreachable"

const unreachableAdvice = "Pinnace calls the webhooks for daemonsets.apps itself, in the author's name. " +
	"Let its pods reach the webhook, or list the webhook in --daemonset-exempt-webhooks if it ignores the user"

// Config configures an Admission.
type Config struct {
	// Informers is the factory of the admission plugins. The server must not serve the group apps itself.
	Informers informers.SharedInformerFactory
	// FieldManager is the name by which the policy for copies recognizes Pinnace's writes.
	FieldManager string
	// ExemptWebhooks has the names of the webhooks that only the cluster calls.
	ExemptWebhooks []string
}

// Admission uses the plugins that the server runs for its own kinds. It skips one that is disabled.
type Admission struct {
	config             Config
	policies, webhooks admission.ValidationInterface
	objects            admission.ObjectInterfaces
}

var _ admission.PluginInitializer = &Admission{}

// New returns an Admission, which must be among the initializers of the server's plugins.
func New(c Config) *Admission {
	return &Admission{config: c, objects: admission.NewObjectInterfacesFromScheme(scheme.Scheme)}
}

// Initialize implements admission.PluginInitializer.
func (a *Admission) Initialize(plugin admission.Interface) {
	// SetTransform fails only for an informer that has started, and the plugins are created before that.
	cached := a.config.Informers.Admissionregistration().V1()
	switch plugin := plugin.(type) {
	case *validatingpolicy.Plugin:
		a.policies = plugin
		_ = cached.ValidatingAdmissionPolicies().Informer().SetTransform(skipPolicyAboutContent)
	case *validatingwebhook.Plugin:
		a.webhooks = plugin
		_ = cached.ValidatingWebhookConfigurations().Informer().SetTransform(a.config.skipExemptWebhooks)
	}
}

// Write admits an update of old, or a creation if old is nil. original is the request for the source.
func (a *Admission) Write(ctx context.Context, original admission.Attributes, next, old *appsv1.DaemonSet) error {
	if old == nil {
		return a.admit(ctx, original, admission.Create, next, nil, func(dryRun []string) runtime.Object {
			return &metav1.CreateOptions{TypeMeta: optionsType("CreateOptions"), DryRun: dryRun, FieldManager: a.config.FieldManager}
		})
	}
	return a.admit(ctx, original, admission.Update, next, old, func(dryRun []string) runtime.Object {
		return &metav1.UpdateOptions{TypeMeta: optionsType("UpdateOptions"), DryRun: dryRun, FieldManager: a.config.FieldManager}
	})
}

// Delete admits a deletion. It has a precondition, by which the policy for copies recognizes Pinnace's deletions.
func (a *Admission) Delete(ctx context.Context, original admission.Attributes, old *appsv1.DaemonSet, policy metav1.DeletionPropagation) error {
	return a.admit(ctx, original, admission.Delete, nil, old, func(dryRun []string) runtime.Object {
		return &metav1.DeleteOptions{
			TypeMeta: optionsType("DeleteOptions"), DryRun: dryRun, PropagationPolicy: &policy, Preconditions: &metav1.Preconditions{UID: &old.UID},
		}
	})
}

func optionsType(kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: metav1.SchemeGroupVersion.String(), Kind: kind}
}

func (a *Admission) admit(ctx context.Context, original admission.Attributes, operation admission.Operation,
	next, old *appsv1.DaemonSet, options func(dryRun []string) runtime.Object) error {
	name := original.GetName()
	if next != nil {
		name = next.Name // the request has none if it is generated
	} else if old != nil {
		name = old.Name
	}
	object, oldObject := withKind(next), withKind(old)
	attributes := func(dryRun bool) admission.Attributes {
		var stages []string
		if dryRun {
			stages = []string{metav1.DryRunAll}
		}
		return admission.NewAttributesRecord(object, oldObject, appsv1.SchemeGroupVersion.WithKind("DaemonSet"), original.GetNamespace(), name,
			appsv1.SchemeGroupVersion.WithResource("daemonsets"), "", operation, options(stages), dryRun, original.GetUserInfo())
	}
	// A policy has no side effects, so it sees a dry run only if the author has asked for one.
	if a.policies != nil {
		if err := a.policies.Validate(ctx, attributes(original.IsDryRun()), a.objects); err != nil {
			return err
		}
	}
	if a.webhooks == nil {
		return nil
	}
	return explainFailure(a.webhooks.Validate(ctx, failOpenReporter{Attributes: attributes(true), ctx: ctx}, a.objects))
}

// withKind returns an object that admission need not convert, or an untyped nil.
func withKind(ds *appsv1.DaemonSet) runtime.Object {
	if ds == nil {
		return nil
	}
	typed := *ds
	typed.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind("DaemonSet"))
	return &typed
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

// failOpenReporter turns the audit annotation about a skipped webhook into a warning.
type failOpenReporter struct {
	admission.Attributes
	ctx context.Context
}

// AddAnnotation implements admission.Attributes.
func (r failOpenReporter) AddAnnotation(key, webhook string) error {
	if strings.HasPrefix(key, validatingwebhook.ValidatingAuditAnnotationFailedOpenKeyPrefix) {
		warning.AddWarning(r.ctx, Unreachable, fmt.Sprintf("webhook %q did not respond, and its failurePolicy is Ignore. %s", webhook, unreachableAdvice))
	}
	return nil
}
