// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/objectmeta"
)

// The rules in this file match pkg/apis/rbac/validation in k8s.io/kubernetes. Errors marked with MarkCoveredByDeclarative have an
// equivalent rule in declarative.go. If that rule is enforced, its error replaces the one from this file.

// ValidateName validates the name of a role or binding. Any URL path segment is valid, such as "system:masters".
func ValidateName(name string, _ bool) []string {
	return content.IsPathSegmentName(name)
}

// ValidateRole validates a Role.
func ValidateRole(role *rbacv1.Role) field.ErrorList {
	errs := objectmeta.Validate(&role.ObjectMeta, true, ValidateName, field.NewPath("metadata"))
	return append(errs, validateRules(role.Rules, true)...)
}

// ValidateRoleUpdate validates an update of a Role.
func ValidateRoleUpdate(role, old *rbacv1.Role) field.ErrorList {
	return append(ValidateRole(role), objectmeta.ValidateUpdate(&role.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))...)
}

// ValidateClusterRole validates a new ClusterRole.
func ValidateClusterRole(role *rbacv1.ClusterRole) field.ErrorList {
	return validateClusterRole(role, metav1validation.LabelSelectorValidationOptions{})
}

// ValidateClusterRoleUpdate validates an update of a ClusterRole. If the old role already has an invalid aggregation selector,
// invalid label values in the matchExpressions of the new selectors are not reported individually.
func ValidateClusterRoleUpdate(role, old *rbacv1.ClusterRole) field.ErrorList {
	var options metav1validation.LabelSelectorValidationOptions
	if old.AggregationRule != nil {
		for i := range old.AggregationRule.ClusterRoleSelectors {
			errs := metav1validation.ValidateLabelSelector(&old.AggregationRule.ClusterRoleSelectors[i], metav1validation.LabelSelectorValidationOptions{}, nil)
			options.AllowInvalidLabelValueInSelector = options.AllowInvalidLabelValueInSelector || len(errs) > 0
		}
	}
	return append(validateClusterRole(role, options), objectmeta.ValidateUpdate(&role.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))...)
}

func validateClusterRole(role *rbacv1.ClusterRole, options metav1validation.LabelSelectorValidationOptions) field.ErrorList {
	errs := objectmeta.Validate(&role.ObjectMeta, false, ValidateName, field.NewPath("metadata"))
	errs = append(errs, validateRules(role.Rules, false)...)
	if role.AggregationRule == nil {
		return errs
	}
	path := field.NewPath("aggregationRule", "clusterRoleSelectors")
	if len(role.AggregationRule.ClusterRoleSelectors) == 0 {
		errs = append(errs, field.Required(path, "at least one clusterRoleSelector required if aggregationRule is non-nil"))
	}
	for i := range role.AggregationRule.ClusterRoleSelectors {
		selector := &role.AggregationRule.ClusterRoleSelectors[i]
		errs = append(errs, metav1validation.ValidateLabelSelector(selector, options, path.Index(i))...)
		if _, err := metav1.LabelSelectorAsSelector(selector); err != nil {
			errs = append(errs, field.Invalid(path.Index(i), nil, "invalid label selector."))
		}
	}
	return errs
}

// validateRules requires each rule to list either resources or non-resource URLs. Namespaced rules cannot list URLs.
func validateRules(rules []rbacv1.PolicyRule, namespaced bool) field.ErrorList {
	var errs field.ErrorList
	for i, rule := range rules {
		path := field.NewPath("rules").Index(i)
		if len(rule.Verbs) == 0 {
			errs = append(errs, field.Required(path.Child("verbs"), "verbs must contain at least one value").MarkCoveredByDeclarative())
		}
		if len(rule.NonResourceURLs) == 0 {
			if len(rule.APIGroups) == 0 {
				errs = append(errs, field.Required(path.Child("apiGroups"), "resource rules must supply at least one api group"))
			}
			if len(rule.Resources) == 0 {
				errs = append(errs, field.Required(path.Child("resources"), "resource rules must supply at least one resource"))
			}
			continue
		}
		if namespaced {
			errs = append(errs, field.Invalid(path.Child("nonResourceURLs"), rule.NonResourceURLs, "namespaced rules cannot apply to non-resource URLs"))
		}
		if len(rule.APIGroups) > 0 || len(rule.Resources) > 0 || len(rule.ResourceNames) > 0 {
			errs = append(errs, field.Invalid(path.Child("nonResourceURLs"), rule.NonResourceURLs, "rules cannot apply to both regular resources and non-resource URLs"))
		}
	}
	return errs
}

