// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kubernetes/pkg/api/pod"
	core "k8s.io/kubernetes/pkg/apis/core"
	upstream "k8s.io/kubernetes/pkg/apis/core/v1"
	corevalidation "k8s.io/kubernetes/pkg/apis/core/validation"

	"github.com/pinnace-io/pinnace/internal/kube/privileged"
)

// Template pairs a v1 pod template with its conversion to upstream's internal type.
//
// The two share memory, so the caller must not modify the v1 template while the Template is in use.
type Template struct {
	v1       *corev1.PodTemplateSpec
	internal core.PodTemplateSpec
	// err is the conversion error. It is nil for a normalized template.
	err error
}

// Of wraps t without modifying it.
func Of(t *corev1.PodTemplateSpec) *Template {
	view := &Template{v1: t}
	view.err = upstream.Convert_v1_PodTemplateSpec_To_core_PodTemplateSpec(t, &view.internal, nil)
	return view
}

// DropDisabledFields removes the fields of disabled features from the v1 template, unless the old template already uses them. It
// also removes the obsolete init container annotations. On create, the old template is nil.
//
// It wraps DropDisabledTemplateFields in pkg/api/pod of k8s.io/kubernetes.
func (t *Template) DropDisabledFields(old *Template) {
	if t.err != nil {
		return // Validate reports the error
	}
	pod.DropDisabledTemplateFields(&t.internal, old.orNil())
	// Convert back, so that changes to top-level fields reach the v1 template. Data behind pointers is already shared.
	t.err = upstream.Convert_core_PodTemplateSpec_To_v1_PodTemplateSpec(&t.internal, t.v1, nil)
}

// Options relaxes validation for enabled features and for values that the stored object already has. The zero value is
// the strictest. Use Template.Options to compute it.
type Options struct {
	// AllowInvalidLabelValueInSelector accepts invalid label values in selectors.
	AllowInvalidLabelValueInSelector bool

	others corevalidation.PodValidationOptions
}

// Options returns the validation options for an update from the old template to t. On create, the old template is nil. Options
// wraps GetValidationOptionsFromPodTemplate in pkg/api/pod of k8s.io/kubernetes.
func (t *Template) Options(old *Template) Options {
	options := pod.GetValidationOptionsFromPodTemplate(&t.internal, old.orNil())
	return Options{AllowInvalidLabelValueInSelector: options.AllowInvalidLabelValueInSelector, others: options}
}

// Validate validates the template at path. It wraps ValidatePodTemplateSpec in pkg/apis/core/validation of
// k8s.io/kubernetes.
//
// Privileged containers are valid if ctx comes from a server with --allow-privileged. Pass the context that the server gave to your
// strategy, handler, admission plugin, controller or OpenFunc.
func (t *Template) Validate(ctx context.Context, path *field.Path, options Options) field.ErrorList {
	if t.err != nil {
		return field.ErrorList{field.InternalError(path, t.err)}
	}
	all := options.others
	all.AllowInvalidLabelValueInSelector = options.AllowInvalidLabelValueInSelector
	return privileged.Filter(ctx, corevalidation.ValidatePodTemplateSpec(&t.internal, path, all))
}

// Warnings returns the warnings for the template at path. On create, the old template is nil. On update, some warnings apply only
// to changed fields. Warnings wraps GetWarningsForPodTemplate in pkg/api/pod of k8s.io/kubernetes.
func (t *Template) Warnings(ctx context.Context, path *field.Path, old *Template) []string {
	return pod.GetWarningsForPodTemplate(ctx, path, &t.internal, old.orNil())
}

func (t *Template) orNil() *core.PodTemplateSpec {
	if t == nil {
		return nil
	}
	return &t.internal
}
