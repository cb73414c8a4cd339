// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package architecture tests the module's import rules, package names, code style and documentation.
package architecture
