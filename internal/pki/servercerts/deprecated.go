// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

// Terms describes a certificate to create.
//
// Deprecated: Use CertificateConfig.
type Terms = CertificateConfig
