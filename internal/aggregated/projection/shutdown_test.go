// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"testing"
	"time"
)

func TestRetriesOutlastShutdown(t *testing.T) {
	for _, delay := range []time.Duration{0, 10 * time.Second, 15 * time.Second} {
		if total := time.Duration(clientRetries*retryAfter(delay)) * time.Second; total <= delay {
			t.Errorf("clients give up after %s of a delay of %s", total, delay)
		}
	}
}
