// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package lifecycle tests a running server: startup, shutdown, crashes, health checks, metrics, storage and
// resource limits.
package lifecycle
