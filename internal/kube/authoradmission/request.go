// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authoradmission

import (
	"context"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	mutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/warning"
)

// request is the author's own request, with the kind and the resource of apps/v1.
type request struct {
	admission.Attributes
	ctx         context.Context
	object, old *appsv1.DaemonSet
	// reinvocation is not the original's, in which a mutator of the renamed group could cause those of apps/v1 to be skipped.
	reinvocation admission.ReinvocationContext
}

func newRequest(ctx context.Context, original admission.Attributes, object, old *appsv1.DaemonSet) request {
	// k8s.io/apiserver has no other constructor for a ReinvocationContext.
	empty := admission.NewAttributesRecord(nil, nil, schema.GroupVersionKind{}, "", "", schema.GroupVersionResource{}, "", "", nil, false, nil)
	return request{Attributes: original, ctx: ctx, object: object, old: old, reinvocation: empty.GetReinvocationContext()}
}

func (request) GetKind() schema.GroupVersionKind {
	return appsv1.SchemeGroupVersion.WithKind("DaemonSet")
}

func (request) GetResource() schema.GroupVersionResource {
	return appsv1.SchemeGroupVersion.WithResource("daemonsets")
}

// GetSubresource is empty also for /status, because the change reaches the copy through the main resource.
func (request) GetSubresource() string { return "" }

func (r request) GetObject() runtime.Object { return orNil(r.object) }

func (r request) GetOldObject() runtime.Object { return orNil(r.old) }

func orNil(ds *appsv1.DaemonSet) runtime.Object {
	if ds == nil {
		return nil
	}
	return ds
}

func (r request) GetReinvocationContext() admission.ReinvocationContext { return r.reinvocation }

// GetOperation differs from the original's only for an adoption: a creation can overwrite a DaemonSet, and an update can create one.
func (r request) GetOperation() admission.Operation {
	switch {
	case r.object == nil:
		return admission.Delete
	case r.old == nil:
		return admission.Create
	default:
		return admission.Update
	}
}

// GetOperationOptions returns the author's options, in the type of the operation.
func (r request) GetOperationOptions() runtime.Object {
	original := r.Attributes.GetOperationOptions()
	if o, ok := original.(*metav1.CreateOptions); ok && r.GetOperation() == admission.Update {
		options := metav1.UpdateOptions(*o)
		options.Kind = "UpdateOptions"
		return &options
	}
	if o, ok := original.(*metav1.UpdateOptions); ok && r.GetOperation() == admission.Create {
		options := metav1.CreateOptions(*o)
		options.Kind = "CreateOptions"
		return &options
	}
	return original
}

func (r request) AddAnnotation(key, value string) error {
	return r.AddAnnotationWithLevel(key, value, auditinternal.LevelMetadata)
}

// AddAnnotationWithLevel annotates the author's audit event, and tells the author about a webhook that was skipped.
func (r request) AddAnnotationWithLevel(key, value string, level auditinternal.Level) error {
	if strings.HasPrefix(key, validatingwebhook.ValidatingAuditAnnotationFailedOpenKeyPrefix) ||
		strings.HasPrefix(key, mutatingwebhook.MutationAuditAnnotationFailedOpenKeyPrefix) {
		warning.AddWarning(r.ctx, Unreachable, fmt.Sprintf("webhook %q did not respond, and its failurePolicy is Ignore. %s", value, unreachableAdvice))
	}
	if r.Attributes.AddAnnotationWithLevel(key, value, level) == nil {
		return nil
	}
	// A rule for the renamed group has used the key.
	return r.Attributes.AddAnnotationWithLevel(appsv1.GroupName+"."+key, value, level)
}
