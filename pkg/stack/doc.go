// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package stack used to pre-grow goroutine stacks.
//
// Deprecated: Its functions do nothing. Remove the calls.
package stack
