// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package signer issues certificates for approved CertificateSigningRequests, or sets the Failed condition, as
// kube-controller-manager's signers do. It leaves CSRs for unconfigured signer names to external signers.
package signer
