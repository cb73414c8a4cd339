// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificateissuance implements the REST strategy for CertificateIssuances.
//
// This package is frozen: its exported names keep working, but it gets no new ones.
package certificateissuance
