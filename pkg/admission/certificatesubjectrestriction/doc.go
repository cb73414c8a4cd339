// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificatesubjectrestriction rejects CSRs for API server client certificates in the system:masters group.
// It matches kube-apiserver's CertificateSubjectRestriction plugin.
package certificatesubjectrestriction
