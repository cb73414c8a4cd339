// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"testing"
	"time"
)

func TestParseDuration(t *testing.T) {
	const day = 24 * time.Hour
	for text, want := range map[string]time.Duration{
		"0": 0, "90s": 90 * time.Second, "1h30m": 90 * time.Minute, "90d": 90 * day, "1y": 365 * day, "2w": 14 * day,
		"1.5d": 36 * time.Hour, "0.1d": 144 * time.Minute, "1y2d3h": 367*day + 3*time.Hour, "-1d": -day,
	} {
		if got, err := ParseDuration(text); got != want || err != nil {
			t.Errorf("%s: got %s, %v; want %s", text, got, err, want)
		}
	}
	for _, text := range []string{"", "90", "d", "1.2.3d", "1day", "1mo", "1d-1h", "300y", "1e3d"} {
		if got, err := ParseDuration(text); err == nil {
			t.Errorf("%q: got %s, want an error", text, got)
		}
	}
}
