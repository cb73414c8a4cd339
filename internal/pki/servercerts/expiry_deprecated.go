// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

// Shown returns the metric that /metrics serves.
//
// Deprecated: Use Registered.
func Shown() ExpiryGauge { return RegisteredExpiryGauge() }
