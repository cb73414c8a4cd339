// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for Namespaces. An update can change only metadata.
type Strategy struct {
	strategy.Base[*corev1.Namespace]
}

// NewStrategy returns the strategy for Namespaces.
func NewStrategy() Strategy {
	return Strategy{}
}

// PrepareForCreate sets the Active phase and adds the namespace controller's finalizer, which blocks deletion until
// the namespace is empty. Defaulting cannot do this, because it would restore the finalizer on every read after the
// controller removed it.
func (Strategy) PrepareForCreate(_ context.Context, ns *corev1.Namespace) {
	ns.Status = corev1.NamespaceStatus{Phase: corev1.NamespaceActive}
	if !slices.Contains(ns.Spec.Finalizers, corev1.FinalizerKubernetes) {
		ns.Spec.Finalizers = append(ns.Spec.Finalizers, corev1.FinalizerKubernetes)
	}
}

// Validate checks a new namespace.
func (Strategy) Validate(_ context.Context, ns *corev1.Namespace) field.ErrorList {
	return core.ValidateNamespace(ns)
}

// Canonicalize sets the kubernetes.io/metadata.name label. Defaulting also sets the label, but runs too early for an object whose
// name comes from generateName.
func (Strategy) Canonicalize(ns *corev1.Namespace) {
	core.LabelWithName(ns)
}

// PrepareForUpdate discards changes to spec.finalizers and status, which only the subresources can change.
func (Strategy) PrepareForUpdate(_ context.Context, ns, old *corev1.Namespace) {
	ns.Spec.Finalizers = old.Spec.Finalizers
	ns.Status = old.Status
}

// ValidateUpdate validates an update of a Namespace.
func (Strategy) ValidateUpdate(_ context.Context, ns, old *corev1.Namespace) field.ErrorList {
	return append(core.ValidateNamespace(ns), core.ValidateNamespaceUpdate(ns, old)...)
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }
