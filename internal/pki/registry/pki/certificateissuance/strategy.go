// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificateissuance

import (
	"cmp"
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage/names"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy validates CertificateIssuances. The server wraps the endpoint to sign them, because that performs I/O.
type Strategy struct {
	strategy.ReviewBase[*pkiv1alpha1.CertificateIssuance]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// Check generates the name if one is requested, and validates the request as a CSR. It takes the place of Validate, whose errors
// would name neither the kind nor the object.
func (Strategy) Check(ctx context.Context, issuance *pkiv1alpha1.CertificateIssuance) error {
	if issuance.Name == "" && issuance.GenerateName != "" {
		issuance.Name = names.SimpleNameGenerator.GenerateName(issuance.GenerateName)
	}
	issuance.ManagedFields, issuance.Status = nil, pkiv1alpha1.CertificateIssuanceStatus{}
	return ValidateCSR(ctx, issuance.Name, CSR(issuance))
}

// Review returns the request, which has no status yet.
func (Strategy) Review(_ context.Context, issuance *pkiv1alpha1.CertificateIssuance) (*pkiv1alpha1.CertificateIssuance, error) {
	return issuance, nil
}

// CSR returns the CSR that requests the same certificate. It shares memory with issuance.
func CSR(issuance *pkiv1alpha1.CertificateIssuance) *certificatesv1.CertificateSigningRequest {
	spec := issuance.Spec
	return &certificatesv1.CertificateSigningRequest{
		Name: cmp.Or(issuance.Name, "certificateissuance"), Labels: issuance.Labels, Annotations: issuance.Annotations,
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request: spec.Request, SignerName: spec.SignerName, Usages: spec.Usages, ExpirationSeconds: spec.ExpirationSeconds,
		},
	}
}

// ValidateCSR returns an API error about the named CertificateIssuance if its CSR is invalid.
func ValidateCSR(ctx context.Context, name string, csr *certificatesv1.CertificateSigningRequest) error {
	errs := certificates.Validation{}.Create(csr)
	for _, problem := range content.IsPathSegmentName(csr.Name) {
		errs = append(errs, field.Invalid(field.NewPath("metadata", "name"), csr.Name, problem))
	}
	if len(errs) == 0 {
		return nil
	}
	kind := schema.GroupKind{Kind: "CertificateIssuance"}
	if info, ok := request.RequestInfoFrom(ctx); ok {
		kind.Group = info.APIGroup
	}
	return apierrors.NewInvalid(kind, name, strategy.TruncateErrors(errs))
}
