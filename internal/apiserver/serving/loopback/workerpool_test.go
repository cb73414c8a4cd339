// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package loopback

import (
	"testing"
	"testing/synctest"
	"time"
)

// synctest also fails the test if the nested task deadlocks or a worker never exits.
func TestPool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool, nested := make(workerPool), make(chan struct{})
		pool.Go(func() {
			pool.Go(func() { close(nested) })
			<-nested
		})
		synctest.Wait()
		select {
		case pool <- func() {}:
		default:
			t.Error("no worker is waiting for another task")
		}
		time.Sleep(2 * idleTimeout)
	})
}
