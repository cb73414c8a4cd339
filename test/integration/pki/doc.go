// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package pki tests the private CA in standalone mode: issuance, enrollment, ACME, revocation and CA rotation.
package pki
