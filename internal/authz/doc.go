// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package authz authorizes requests to a standalone server, and checks the approve and sign permissions on signers.
package authz
