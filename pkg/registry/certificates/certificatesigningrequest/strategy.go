// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"context"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	genericapirequest "k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for CSRs. An update can change only metadata.
type Strategy struct {
	strategy.Base[*certificatesv1.CertificateSigningRequest]
	validation certificates.Validation // shared with the subresource strategies
}

// NewStrategy returns the strategy for CSRs.
func NewStrategy() Strategy {
	return Strategy{validation: certificates.NewValidation()}
}

// PrepareForCreate clears the status and replaces the requestor's identity in the spec with the authenticated user. If
// ctx has no user, the identity is empty.
func (Strategy) PrepareForCreate(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) {
	setRequestor(ctx, &csr.Spec)
	// A client must not be able to create an approved CSR.
	csr.Status = certificatesv1.CertificateSigningRequestStatus{
		Conditions: []certificatesv1.CertificateSigningRequestCondition{},
	}
}

// Validate validates a new CSR, including the signature of spec.request.
func (s Strategy) Validate(_ context.Context, csr *certificatesv1.CertificateSigningRequest) field.ErrorList {
	return s.validation.Create(csr)
}

// PrepareForUpdate discards changes to the spec and the status.
func (Strategy) PrepareForUpdate(_ context.Context, newCSR, oldCSR *certificatesv1.CertificateSigningRequest) {
	newCSR.Spec = oldCSR.Spec
	newCSR.Status = oldCSR.Status
}

// ValidateUpdate validates an update of a CSR.
func (s Strategy) ValidateUpdate(_ context.Context, newCSR, oldCSR *certificatesv1.CertificateSigningRequest) field.ErrorList {
	return s.validation.Update(newCSR, oldCSR)
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }

func setRequestor(ctx context.Context, spec *certificatesv1.CertificateSigningRequestSpec) {
	spec.Username, spec.UID, spec.Groups, spec.Extra = "", "", nil, nil
	requestor, ok := genericapirequest.UserFrom(ctx)
	if !ok {
		return
	}
	spec.Username = requestor.GetName()
	spec.UID = requestor.GetUID()
	spec.Groups = slices.Clone(requestor.GetGroups())
	if extra := requestor.GetExtra(); len(extra) > 0 {
		spec.Extra = make(map[string]certificatesv1.ExtraValue, len(extra))
		for key, values := range extra {
			spec.Extra[key] = slices.Clone(values)
		}
	}
}
