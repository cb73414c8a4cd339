// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificaterequests

import (
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
)

// AwaitedAnnotation with the value "true" marks a CSR whose requester may collect the result days later. If such a CSR
// is approved manually, the cleaner keeps its certificate or failure for longer.
const AwaitedAnnotation = "pinnace.dev/awaited"

// State is how far a request has come.
type State string

// A request is in one of these. Denied comes before all others, as it does for upstream's signers.
const (
	// Pending requests wait for somebody to approve or deny them.
	Pending State = "pending"
	// Denied requests get no certificate.
	Denied State = "denied"
	// Failed requests have been refused by their signer.
	Failed State = "failed"
	// Unissued requests are approved, and wait for their signer.
	Unissued State = "unissued"
	// Issued requests have their certificate.
	Issued State = "issued"
)

// StateOf returns the state of a request, and since when it is in that. Where the time isn't known, it's that of the creation. An approver or a
// signer may have written any time, so it can be later than now.
func StateOf(csr *certificatesv1.CertificateSigningRequest) (State, time.Time) {
	approved, denied, failed := condition(csr, certificatesv1.CertificateApproved), condition(csr, certificatesv1.CertificateDenied), condition(csr, certificatesv1.CertificateFailed)
	state, reason := Pending, (*certificatesv1.CertificateSigningRequestCondition)(nil)
	switch {
	case denied != nil:
		state, reason = Denied, denied
	case len(csr.Status.Certificate) > 0:
		state, reason = Issued, approved
	case failed != nil:
		state, reason = Failed, failed
	case approved != nil:
		state, reason = Unissued, approved
	}
	if reason == nil || reason.LastUpdateTime.IsZero() {
		return state, csr.CreationTimestamp.Time
	}
	return state, reason.LastUpdateTime.Time
}

// condition returns a condition that holds; nil if there is none. Those that are older than their field status have none.
func condition(csr *certificatesv1.CertificateSigningRequest, kind certificatesv1.RequestConditionType) *certificatesv1.CertificateSigningRequestCondition {
	for i := range csr.Status.Conditions {
		if c := &csr.Status.Conditions[i]; c.Type == kind && (c.Status == corev1.ConditionTrue || c.Status == "") {
			return c
		}
	}
	return nil
}
