// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package revocation tests the records of issued certificates, revocation, CRLs and CA rotation in standalone mode.
package revocation
