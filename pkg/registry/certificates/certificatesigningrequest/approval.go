// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/clock"
)

// ApprovalStrategy implements updates to /approval, which approve or deny a CSR. The CertificateApproval admission
// plugin checks that the user may approve for the signer.
type ApprovalStrategy struct {
	Strategy
	clock clock.PassiveClock
}

// NewApprovalStrategy returns the strategy for /approval. The clock is used to fill in missing condition timestamps.
func NewApprovalStrategy(main Strategy, clk clock.PassiveClock) ApprovalStrategy {
	return ApprovalStrategy{Strategy: main, clock: clk}
}

// PrepareForUpdate discards changes to the spec and the certificate, and fills in missing condition timestamps.
func (s ApprovalStrategy) PrepareForUpdate(_ context.Context, newCSR, oldCSR *certificatesv1.CertificateSigningRequest) {
	fillConditionTimes(s.clock, newCSR.Status.Conditions, oldCSR.Status.Conditions)
	newCSR.Spec = oldCSR.Spec
	newCSR.Status.Certificate = oldCSR.Status.Certificate
}

// ValidateUpdate validates the changes to the conditions.
func (s ApprovalStrategy) ValidateUpdate(_ context.Context, newCSR, oldCSR *certificatesv1.CertificateSigningRequest) field.ErrorList {
	return s.validation.ApprovalUpdate(newCSR, oldCSR)
}
