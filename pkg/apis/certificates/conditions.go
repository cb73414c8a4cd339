// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"fmt"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/diff"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// exclusionOrigin is the Origin of the hand-written error for a CSR that is both Approved and Denied. In responses, that error is
// replaced by the declarative validation error with the same Origin. See RegisterValidations.
const exclusionOrigin = "zeroOrOneOf"

// validateConditions validates each condition, and checks it against the earlier ones for duplicates and conflicts.
func validateConditions(conditions []certificatesv1.CertificateSigningRequestCondition, tolerated tolerances, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	seen := sets.New[certificatesv1.RequestConditionType]()
	for i, condition := range conditions {
		at := path.Index(i)
		if condition.Type == "" && !tolerated.emptyConditionType {
			errs = append(errs, field.Required(at.Child("type"), ""))
		}
		errs = append(errs, validateConditionStatus(condition, at.Child("status"))...)
		if opposite, ok := conflictingType(condition.Type); ok && !tolerated.bothApprovedAndDenied && seen.Has(opposite) {
			errs = append(errs, field.Invalid(path, condition.Type, "Approved and Denied conditions are mutually exclusive").
				WithOrigin(exclusionOrigin).MarkCoveredByDeclarative())
		}
		if !tolerated.duplicateConditionTypes && seen.Has(condition.Type) {
			errs = append(errs, field.Duplicate(at.Child("type"), condition.Type))
		}
		seen.Insert(condition.Type)
	}
	return errs
}

func validateConditionStatus(condition certificatesv1.CertificateSigningRequestCondition, path *field.Path) field.ErrorList {
	if condition.Status == "" {
		return field.ErrorList{field.Required(path, "")}
	}
	allowed := []corev1.ConditionStatus{corev1.ConditionFalse, corev1.ConditionTrue, corev1.ConditionUnknown}
	if slices.Contains(permanentTypes(), condition.Type) {
		allowed = []corev1.ConditionStatus{corev1.ConditionTrue}
	}
	if !slices.Contains(allowed, condition.Status) {
		return field.ErrorList{field.NotSupported(path, condition.Status, allowed)}
	}
	return nil
}

// permanentTypes returns the condition types that cannot be removed.
func permanentTypes() []certificatesv1.RequestConditionType {
	return append(approvalTypes(), certificatesv1.CertificateFailed)
}

// approvalTypes returns the condition types that only /approval may add or change.
func approvalTypes() []certificatesv1.RequestConditionType {
	return []certificatesv1.RequestConditionType{certificatesv1.CertificateApproved, certificatesv1.CertificateDenied}
}

// conflictingType returns the condition type that cannot coexist with conditionType. It returns false if there is no such type.
func conflictingType(conditionType certificatesv1.RequestConditionType) (certificatesv1.RequestConditionType, bool) {
	switch conditionType {
	case certificatesv1.CertificateApproved:
		return certificatesv1.CertificateDenied, true
	case certificatesv1.CertificateDenied:
		return certificatesv1.CertificateApproved, true
	}
	return "", false
}

// validateConditionRemoval forbids removing an Approved, Denied or Failed condition.
func validateConditionRemoval(newConditions, oldConditions []certificatesv1.CertificateSigningRequestCondition, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for _, conditionType := range permanentTypes() {
		if len(conditionsOfType(newConditions, conditionType)) < len(conditionsOfType(oldConditions, conditionType)) {
			errs = append(errs, field.Forbidden(path, fmt.Sprintf("updates may not remove a condition of type %q", conditionType)))
		}
	}
	return errs
}

// validateApprovalChange forbids adding or changing an Approved or Denied condition. Removal of these conditions is checked by
// validateConditionRemoval.
func validateApprovalChange(newConditions, oldConditions []certificatesv1.CertificateSigningRequestCondition, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for _, approval := range approvalTypes() {
		before, after := conditionsOfType(oldConditions, approval), conditionsOfType(newConditions, approval)
		switch {
		case len(after) < len(before):
		case len(after) > len(before):
			errs = append(errs, field.Forbidden(path, fmt.Sprintf("updates may not add a condition of type %q", approval)))
		case !equality.Semantic.DeepEqual(before, after):
			changes := diff.Diff(untagged(before), untagged(after))
			errs = append(errs, field.Forbidden(path, fmt.Sprintf("updates may not modify a condition of type %q\n%v", approval, changes)))
		}
	}
	return errs
}

func conditionsOfType(conditions []certificatesv1.CertificateSigningRequestCondition, conditionType certificatesv1.RequestConditionType) []certificatesv1.CertificateSigningRequestCondition {
	var found []certificatesv1.CertificateSigningRequestCondition
	for _, condition := range conditions {
		if condition.Type == conditionType {
			found = append(found, condition)
		}
	}
	return found
}

func hasCondition(conditions []certificatesv1.CertificateSigningRequestCondition, conditionType certificatesv1.RequestConditionType) bool {
	return slices.ContainsFunc(conditions, func(condition certificatesv1.CertificateSigningRequestCondition) bool {
		return condition.Type == conditionType
	})
}

func hasDuplicateConditionType(conditions []certificatesv1.CertificateSigningRequestCondition) bool {
	seen := sets.New[certificatesv1.RequestConditionType]()
	for _, condition := range conditions {
		seen.Insert(condition.Type)
	}
	return seen.Len() < len(conditions)
}

// untaggedCondition mirrors kube-apiserver's internal type, which has no JSON tags. The diff in an error message
// therefore uses Go field names and includes empty fields, as upstream's does.
type untaggedCondition struct {
	Type               certificatesv1.RequestConditionType
	Status             corev1.ConditionStatus
	Reason             string
	Message            string
	LastUpdateTime     metav1.Time
	LastTransitionTime metav1.Time
}

func untagged(conditions []certificatesv1.CertificateSigningRequestCondition) []untaggedCondition {
	shown := make([]untaggedCondition, len(conditions))
	for i, condition := range conditions {
		shown[i] = untaggedCondition(condition)
	}
	return shown
}
