// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
)

// Admission returns plugins, preceded by one that restores the stored object and the client's options. plugins may be nil.
func Admission(plugins admission.Interface) admission.Interface {
	first := restorer{admission.NewHandler(admission.Create, admission.Update)}
	if plugins == nil {
		return first
	}
	return admission.NewChainHandler(first, plugins)
}

type restorer struct{ *admission.Handler }

func (restorer) Admit(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	restore(ctx, a)
	return nil
}

// Validate is needed because the handler makes a separate copy of the options for validation.
func (restorer) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	restore(ctx, a)
	return nil
}

func restore(ctx context.Context, a admission.Attributes) {
	r := requestFrom(ctx)
	if r == nil {
		return
	}
	r.restoreFields()
	switch options := a.GetOperationOptions().(type) {
	case *metav1.CreateOptions:
		options.FieldValidation = r.fieldValidation
	case *metav1.UpdateOptions:
		options.FieldValidation = r.fieldValidation
	}
}