// ValidateRoleBinding validates a RoleBinding.
func ValidateRoleBinding(binding *rbacv1.RoleBinding) field.ErrorList {
	errs := objectmeta.Validate(&binding.ObjectMeta, true, ValidateName, field.NewPath("metadata"))
	errs = append(errs, validateRoleRef(binding.RoleRef, "Role", "ClusterRole")...)
	return append(errs, validateSubjects(binding.Subjects, true)...)
}

// ValidateRoleBindingUpdate validates an update of a RoleBinding.
func ValidateRoleBindingUpdate(binding, old *rbacv1.RoleBinding) field.ErrorList {
	errs := ValidateRoleBinding(binding)
	errs = append(errs, objectmeta.ValidateUpdate(&binding.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))...)
	return append(errs, validateRoleRefUnchanged(binding.RoleRef, old.RoleRef).MarkAlpha()...)
}

// ValidateClusterRoleBinding validates a ClusterRoleBinding.
func ValidateClusterRoleBinding(binding *rbacv1.ClusterRoleBinding) field.ErrorList {
	errs := objectmeta.Validate(&binding.ObjectMeta, false, ValidateName, field.NewPath("metadata"))
	errs = append(errs, validateRoleRef(binding.RoleRef, "ClusterRole")...)
	return append(errs, validateSubjects(binding.Subjects, false)...)
}

// ValidateClusterRoleBindingUpdate validates an update of a ClusterRoleBinding.
func ValidateClusterRoleBindingUpdate(binding, old *rbacv1.ClusterRoleBinding) field.ErrorList {
	errs := ValidateClusterRoleBinding(binding)
	errs = append(errs, objectmeta.ValidateUpdate(&binding.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))...)
	return append(errs, validateRoleRefUnchanged(binding.RoleRef, old.RoleRef)...)
}

func validateRoleRef(role rbacv1.RoleRef, kinds ...string) field.ErrorList {
	var errs field.ErrorList
	path := field.NewPath("roleRef")
	if role.APIGroup != rbacv1.GroupName {
		errs = append(errs, field.NotSupported(path.Child("apiGroup"), role.APIGroup, []string{rbacv1.GroupName}))
	}
	if !slices.Contains(kinds, role.Kind) {
		errs = append(errs, field.NotSupported(path.Child("kind"), role.Kind, kinds))
	}
	if role.Name == "" {
		return append(errs, field.Required(path.Child("name"), "").MarkCoveredByDeclarative())
	}
	return append(errs, validateReferredName(path.Child("name"), role.Name, ValidateName)...)
}

// internalRoleRef mirrors kube-apiserver's internal type, which has no JSON tags, so that error messages print the
// same JSON.
type internalRoleRef struct{ APIGroup, Kind, Name string }

func validateRoleRefUnchanged(role, old rbacv1.RoleRef) field.ErrorList {
	errs := apivalidation.ValidateImmutableField(internalRoleRef(role), internalRoleRef(old), field.NewPath("roleRef"))
	return errs.WithOrigin("immutable").MarkCoveredByDeclarative()
}

func validateSubjects(subjects []rbacv1.Subject, namespaced bool) field.ErrorList {
	var errs field.ErrorList
	for i, subject := range subjects {
		path := field.NewPath("subjects").Index(i)
		if subject.Name == "" {
			errs = append(errs, field.Required(path.Child("name"), "").MarkCoveredByDeclarative())
		}
		group := rbacv1.GroupName
		switch subject.Kind {
		case rbacv1.UserKind, rbacv1.GroupKind:
		case rbacv1.ServiceAccountKind:
			group = ""
			if subject.Name != "" {
				errs = append(errs, validateReferredName(path.Child("name"), subject.Name, apivalidation.ValidateServiceAccountName)...)
			}
		default:
			kinds := []string{rbacv1.ServiceAccountKind, rbacv1.UserKind, rbacv1.GroupKind}
			errs = append(errs, field.NotSupported(path.Child("kind"), subject.Kind, kinds))
			continue
		}
		if subject.APIGroup != group {
			errs = append(errs, field.NotSupported(path.Child("apiGroup"), subject.APIGroup, []string{group}))
		}
		// Only a ClusterRoleBinding must name a service account's namespace. A RoleBinding uses its own namespace by default.
		if subject.Kind == rbacv1.ServiceAccountKind && !namespaced && subject.Namespace == "" {
			errs = append(errs, field.Required(path.Child("namespace"), ""))
		}
	}
	return errs
}

func validateReferredName(path *field.Path, name string, validate apivalidation.ValidateNameFunc) field.ErrorList {
	var errs field.ErrorList
	for _, message := range validate(name, false) {
		errs = append(errs, field.Invalid(path, name, message))
	}
	return errs
}
