// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package stack_test

import (
	"testing"

	"github.com/pinnace-io/pinnace/pkg/stack"
)

// deep recurses to the given depth, to simulate the call stack of a request's handlers.
//
//go:noinline
func deep(frames int) (last byte) {
	var space [128]byte
	if frames > 0 {
		space[frames%len(space)] = deep(frames - 1)
	}
	return space[0]
}

func BenchmarkForRequest(b *testing.B) {
	for name, begin := range map[string]func(){"grown at once": stack.ForRequest, "grown as needed": func() {}} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				done := make(chan byte)
				go func() {
					begin()
					done <- deep(100)
				}()
				<-done
			}
		})
	}
}
