// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package envtest tests the stand-ins of "pinnace envtest" with controller-runtime's envtest. Its module also pins the versions
// of controller-runtime and trust-manager whose suites "make test-envtest" runs on them, unchanged.
package envtest
