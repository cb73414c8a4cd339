// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificatesigningrequest implements the REST strategies and table columns for certificates.k8s.io/v1
// CertificateSigningRequests. Each endpoint can write only some fields:
//
//   - creation takes request, signerName, expirationSeconds and usages from the client, the requestor's identity from
//     the authenticated user, and leaves the status empty;
//   - the main endpoint changes metadata only;
//   - /status changes the certificate and every condition but the approvals (Approved and Denied);
//   - /approval changes conditions only.
//
// Changes to other fields are ignored, or rejected by the validation in pkg/apis/certificates.
// The rules are those of pkg/registry/certificates/certificates in k8s.io/kubernetes.
package certificatesigningrequest
