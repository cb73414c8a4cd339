// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pages

// LeaveProgram does nothing.
func LeaveProgram() error { return nil }

// LeaveShared does nothing.
func LeaveShared(string) error { return nil }
