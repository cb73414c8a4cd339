// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"time"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/pki/steadyclock"
)

// openHold returns the hold that a restore puts on grants. It begins one if external etcd was restored.
func (c *Config) openHold(ctx context.Context) (rollback.Hold, error) {
	hold, o := rollback.Hold{KV: c.backend.(revocation.Etcd).KV()}, c.options
	if !o.Embedded() {
		hold.Prefix = o.Etcd.StorageConfig.Prefix + "/"
		if o.Cluster != nil { // the rest of the prefix can belong to kube-apiserver, with its bootstrap tokens
			hold.Prefix = backup.Database{Prefix: o.Etcd.StorageConfig.Prefix, GroupSuffix: o.Cluster.GroupSuffix}.StatePrefix()
		}
		if err := hold.DetectRestore(ctx, time.Now(), false); err != nil {
			return hold, err
		}
	}
	if o.Cluster == nil {
		hold.Announce(ctx)
	}
	return hold, nil
}

// openSteadyClock stores its time beside the hold.
func (c *Config) openSteadyClock(ctx context.Context, hold rollback.Hold) error {
	steady, err := steadyclock.Open(ctx, configClock{c}, hold.KV, hold.Prefix+"rollback.pinnace.dev/clock")
	if err != nil {
		return err
	}
	c.steadyClock, c.tasks = steady, append(c.tasks, steady.Run)
	return nil
}

// pollForRollback covers a server without the certificate services, which otherwise follow etcd's revision.
func (c *Config) pollForRollback() {
	if c.rollback == nil || c.certificates != nil {
		return
	}
	kv, key := c.backend.(revocation.Etcd).KV(), c.options.Etcd.StorageConfig.Prefix+"/"
	c.tasks = append(c.tasks, func(ctx context.Context) { c.rollback.Poll(ctx, kv, key) })
}
