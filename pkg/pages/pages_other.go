// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package pages

// LeaveProgram has an effect only on Linux.
func LeaveProgram() error { return nil }

// LeaveShared has an effect only on Linux.
func LeaveShared(string) error { return nil }
