// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authorization

import (
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/validation"
)

// ValidateSubjectAccessReview validates a SubjectAccessReview.
func ValidateSubjectAccessReview(review *authorizationv1.SubjectAccessReview) field.ErrorList {
	bounded := *review
	bounded.Spec.ResourceAttributes = boundErrors(review.Spec.ResourceAttributes)
	return validation.SubjectAccessReview.Create(&bounded)
}

// ValidateSelfSubjectAccessReview validates a SelfSubjectAccessReview.
func ValidateSelfSubjectAccessReview(review *authorizationv1.SelfSubjectAccessReview) field.ErrorList {
	bounded := *review
	bounded.Spec.ResourceAttributes = boundErrors(review.Spec.ResourceAttributes)
	return validation.SelfSubjectAccessReview.Create(&bounded)
}

// ValidateLocalSubjectAccessReview validates a LocalSubjectAccessReview.
func ValidateLocalSubjectAccessReview(review *authorizationv1.LocalSubjectAccessReview) field.ErrorList {
	bounded := *review
	bounded.Spec.ResourceAttributes = boundErrors(review.Spec.ResourceAttributes)
	return validation.LocalSubjectAccessReview.Create(&bounded)
}

// maxErrors is the most errors that a response includes.
const maxErrors = 3000

// boundErrors returns a copy without the selector requirements that follow the first maxErrors errors. This bounds
// memory use: an error is larger than the requirement that caused it, and every user may send a review.
func boundErrors(attributes *authorizationv1.ResourceAttributes) *authorizationv1.ResourceAttributes {
	if attributes == nil {
		return nil
	}
	bounded := *attributes
	if bounded.FieldSelector != nil {
		s := *bounded.FieldSelector
		s.Requirements = untilMaxErrors(s.Requirements, metav1validation.ValidateFieldSelectorRequirement,
			metav1validation.FieldSelectorValidationOptions{AllowUnknownOperatorInRequirement: true})
		bounded.FieldSelector = &s
	}
	if bounded.LabelSelector != nil {
		s := *bounded.LabelSelector
		s.Requirements = untilMaxErrors(s.Requirements, metav1validation.ValidateLabelSelectorRequirement,
			metav1validation.LabelSelectorValidationOptions{AllowUnknownOperatorInRequirement: true})
		bounded.LabelSelector = &s
	}
	return &bounded
}

func untilMaxErrors[R, O any](requirements []R, validate func(R, O, *field.Path) field.ErrorList, options O) []R {
	count := 0
	for i, requirement := range requirements {
		count += len(validate(requirement, options, nil))
		if count >= maxErrors {
			return requirements[:i+1]
		}
	}
	return requirements
}
