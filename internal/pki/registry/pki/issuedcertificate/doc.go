// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package issuedcertificate implements the REST strategy and table columns for IssuedCertificates.
package issuedcertificate
