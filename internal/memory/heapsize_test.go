// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package memory

import (
	"testing"
	"time"
)

func TestOf(t *testing.T) {
	for name, c := range map[string]struct{ got, want int64 }{
		"string":      {SizeOf("abc"), 3},
		"bytes":       {SizeOf(make([]byte, 100)), 100},
		"pointer":     {SizeOf(new(int32(1))), 4},
		"nil pointer": {SizeOf((*int32)(nil)), 0},
		"map":         {SizeOf(map[int32]int32{1: 2}), 16},
		"struct":      {SizeOf(struct{ a, b string }{"a", "bc"}), 3},
		"time":        {SizeOf(time.Now()), 0},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %d, want %d", name, c.got, c.want)
		}
	}
}
