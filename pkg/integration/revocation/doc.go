// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package revocation is empty. It exists only so that imports from earlier releases still compile.
//
// Deprecated: The tests are in test/integration/pki.
package revocation
