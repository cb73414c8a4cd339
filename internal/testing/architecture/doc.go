// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package architecture tests the module's import rules, package names and documentation.
// .golangci.yml repeats the import rules, so that editors report violations.
package architecture
