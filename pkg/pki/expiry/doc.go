// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package expiry exports the expiration times of the server's certificates as one metric, in standalone and aggregated mode.
package expiry
