// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authorization

import (
	"fmt"

	authorizationv1 "k8s.io/api/authorization/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// ValidateSubjectAccessReview validates a SubjectAccessReview. It matches pkg/apis/authorization/validation in
// k8s.io/kubernetes.
func ValidateSubjectAccessReview(review *authorizationv1.SubjectAccessReview) field.ErrorList {
	errs := validateSpec(&review.Spec)
	if !isEmpty(review.ObjectMeta) {
		errs = append(errs, field.Invalid(field.NewPath("metadata"), review.ObjectMeta, "must be empty"))
	}
	return errs
}

// ValidateSelfSubjectAccessReview validates a SelfSubjectAccessReview.
func ValidateSelfSubjectAccessReview(review *authorizationv1.SelfSubjectAccessReview) field.ErrorList {
	errs := validateAction(review.Spec.ResourceAttributes, review.Spec.NonResourceAttributes, nil)
	if !isEmpty(review.ObjectMeta) {
		errs = append(errs, field.Invalid(field.NewPath("metadata"), review.ObjectMeta, "must be empty"))
	}
	return errs
}

// ValidateLocalSubjectAccessReview validates a LocalSubjectAccessReview.
func ValidateLocalSubjectAccessReview(review *authorizationv1.LocalSubjectAccessReview) field.ErrorList {
	errs := validateSpec(&review.Spec)
	meta := review.ObjectMeta
	meta.Namespace = ""
	if !isEmpty(meta) {
		errs = append(errs, field.Invalid(field.NewPath("metadata"), review.ObjectMeta, "must be empty except for namespace"))
	}
	if resource := review.Spec.ResourceAttributes; resource != nil && resource.Namespace != review.Namespace {
		errs = append(errs, field.Invalid(field.NewPath("spec.resourceAttributes.namespace"), resource.Namespace, "must match metadata.namespace"))
	}
	if path := review.Spec.NonResourceAttributes; path != nil {
		errs = append(errs, field.Invalid(field.NewPath("spec.nonResourceAttributes"), toInternalType(path), "disallowed on this kind of request"))
	}
	return errs
}

// toInternalType copies the attributes into a struct without JSON tags, like kube-apiserver's internal type. Error messages then
// contain the same JSON as kube-apiserver's.
func toInternalType(path *authorizationv1.NonResourceAttributes) any {
	if path == nil {
		return path
	}
	return struct{ Path, Verb string }{path.Path, path.Verb}
}

func isEmpty(meta metav1.ObjectMeta) bool {
	// Ignore managedFields, because the request handler sets them.
	meta.ManagedFields = nil
	return apiequality.Semantic.DeepEqual(metav1.ObjectMeta{}, meta)
}

// maxErrors is the number of errors after which validation skips the remaining selector requirements. This bounds memory use,
// because an error is larger than the requirement that caused it. A response never includes more errors than this anyway.
const maxErrors = 3000

func validateSpec(spec *authorizationv1.SubjectAccessReviewSpec) field.ErrorList {
	var errs field.ErrorList
	if spec.User == "" && len(spec.Groups) == 0 {
		errs = append(errs, field.Invalid(field.NewPath("spec", "user"), spec.User, "at least one of user or group must be specified"))
	}
	return validateAction(spec.ResourceAttributes, spec.NonResourceAttributes, errs)
}

// validateAction validates the resource or non-resource attributes. subjectErrs holds the errors that the caller found in the
// user and groups. validateAction merges them into its result, so that the order of errors matches upstream's.
func validateAction(resource *authorizationv1.ResourceAttributes, path *authorizationv1.NonResourceAttributes, subjectErrs field.ErrorList) field.ErrorList {
	var errs field.ErrorList
	if (resource == nil) == (path == nil) {
		errs = append(errs, field.Invalid(field.NewPath("spec"), toInternalType(path), "exactly one of nonResourceAttributes or resourceAttributes must be specified"))
	}
	errs = append(errs, subjectErrs...)
	if resource == nil {
		return errs
	}
	at := field.NewPath("spec.resourceAttributes")
	if selector := resource.FieldSelector; selector != nil {
		at := at.Child("fieldSelector")
		errs = append(errs, validateRawSelectorOrRequirements(selector.RawSelector, len(selector.Requirements), at)...)
		for i, requirement := range selector.Requirements {
			if len(errs) >= maxErrors {
				break
			}
			// Allow unknown operators, because a newer client may use some that this server does not know.
			options := metav1validation.FieldSelectorValidationOptions{AllowUnknownOperatorInRequirement: true}
			errs = append(errs, metav1validation.ValidateFieldSelectorRequirement(requirement, options, at.Child("requirements").Index(i))...)
		}
	}
	if selector := resource.LabelSelector; selector != nil {
		at := at.Child("labelSelector")
		errs = append(errs, validateRawSelectorOrRequirements(selector.RawSelector, len(selector.Requirements), at)...)
		for i, requirement := range selector.Requirements {
			if len(errs) >= maxErrors {
				break
			}
			options := metav1validation.LabelSelectorValidationOptions{AllowUnknownOperatorInRequirement: true}
			errs = append(errs, metav1validation.ValidateLabelSelectorRequirement(requirement, options, at.Child("requirements").Index(i))...)
		}
	}
	return errs
}

func validateRawSelectorOrRequirements(raw string, requirements int, at *field.Path) field.ErrorList {
	switch {
	case raw != "" && requirements > 0:
		return field.ErrorList{field.Invalid(at.Child("rawSelector"), raw, "may not specified at the same time as requirements")}
	case raw == "" && requirements == 0:
		return field.ErrorList{field.Required(at.Child("requirements"), fmt.Sprintf("when %s is specified, requirements or rawSelector is required", at))}
	default:
		return nil
	}
}
