// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package integration is empty. It exists only so that imports from earlier releases still compile.
//
// Deprecated: The tests are in test/integration.
package integration
