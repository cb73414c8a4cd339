// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import certificatesv1 "k8s.io/api/certificates/v1"

// tolerances lists the validation errors that an update may keep because the stored object already has them. An object
// can predate a rule, and that must not block unrelated changes. The zero value tolerates nothing.
type tolerances struct {
	// legacySignerName allows "kubernetes.io/legacy-unknown".
	legacySignerName bool
	// unknownUsages allows usages outside the known set.
	unknownUsages           bool
	duplicateUsages         bool
	emptyConditionType      bool
	duplicateConditionTypes bool
	bothApprovedAndDenied   bool
	// arbitraryCertificate allows anything in status.certificate.
	arbitraryCertificate bool
}

func tolerancesFor(oldCSR *certificatesv1.CertificateSigningRequest) tolerances {
	conditions := oldCSR.Status.Conditions
	return tolerances{
		legacySignerName:        oldCSR.Spec.SignerName == LegacyUnknownSignerName,
		unknownUsages:           hasUnknownUsage(oldCSR.Spec.Usages),
		duplicateUsages:         hasDuplicateUsage(oldCSR.Spec.Usages),
		emptyConditionType:      hasCondition(conditions, ""),
		duplicateConditionTypes: hasDuplicateConditionType(conditions),
		bothApprovedAndDenied:   hasCondition(conditions, certificatesv1.CertificateApproved) && hasCondition(conditions, certificatesv1.CertificateDenied),
		arbitraryCertificate:    checkCertificate(oldCSR.Status.Certificate) != nil,
	}
}
