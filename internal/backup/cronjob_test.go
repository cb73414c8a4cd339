// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"testing"
	"time"
)

func TestLongestGap(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for schedule, want := range map[string]time.Duration{
		"* * * * *": time.Minute, "0 3 * * *": day, "0 3,5 * * *": 22 * time.Hour, "0 3 * * 1-5": 3 * day, "* * * * 1-5": 2*day + time.Minute,
		"@weekly": 7 * day, "@monthly": 31 * day, "@every 6h": 6 * time.Hour, "0 0 29 2 *": 1461 * day,
		"0 0 30 2 *": 0, "daily": 0,
	} {
		if got, err := longestGap(schedule); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q: got %s and %v, want %s", schedule, got, err, want)
		}
	}
}
