// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package stack pre-grows goroutine stacks to avoid repeated copying.
//
// Deprecated: Pinnace does not use this package, because its effect depends on the compiler. Remove the calls; they do not
// affect behavior.
package stack

// ForRequest grows the calling goroutine's stack by about 22 KiB, enough for a request. Call it while the stack is shallow.
func ForRequest() { large(false) }

// ForObject is like ForRequest, with the 10 KiB needed to decode an object.
func ForObject() { middle(false) }

// The functions below declare a large array in a branch that never runs. This grows the stack without zeroing the memory.

//go:noinline
func large(use bool) {
	if use {
		var space [22 << 10]byte
		occupy(space[:])
	}
}

//go:noinline
func middle(use bool) {
	if use {
		var space [10 << 10]byte
		occupy(space[:])
	}
}

//go:noinline
func occupy([]byte) {}
