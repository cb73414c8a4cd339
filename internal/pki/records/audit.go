// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"strings"

	"k8s.io/apiserver/pkg/audit"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// AuditNames adds the signer and the names of a certificate, a request or a token to the audit event. It truncates the
// names as a record does.
func AuditNames(ctx context.Context, signerName, subject string, sans []string) {
	audit.AddAuditAnnotations(ctx,
		"pki.pinnace.dev/signer", signerName,
		"pki.pinnace.dev/subject", truncate(subject),
		"pki.pinnace.dev/subject-alt-names", strings.Join(truncateSANs(sans), ","))
}

// AuditIssued describes a certificate in the audit event of the request that releases it.
func AuditIssued(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) {
	spec := record.Spec
	AuditNames(ctx, spec.SignerName, spec.Subject, spec.SubjectAltNames)
	audit.AddAuditAnnotations(ctx, "pki.pinnace.dev/serial-number", spec.SerialNumber, "pki.pinnace.dev/requester", spec.Requester)
}
