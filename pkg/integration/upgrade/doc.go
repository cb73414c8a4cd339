// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package upgrade tests that the server opens the data directory and serving Secret that the last release wrote.
//
// "make update-compat" runs the released binary on testdata/objects.yaml and testdata/signers.yaml, and records the
// results in testdata/*.zip. The private keys in those archives are used only by these tests.
package upgrade
