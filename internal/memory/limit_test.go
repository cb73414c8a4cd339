// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package memory

import (
	"math"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

func TestCacheSize(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for limit, want := range map[int64]int{math.MaxInt64: 64 << 20, 8 << 30: 64 << 20, 1 << 30: 16 << 20} {
		debug.SetMemoryLimit(limit)
		if got := CacheSize(64 << 20); got != want {
			t.Errorf("with a limit of %d: got %d, want %d", limit, got, want)
		}
	}
}

func TestFollow(t *testing.T) {
	const none = math.MaxInt64
	for name, test := range map[string]struct {
		env string
		err error
		// initial is the Go memory limit at the start. want and resized are the expected limits for cgroups of 1000 and 2000 MiB.
		initial, want, resized int64
	}{
		"cgroup limit":       {"", nil, none, 850 << 20, 1700 << 20},
		"no cgroup limit":    {"", memlimit.ErrNoLimit, none, none, none},
		"no cgroup":          {"", memlimit.ErrNoCgroup, none, none, none},
		"GOMEMLIMIT":         {"4GiB", nil, 4 << 30, 4 << 30, 4 << 30},
		"GOMEMLIMIT=off":     {"off", nil, none, none, none},
		"set by the program": {"", nil, 4 << 30, 4 << 30, 4 << 30},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("GOMEMLIMIT", test.env)
			defer debug.SetMemoryLimit(debug.SetMemoryLimit(test.initial))
			synctest.Test(t, func(t *testing.T) {
				var limit atomic.Uint64
				follow(t.Context(), func() (uint64, error) { return limit.Add(1000 << 20), test.err })
				for _, want := range []int64{test.want, test.resized} {
					if got := debug.SetMemoryLimit(-1); got != want || HasLimit() != (want != none) {
						t.Errorf("the limit is %d, want %d; HasMemoryLimit is %t", got, want, HasLimit())
					}
					time.Sleep(cgroupPeriod)
					synctest.Wait()
				}
			})
		})
	}
}
