// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"context"
	"fmt"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/api/safe"
	declarative "k8s.io/apimachinery/pkg/api/validate"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// RegisterValidations registers the declarative validation of CSRs and ClusterTrustBundles. For a CSR, it checks the
// metadata and that Approved and Denied are mutually exclusive. It runs after the hand-written validation, and an
// error from a beta rule replaces the hand-written error with the same type, field and origin.
//
// It matches pkg/apis/certificates/v1/zz_generated.validations.go in k8s.io/kubernetes.
func RegisterValidations(scheme *runtime.Scheme) error {
	rules := csrRules{approval: declarative.NewUnionMembership(
		declarative.NewUnionMember(`conditions[{"type": "Approved"}]`),
		declarative.NewUnionMember(`conditions[{"type": "Denied"}]`),
	)}
	scheme.AddValidationFunc((*certificatesv1.CertificateSigningRequest)(nil),
		func(ctx context.Context, op operation.Operation, obj, oldObj any) field.ErrorList {
			switch endpoint := op.Request.SubresourcePath(); endpoint {
			case "/", "/approval", "/status":
				// The scheme dispatches on the Go type, so the assertion is safe. oldObj is nil on create.
				return rules.validate(ctx, op, obj.(*certificatesv1.CertificateSigningRequest), safe.Cast[*certificatesv1.CertificateSigningRequest](oldObj))
			default:
				return field.ErrorList{field.InternalError(nil, fmt.Errorf("no validation found for %T, subresource: %v", obj, endpoint))}
			}
		})
	scheme.AddValidationFunc((*certificatesv1.ClusterTrustBundle)(nil),
		func(ctx context.Context, op operation.Operation, obj, oldObj any) field.ErrorList {
			return validateBundleDeclaratively(ctx, op, obj.(*certificatesv1.ClusterTrustBundle), safe.Cast[*certificatesv1.ClusterTrustBundle](oldObj))
		})
	return nil
}

// validateBundleDeclaratively runs the declarative validation of a ClusterTrustBundle. It validates the metadata and checks that
// spec.signerName is unchanged. old is nil on create.
func validateBundleDeclaratively(ctx context.Context, op operation.Operation, bundle, old *certificatesv1.ClusterTrustBundle) field.ErrorList {
	if old == nil {
		return metav1validation.Validate_ObjectMeta(ctx, op, field.NewPath("metadata"), &bundle.ObjectMeta, nil)
	}
	errs := metav1validation.Validate_ObjectMeta(ctx, op, field.NewPath("metadata"), &bundle.ObjectMeta, &old.ObjectMeta)
	if signer, oldSigner := &bundle.Spec.SignerName, &old.Spec.SignerName; *signer != *oldSigner {
		errs = append(errs, declarative.Immutable(ctx, op, field.NewPath("spec", "signerName"), signer, oldSigner).MarkAlpha().MarkShortCircuit()...)
	}
	return errs
}

type csrRules struct {
	// approval defines Approved and Denied as mutually exclusive. Its member names appear in error messages.
	approval *declarative.UnionMembership
}

// validate applies the rules to csr. oldCSR is nil on create. On update, each rule skips unchanged fields.
func (r csrRules) validate(ctx context.Context, op operation.Operation, csr, oldCSR *certificatesv1.CertificateSigningRequest) field.ErrorList {
	var (
		root          *field.Path
		oldMeta       *metav1.ObjectMeta
		oldConditions []certificatesv1.CertificateSigningRequestCondition
	)
	if oldCSR != nil {
		oldMeta, oldConditions = &oldCSR.ObjectMeta, oldCSR.Status.Conditions
	}
	errs := metav1validation.Validate_ObjectMeta(ctx, op, root.Child("metadata"), &csr.ObjectMeta, oldMeta)
	return append(errs, declarative.ZeroOrOneOfUnion(ctx, op, root.Child("status", "conditions"),
		csr.Status.Conditions, oldConditions, r.approval,
		contains(certificatesv1.CertificateApproved), contains(certificatesv1.CertificateDenied)).MarkBeta()...)
}

func contains(conditionType certificatesv1.RequestConditionType) declarative.ExtractorFn[[]certificatesv1.CertificateSigningRequestCondition, bool] {
	return func(conditions []certificatesv1.CertificateSigningRequestCondition) bool {
		return hasCondition(conditions, conditionType)
	}
}
