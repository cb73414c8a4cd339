// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package stack pre-grows goroutine stacks to avoid repeated copying.
//
// Deprecated: Pinnace does not use this package, because its effect depends on the compiler. Remove the calls; they do not
// affect behavior.
package stack

// ForRequest has the stack of the caller's goroutine grow to what a request needs, some 22 KiB. It's to be called while there is little on it.
func ForRequest() { large(false) }

// ForObject does the same for what decodes an object, with 10 KiB.
func ForObject() { middle(false) }

// A frame has room for all that the function may use, and what it doesn't use isn't cleared.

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
