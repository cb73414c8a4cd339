// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/clock"
)

// StatusStrategy implements updates to /status, where a signer stores the certificate or a Failed condition.
type StatusStrategy struct {
	Strategy
	clock clock.PassiveClock
}

// NewStatusStrategy returns the strategy for /status. The clock is used to fill in missing condition timestamps.
func NewStatusStrategy(main Strategy, clk clock.PassiveClock) StatusStrategy {
	return StatusStrategy{Strategy: main, clock: clk}
}

// PrepareForUpdate discards changes to the spec and to existing Approved and Denied conditions, and fills in missing condition
// timestamps. If the update adds or removes one of those conditions, validation rejects it later.
func (s StatusStrategy) PrepareForUpdate(_ context.Context, newCSR, oldCSR *certificatesv1.CertificateSigningRequest) {
	newCSR.Spec = oldCSR.Spec
	keepConditions(newCSR.Status.Conditions, oldCSR.Status.Conditions, certificatesv1.CertificateApproved)
	keepConditions(newCSR.Status.Conditions, oldCSR.Status.Conditions, certificatesv1.CertificateDenied)
	fillConditionTimes(s.clock, newCSR.Status.Conditions, oldCSR.Status.Conditions)
}

// ValidateUpdate validates the changes to the certificate and the conditions.
func (s StatusStrategy) ValidateUpdate(_ context.Context, newCSR, oldCSR *certificatesv1.CertificateSigningRequest) field.ErrorList {
	return s.validation.StatusUpdate(newCSR, oldCSR)
}
