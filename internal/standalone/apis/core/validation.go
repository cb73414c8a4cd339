// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/validation"
)

// ValidateNamespace validates a Namespace. The field path of an error in spec.finalizers does not include the list index.
func ValidateNamespace(ns *corev1.Namespace) field.ErrorList {
	return validation.Namespace.Create(ns)
}

// ValidateNamespaceUpdate validates a metadata change through the main endpoint. Callers also run ValidateNamespace.
func ValidateNamespaceUpdate(ns, old *corev1.Namespace) field.ErrorList {
	return validation.Namespace.Update(ns, old)
}

// ValidateNamespaceStatusUpdate validates an update through /status. The phase must be Terminating if
// deletionTimestamp is set, and Active otherwise.
func ValidateNamespaceStatusUpdate(ns, old *corev1.Namespace) field.ErrorList {
	return validation.NamespaceStatus.Update(ns, old)
}

// ValidateNamespaceFinalizeUpdate validates an update through /finalize. The field path of an error in spec.finalizers includes
// the list index.
func ValidateNamespaceFinalizeUpdate(ns, old *corev1.Namespace) field.ErrorList {
	return validation.NamespaceFinalize.Update(ns, old)
}

// ValidateConfigMap validates a ConfigMap.
func ValidateConfigMap(configMap *corev1.ConfigMap) field.ErrorList {
	return validation.ConfigMap.Create(configMap)
}

// ValidateConfigMapUpdate validates an update to a ConfigMap.
func ValidateConfigMapUpdate(configMap, old *corev1.ConfigMap) field.ErrorList {
	return validation.ConfigMap.Update(configMap, old)
}

// ValidateSecret validates a normalized Secret. The errors do not include its values.
func ValidateSecret(secret *corev1.Secret) field.ErrorList {
	return validation.Secret.Create(secret)
}

// ValidateSecretUpdate validates an update to a Secret.
func ValidateSecretUpdate(secret, old *corev1.Secret) field.ErrorList {
	return validation.Secret.Update(secret, old)
}

// ValidateEvent applies the rules that the core and events.k8s.io groups share, on create and update. controllerField
// is the name that the request's API group uses for the reporting controller field.
func ValidateEvent(event *corev1.Event, controllerField string) field.ErrorList {
	errs := validation.CoreEvent.Create(event)
	for _, err := range errs {
		if err.Field == "reportingComponent" {
			err.Field = controllerField
		}
	}
	return errs
}
