// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package stack

// ForRequest does nothing.
func ForRequest() {}

// ForObject does nothing.
func ForObject() {}
