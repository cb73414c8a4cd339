// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package paging

import "testing"

func TestPager(t *testing.T) {
	for _, test := range []struct {
		objects, bytes int
		want           int64
	}{{0, 0, 500}, {5000, 1024, 500}, {20_000, 1024, 2000}, {100_000, 1024, 5000}, {100_000, 16 << 10, 1024}, {100_000, 1 << 20, 500}} {
		var pager Pager
		for range test.objects {
			pager.Add(test.bytes)
		}
		if got := pager.Limit(); got != test.want {
			t.Errorf("after %d objects of %d bytes: got %d, want %d", test.objects, test.bytes, got, test.want)
		}
	}
}
