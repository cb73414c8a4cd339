// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificateapproval is an admission plugin that matches kube-apiserver's CertificateApproval plugin. To approve or deny
// a CertificateSigningRequest, a user must have the "approve" permission on its signer (KEP-1513).
package certificateapproval
