// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/kube/privileged"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for DaemonSets. It matches pkg/registry/apps/daemonset in k8s.io/kubernetes. The template
// generation counts changes to the pod template (see apps.TemplateGeneration). Clients can set it only on create.
type Strategy struct {
	strategy.Base[*appsv1.DaemonSet]
}

// NewStrategy returns the strategy for DaemonSets.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate clears the status, sets metadata.generation to 1 and the template generation to at least 1, and
// drops pod fields whose feature gates are disabled.
func (Strategy) PrepareForCreate(ctx context.Context, ds *appsv1.DaemonSet) {
	ds.Status = appsv1.DaemonSetStatus{}
	ds.Generation = 1
	apps.SetTemplateGeneration(ds, max(1, apps.TemplateGeneration(ds)))
	dropDisabledFields(ctx, ds, nil)
	apps.HideTemplateGeneration(ds)
}

// dropDisabledFields keeps the disabled fields that the old template uses, or all of them if another cluster's gates apply.
func dropDisabledFields(ctx context.Context, ds *appsv1.DaemonSet, old *podtemplate.Template) {
	template := podtemplate.Of(&ds.Spec.Template)
	if requestctx.HasHostGates(ctx) {
		old = template
	}
	template.DropDisabledFields(old)
}

// Validate validates a new DaemonSet.
func (Strategy) Validate(ctx context.Context, ds *appsv1.DaemonSet) field.ErrorList {
	return apps.ValidateDaemonSet(ctx, ds)
}

// WarningsOnCreate returns warnings about the pod template.
func (Strategy) WarningsOnCreate(ctx context.Context, ds *appsv1.DaemonSet) []string {
	if requestctx.HasHostGates(ctx) {
		return nil
	}
	return podtemplate.Of(&ds.Spec.Template).Warnings(ctx, field.NewPath("spec", "template"), nil)
}

// Canonicalize restores the template generation annotation, in case apps.HideTemplateGeneration removed it before validation.
func (Strategy) Canonicalize(ds *appsv1.DaemonSet) {
	apps.RevealTemplateGeneration(ds)
}

// PrepareForUpdate restores the stored status. It increments metadata.generation if the spec changed, and also the
// template generation if the pod template changed.
func (Strategy) PrepareForUpdate(ctx context.Context, ds, old *appsv1.DaemonSet) {
	dropDisabledFields(ctx, ds, podtemplate.Of(&old.Spec.Template))
	ds.Status = old.Status

	templateGeneration := apps.TemplateGeneration(old) // ignore the client's value
	switch {
	case !podtemplate.Equal(&ds.Spec.Template, &old.Spec.Template):
		templateGeneration++
		ds.Generation = old.Generation + 1
	case specChangedBesidesTemplate(&ds.Spec, &old.Spec):
		ds.Generation = old.Generation + 1
	}
	apps.SetTemplateGeneration(ds, templateGeneration)
	apps.HideTemplateGeneration(ds)
}

// specChangedBesidesTemplate compares two specs except for their pod templates. The caller has already compared the templates,
// and repeating that comparison would be expensive.
func specChangedBesidesTemplate(spec, old *appsv1.DaemonSetSpec) bool {
	return spec.MinReadySeconds != old.MinReadySeconds ||
		spec.UpdateStrategy.Type != old.UpdateStrategy.Type ||
		!ptr.Equal(spec.RevisionHistoryLimit, old.RevisionHistoryLimit) ||
		rollingUpdateChanged(spec.UpdateStrategy.RollingUpdate, old.UpdateStrategy.RollingUpdate) ||
		!apiequality.Semantic.DeepEqual(spec.Selector, old.Selector)
}

// rollingUpdateChanged compares two rolling update settings. It treats an unset value as 0, as upstream's internal type does.
func rollingUpdateChanged(rolling, old *appsv1.RollingUpdateDaemonSet) bool {
	if rolling == nil || old == nil {
		return rolling != old
	}
	var zero intstr.IntOrString
	return ptr.Deref(rolling.MaxUnavailable, zero) != ptr.Deref(old.MaxUnavailable, zero) ||
		ptr.Deref(rolling.MaxSurge, zero) != ptr.Deref(old.MaxSurge, zero)
}

// ValidateUpdate validates an update of a DaemonSet.
func (Strategy) ValidateUpdate(ctx context.Context, ds, old *appsv1.DaemonSet) field.ErrorList {
	// After projection is disabled, the spec that the host accepted stays valid. Otherwise nobody could remove the finalizers.
	if ds.Generation == old.Generation && privileged.WasProjected(old) {
		ctx = requestctx.With(ctx, requestctx.HostGates{})
	}
	return apps.ValidateDaemonSetUpdate(ctx, ds, old)
}

// WarningsOnUpdate returns warnings about the pod template if it changed.
func (Strategy) WarningsOnUpdate(ctx context.Context, ds, old *appsv1.DaemonSet) []string {
	if requestctx.HasHostGates(ctx) || apps.TemplateGeneration(ds) == apps.TemplateGeneration(old) {
		return nil
	}
	return podtemplate.Of(&ds.Spec.Template).Warnings(ctx, field.NewPath("spec", "template"), podtemplate.Of(&old.Spec.Template))
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }
