// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificateissuance implements the REST strategy for CertificateIssuances.
package certificateissuance
