// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package enrollmenttoken implements the REST strategy and table columns for EnrollmentTokens. The server's endpoint also checks
// the expiration time, the signer and the creator's permissions.
package enrollmenttoken
