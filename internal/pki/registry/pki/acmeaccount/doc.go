// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package acmeaccount implements the strategy for ACMEAccounts.
package acmeaccount
