// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

func TestWasBumped(t *testing.T) {
	const year = 365 * 24 * time.Hour
	now := time.Date(2026, time.December, 1, 0, 0, 0, 0, time.UTC)
	bumped := func(ago time.Duration) int64 { return now.Add(-ago).UnixMicro() }
	started := func(ago time.Duration, revision int64) []*mvccpb.KeyValue {
		return []*mvccpb.KeyValue{{Value: []byte(Timestamp(now.Add(-ago))), ModRevision: revision}}
	}
	for name, test := range map[string]struct {
		last     []*mvccpb.KeyValue
		revision int64
		want     bool
	}{
		"new database":                   {nil, 1, false},
		"upgrade long after a restore":   {nil, bumped(year), false},
		"snapshot of an earlier release": {nil, bumped(time.Hour), true},
		"immediate restart":              {started(0, 5), 50_000, false},
		"a year of heavy writes":         {started(year, 5), 5e11, false},
		"restart long after a restore":   {started(year, bumped(year)), bumped(year) + 1e9, false},
		"the clock was reset":            {started(-year, 5), 1e9, false},
		"first restore":                  {started(year, 5), bumped(time.Minute), true},
		"first startup long after it":    {started(2*year, 5), bumped(year), true},
		"second restore":                 {started(year, bumped(year)), bumped(24 * time.Hour), true},
		"second restore within a minute": {started(5*time.Second, bumped(6*time.Second)), bumped(time.Second), true},
		"second restore by a slow clock": {started(time.Hour, bumped(time.Hour)), bumped(10 * time.Minute), true},
	} {
		if got := wasBumped(test.last, test.revision, now); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
