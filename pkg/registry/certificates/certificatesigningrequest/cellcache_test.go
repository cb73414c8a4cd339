// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"context"
	"fmt"
	"runtime"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

func (c *cellCache) size() int {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return len(c.rows)
}

func TestCellCacheIsBoundedAndDropsUnusedRows(t *testing.T) {
	cache, stored := newCellCache(), fmt.Appendf(nil, "%64s", "the request of a stored CSR")
	cache.get(stored, nil)
	chains := make([][]byte, maxCachedRows+1)
	for i := range chains {
		chains[i] = fmt.Appendf(nil, "%64d", i)
		cache.get(stored, chains[i])
	}
	if got := cache.size(); got != maxCachedRows {
		t.Errorf("got %d rows, want the limit of %d", got, maxCachedRows)
	}
	clear(chains)
	err := wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, wait.ForeverTestTimeout, true, func(context.Context) (bool, error) {
		runtime.GC()
		return cache.size() == 1, nil
	})
	if err != nil {
		t.Errorf("got %d rows, want only that of the stored CSR", cache.size())
	}
	runtime.KeepAlive(stored)
}
