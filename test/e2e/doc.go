// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package e2e tests Pinnace in kind clusters, with the commands in the documentation. See docs/development/testing.md#end-to-end-tests.
package e2e
