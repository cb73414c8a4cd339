// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"time"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/etcd"
	etcdrollback "github.com/pinnace-io/pinnace/internal/etcd/rollback"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/pki/steadyclock"
)

func (c *Config) hold() rollback.Hold {
	o := c.options
	// A test server signs its users' certificates without records.
	hold := rollback.Hold{KV: c.backend.KV(), WithLogins: o.Cluster == nil && !o.Test.IgnoreLosses}
	if !o.Embedded() {
		hold.Prefix = c.statePrefix()
	}
	return hold
}

// openHold returns the hold that a restore puts on grants. It begins one if external etcd was restored.
func (c *Config) openHold(ctx context.Context) (rollback.Hold, error) {
	hold, o := c.hold(), c.options
	if !o.Embedded() {
		if err := hold.DetectRestore(ctx, time.Now(), false); err != nil {
			return hold, err
		}
	}
	if o.Cluster == nil {
		hold.Announce(ctx)
	}
	return hold, nil
}

func (c *Config) guardLogins(ctx context.Context, hold rollback.Hold) error {
	if !hold.WithLogins {
		return nil
	}
	poll, err := c.certificates.GuardLogins(ctx, c.pki)
	if !c.options.Embedded() {
		c.servingTasks = append(c.servingTasks, poll)
	}
	return err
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

// statePrefix starts the keys in external etcd that belong to this installation, but are no API objects.
func (c *Config) statePrefix() string {
	o := c.options
	if o.Cluster == nil {
		return o.Etcd.StorageConfig.Prefix + "/"
	}
	// The rest of the prefix can belong to kube-apiserver, with its bootstrap tokens.
	return backup.Database{Prefix: o.Etcd.StorageConfig.Prefix, GroupSuffix: o.Cluster.GroupSuffix}.StatePrefix()
}

func (c *Config) monitorRollbacks(ctx context.Context, external *etcd.External) (err error) {
	if c.rollback, err = etcdrollback.NewMonitor(ctx, external.KV(), c.statePrefix()); err != nil {
		return err
	}
	c.tasks = append(c.tasks, c.rollback.Poll)
	return nil
}
