// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package acmeorder implements the strategy for ACMEOrders.
package acmeorder
