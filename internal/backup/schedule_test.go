// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestSchedule(t *testing.T) {
	// A manual backup is never deleted, even if it is named like a scheduled one.
	dir := tree{"pinnace-20260101T000000Z.tar.gz": string(archiveOf(t, tree{"pki/ca.key": "key"}))}.writeTo(t, t.TempDir())
	ca := tree{"pki/ca.key": "key"}
	dataDir := ca.writeTo(t, t.TempDir())
	var clock *clocktesting.FakeClock
	stop := func() {}
	defer func() { stop() }()
	restartAt := func(hour, minute int) {
		stop()
		clock = clocktesting.NewFakeClock(time.Date(2026, 1, 1, hour, minute, 0, 0, time.UTC))
		s := Schedule{Source: Source{DataDir: dataDir, RequireCA: true}, Dir: dir, Interval: time.Hour, Retention: 2, Clock: clock}
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { s.Run(ctx) })
		stop = func() { cancel(); running.Wait() }
	}
	want := func(when, times string) {
		t.Helper()
		require.Until(t, "the schedule to sleep", clock.HasWaiters)
		entries, err := os.ReadDir(dir)
		require.NoError(t, err)
		var got []string
		for _, entry := range entries {
			got = append(got, strings.TrimSuffix(strings.TrimPrefix(entry.Name(), "pinnace-20260101T"), "00Z.tar.gz"))
		}
		if diff := cmp.Diff(strings.Fields(times), got); diff != "" {
			t.Fatalf("archives %s (-want +got):\n%s", when, diff)
		}
	}

	restartAt(1, 0)
	want("at the first startup", "0000 0100")
	restartAt(1, 40)
	want("after a restart", "0000 0100")
	clock.Step(20 * time.Minute)
	want("after one interval", "0000 0100 0200")
	clock.Step(time.Hour)
	want("beyond the retention", "0000 0200 0300")

	require.NoError(t, os.RemoveAll(filepath.Join(dataDir, "pki")))
	clock.Step(time.Hour)
	want("after a failure", "0000 0200 0300")
	ca.writeTo(t, dataDir)
	clock.Step(retryDelay)
	want("after the retry", "0000 0300 0405")

	restartAt(0, 30)
	want("after the clock was set back", "0000 0030 0300 0405")

	dataDir = ca.writeTo(t, t.TempDir())
	restartAt(9, 0)
	want("after the data directory was lost", "0000 0030 0300 0405 0900")

	tree{"pki/ca.key": "regenerated"}.writeTo(t, dataDir)
	restartAt(10, 0)
	want("after the CA was lost", "0000 0030 0300 0405 0900 1000")
	clock.Step(time.Hour)
	want("beyond the retention of the lost CA", "0000 0030 0300 0405 0900 1000 1100")
}

func TestScheduleIDChangesWhenDataIsLost(t *testing.T) {
	for _, lost := range []string{"etcd/member", "pki/authorities/web"} {
		dir := tree{"etcd/member/snap/db": "db", "pki/ca.key": "key", "pki/authorities/web/ca.key": "web"}.writeTo(t, t.TempDir())
		s := Schedule{Source: Source{DataDir: dir, Etcd: &etcd.Embedded{}}}
		before, err := s.id()
		require.NoError(t, err)
		require.NoError(t, os.RemoveAll(filepath.Join(dir, lost)))
		after, err := s.id()
		require.NoError(t, err)
		if after == before {
			t.Errorf("the ID is unchanged after the loss of %s", lost)
		}
	}
}
