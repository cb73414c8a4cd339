// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package manifests is empty. It remains because its import path was released.
//
// Deprecated: The tests are in test/integration/manifests.
package manifests
