// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
)

// AwaitedAnnotation with the value "true" marks a CSR whose requester may collect the result days later. If such a CSR is approved
// manually, the cleaner keeps it for longer after it is issued or fails.
const AwaitedAnnotation = "pinnace.dev/awaited"

// State is the stage of a CSR's lifecycle.
type State string

// These are the states of a CSR. As in kube-controller-manager's signers, Denied takes precedence over all other states.
const (
	// Pending CSRs are neither approved nor denied.
	Pending State = "pending"
	// Denied CSRs have the Denied condition.
	Denied State = "denied"
	// Failed CSRs were refused by their signer.
	Failed State = "failed"
	// Unissued CSRs are approved and have no certificate yet.
	Unissued State = "unissued"
	// Issued CSRs have a certificate.
	Issued State = "issued"
)

// StateOf returns a CSR's state and the time at which it entered that state. That time is the lastUpdateTime of the matching
// condition, and defaults to the creation time. For an issued CSR, the Approved condition is used. Clients can set
// lastUpdateTime, so the time may be in the future.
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

// condition returns the condition of the given type if its status is True, and nil otherwise. An empty status counts as True,
// because old objects predate the status field.
func condition(csr *certificatesv1.CertificateSigningRequest, kind certificatesv1.RequestConditionType) *certificatesv1.CertificateSigningRequestCondition {
	for i := range csr.Status.Conditions {
		if c := &csr.Status.Conditions[i]; c.Type == kind && (c.Status == corev1.ConditionTrue || c.Status == "") {
			return c
		}
	}
	return nil
}
