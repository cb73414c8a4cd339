// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package steadyclock

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type oneKey struct {
	clientv3.KV
	stored []*mvccpb.KeyValue
}

func (k *oneKey) Get(context.Context, string, ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	return &clientv3.GetResponse{Kvs: k.stored}, nil
}

func (k *oneKey) Put(_ context.Context, _, value string, _ ...clientv3.OpOption) (*clientv3.PutResponse, error) {
	k.stored = []*mvccpb.KeyValue{{Value: []byte(value)}}
	return &clientv3.PutResponse{}, nil
}

type wrongClock struct{ by time.Duration }

func (c *wrongClock) Now() time.Time                  { return time.Now().Add(c.by) }
func (c *wrongClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

func TestClockAcrossRestarts(t *testing.T) {
	const day = 24 * time.Hour
	const year = 365 * day
	synctest.Test(t, func(t *testing.T) {
		etcd := &oneKey{}
		for _, run := range []struct {
			name                                  string
			outage, atStart, later, length, error time.Duration
		}{
			{name: "first", length: day},
			{name: "a jump while running", later: year, length: day},
			{name: "ahead at startup", atStart: year, later: year, length: day},
			{name: "behind", atStart: -year, later: -year, length: day, error: -year},
			{name: "corrected", length: day},
			{name: "after an outage", outage: 30 * day, length: 4 * day, error: -30 * day},
			{name: "a week after the outage", length: 4 * day},
			{name: "after a short outage", outage: time.Hour, length: 6 * day, error: -time.Hour},
			{name: "a jump at the end of that week", later: year, length: 2 * day},
		} {
			time.Sleep(run.outage)
			system := &wrongClock{run.atStart}
			c, err := Open(t.Context(), system, etcd, "key")
			require.NoError(t, err)
			system.by = run.later
			ctx, cancel := context.WithTimeout(t.Context(), run.length+time.Second)
			c.Run(ctx)
			cancel()
			if got := c.Since(time.Now()).Round(time.Minute); got != run.error {
				t.Errorf("%s: the clock is off by %s, want %s", run.name, got, run.error)
			}
		}
	})
}
