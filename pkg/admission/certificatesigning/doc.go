// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificatesigning is an admission plugin for updates to the status of a CertificateSigningRequest. To change the
// certificate or the conditions, a user needs the "sign" permission on the CSR's signer (KEP-1513). The plugin matches
// kube-apiserver's CertificateSigning plugin.
package certificatesigning
