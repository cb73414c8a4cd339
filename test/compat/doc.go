// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package compat tests that the Go programs of the last release compile with the current code: its examples, the module that its
// "registry-gen init" wrote, and the programs in its user documentation.
//
// "make update-compat" records that module in testdata. breaks.yaml lists the deliberate breaks, also those of commands and flags.
package compat
