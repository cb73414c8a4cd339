// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/objectmeta"
)

// The rules in this file match ValidateNamespace* in pkg/apis/core/validation of k8s.io/kubernetes.

// ValidateNamespace validates a Namespace. The field path of an error in spec.finalizers does not include the list index.
func ValidateNamespace(ns *corev1.Namespace) field.ErrorList {
	errs := objectmeta.Validate(&ns.ObjectMeta, false, apivalidation.ValidateNamespaceName, field.NewPath("metadata"))
	for _, name := range ns.Spec.Finalizers {
		errs = append(errs, validateFinalizerName(string(name), field.NewPath("spec", "finalizers"))...)
	}
	return errs
}

// ValidateNamespaceUpdate validates a metadata change through the main endpoint. Callers also run ValidateNamespace.
func ValidateNamespaceUpdate(ns, old *corev1.Namespace) field.ErrorList {
	return objectmeta.ValidateUpdate(&ns.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))
}

// ValidateNamespaceStatusUpdate validates an update through /status. The phase must be Terminating if
// deletionTimestamp is set, and Active otherwise.
func ValidateNamespaceStatusUpdate(ns, old *corev1.Namespace) field.ErrorList {
	errs := objectmeta.ValidateUpdate(&ns.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))
	phase, path := ns.Status.Phase, field.NewPath("status", "Phase") // upstream's messages also capitalize "Phase"
	switch deleted := !ns.DeletionTimestamp.IsZero(); {
	case !deleted && phase != corev1.NamespaceActive:
		errs = append(errs, field.Invalid(path, phase, "may only be 'Active' if `deletionTimestamp` is empty"))
	case deleted && phase != corev1.NamespaceTerminating:
		errs = append(errs, field.Invalid(path, phase, "may only be 'Terminating' if `deletionTimestamp` is not empty"))
	}
	return errs
}

// ValidateNamespaceFinalizeUpdate validates an update through /finalize. The field path of an error in spec.finalizers includes
// the list index.
func ValidateNamespaceFinalizeUpdate(ns, old *corev1.Namespace) field.ErrorList {
	errs := objectmeta.ValidateUpdate(&ns.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))
	path := field.NewPath("spec", "finalizers")
	for i, name := range ns.Spec.Finalizers {
		errs = append(errs, validateFinalizerName(string(name), path.Index(i))...)
	}
	return errs
}

func validateFinalizerName(name string, path *field.Path) field.ErrorList {
	errs := apivalidation.ValidateFinalizerName(name, path)
	if !strings.Contains(name, "/") && !standardFinalizer(name) {
		errs = append(errs, field.Invalid(path, name, "name is neither a standard finalizer name nor is it fully qualified"))
	}
	return errs
}

func standardFinalizer(name string) bool {
	switch name {
	case string(corev1.FinalizerKubernetes), metav1.FinalizerOrphanDependents, metav1.FinalizerDeleteDependents:
		return true
	}
	return false
}
