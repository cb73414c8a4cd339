// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package pages used to drop clean file-backed pages from the process's resident set.
//
// Deprecated: Its functions do nothing. The kernel reclaims such pages by itself.
package pages
