// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package admissionregistration

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/features"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	internal "k8s.io/kubernetes/pkg/apis/admissionregistration"
	upstream "k8s.io/kubernetes/pkg/apis/admissionregistration/v1"
	"k8s.io/kubernetes/pkg/apis/admissionregistration/validation"
	"k8s.io/kubernetes/pkg/kubeapiserver/admission/exclusion"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// RegisterDefaults registers the group's defaults.
func RegisterDefaults(scheme *runtime.Scheme) error { return upstream.RegisterDefaults(scheme) }

// RegisterValidations registers the declarative validation of both kinds, which covers only metadata.
func RegisterValidations(scheme *runtime.Scheme) error {
	builtin.RegisterDeclarativeValidation[MutatingWebhookConfiguration](scheme)
	builtin.RegisterDeclarativeValidation[ValidatingWebhookConfiguration](scheme)
	return nil
}

// ExcludedResources returns the resources that no webhook intercepts. They are the token and access reviews, which clients need
// even while a webhook is down.
func ExcludedResources() []schema.GroupResource {
	if !utilfeature.DefaultFeatureGate.Enabled(features.ExcludeAdmissionWebhookVirtualResources) {
		return nil
	}
	return exclusion.Excluded()
}

// ValidateMutating validates a configuration. The old argument is nil on create.
func ValidateMutating(configuration, old *MutatingWebhookConfiguration) field.ErrorList {
	var converted, convertedOld internal.MutatingWebhookConfiguration
	if err := convertMutating(configuration, &converted); err != nil {
		return conversionError(err)
	}
	if old == nil {
		return append(validation.ValidateMutatingWebhookConfiguration(&converted), validateReservedName(configuration.Name)...)
	}
	if err := convertMutating(old, &convertedOld); err != nil {
		return conversionError(err)
	}
	return validation.ValidateMutatingWebhookConfigurationUpdate(&converted, &convertedOld)
}

// MutatingWarnings returns the warnings for a valid configuration.
func MutatingWarnings(configuration *MutatingWebhookConfiguration) []string {
	var converted internal.MutatingWebhookConfiguration
	if err := convertMutating(configuration, &converted); err != nil {
		return nil // validation reports the error
	}
	return append(validation.WarningsForStaticSuffix(configuration.Name), validation.WarningsForMutatingWebhookRules(converted.Webhooks, ExcludedResources())...)
}

func convertMutating(in *MutatingWebhookConfiguration, out *internal.MutatingWebhookConfiguration) error {
	return upstream.Convert_v1_MutatingWebhookConfiguration_To_admissionregistration_MutatingWebhookConfiguration(in, out, nil)
}

// ValidateValidating validates a configuration. The old argument is nil on create.
func ValidateValidating(configuration, old *ValidatingWebhookConfiguration) field.ErrorList {
	var converted, convertedOld internal.ValidatingWebhookConfiguration
	if err := convertValidating(configuration, &converted); err != nil {
		return conversionError(err)
	}
	if old == nil {
		return append(validation.ValidateValidatingWebhookConfiguration(&converted), validateReservedName(configuration.Name)...)
	}
	if err := convertValidating(old, &convertedOld); err != nil {
		return conversionError(err)
	}
	return validation.ValidateValidatingWebhookConfigurationUpdate(&converted, &convertedOld)
}

// ValidatingWarnings returns the warnings for a valid configuration.
func ValidatingWarnings(configuration *ValidatingWebhookConfiguration) []string {
	var converted internal.ValidatingWebhookConfiguration
	if err := convertValidating(configuration, &converted); err != nil {
		return nil // validation reports the error
	}
	return append(validation.WarningsForStaticSuffix(configuration.Name), validation.WarningsForValidatingWebhookRules(converted.Webhooks, ExcludedResources())...)
}

func convertValidating(in *ValidatingWebhookConfiguration, out *internal.ValidatingWebhookConfiguration) error {
	return upstream.Convert_v1_ValidatingWebhookConfiguration_To_admissionregistration_ValidatingWebhookConfiguration(in, out, nil)
}

// validateReservedName rejects the name suffix that is reserved for configurations in manifest files.
func validateReservedName(name string) field.ErrorList {
	if !utilfeature.DefaultFeatureGate.Enabled(features.ManifestBasedAdmissionControlConfig) {
		return nil
	}
	return validation.ValidateStaticSuffix(name, field.NewPath("metadata", "name"))
}

func conversionError(err error) field.ErrorList {
	return field.ErrorList{field.InternalError(field.NewPath("webhooks"), err)}
}
