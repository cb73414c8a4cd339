// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package heapsize

import (
	"testing"
	"time"
)

func TestOf(t *testing.T) {
	for name, c := range map[string]struct{ got, want int64 }{
		"string":      {Of("abc"), 3},
		"bytes":       {Of(make([]byte, 100)), 100},
		"pointer":     {Of(new(int32(1))), 4},
		"nil pointer": {Of((*int32)(nil)), 0},
		"map":         {Of(map[int32]int32{1: 2}), 16},
		"struct":      {Of(struct{ a, b string }{"a", "bc"}), 3},
		"time":        {Of(time.Now()), 0},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %d, want %d", name, c.got, c.want)
		}
	}
}
