// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/pki/csr/approver"
	"github.com/pinnace-io/pinnace/internal/pki/csr/cleaner"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/pki/signersflag"
	"github.com/pinnace-io/pinnace/internal/pki/steadyclock"
	"github.com/pinnace-io/pinnace/internal/server"
)

// state is what the CA keeps in etcd beside its API objects.
type state struct {
	// hold suspends grants after a restore.
	hold rollback.Hold
	// steadyClock decides when expired objects and retiring keys are removed.
	steadyClock *steadyclock.Clock
}

func (c Config) hold(db server.Database) rollback.Hold {
	// A test server signs its users' certificates without records.
	hold := rollback.Hold{KV: db.Backend.KV(), WithLogins: db.Settings.Standalone != nil && !c.IgnoreLosses}
	if !db.Settings.Embedded() {
		hold.Prefix = db.Settings.StatePrefix
	}
	return hold
}

// openState begins a hold if external etcd was restored.
func (c Config) openState(ctx context.Context, core *server.Core) (state, error) {
	if external, ok := core.Backend.(*etcd.External); ok {
		if err := external.CheckProgress(ctx); err != nil {
			return state{}, err
		}
	}
	hold := c.hold(core.Database)
	if !core.Settings.Embedded() {
		if err := hold.DetectRestore(ctx, time.Now(), false); err != nil {
			return state{}, err
		}
	}
	// An aggregated server has no grants that a hold would suspend, and no signers without the file.
	if core.Settings.Standalone != nil {
		hold.Announce(ctx)
		if err := c.checkSignersFlag(ctx, core, hold); err != nil {
			return state{}, err
		}
	}
	steady, err := steadyclock.Open(ctx, core.Settings.Clock, hold.KV, hold.Prefix+"rollback.pinnace.dev/clock")
	return state{hold: hold, steadyClock: steady}, err
}

// checkSignersFlag fails if a forgotten --signers-config would bring back the built-in signers.
func (c Config) checkSignersFlag(ctx context.Context, core *server.Core, hold rollback.Hold) error {
	if c.IgnoreLosses || !slices.ContainsFunc([]string{approver.Name, signer.Name, cleaner.Name}, core.Settings.Standalone.RunsController) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, core.Settings.ServerRun.RequestTimeout)
	defer cancel()
	record := signersflag.Record{KV: hold.KV, StatePrefix: hold.Prefix, EtcdPrefix: core.Settings.EtcdPrefix()}
	if c.SignersFile == "" && !c.SignersFileSet {
		return record.Check(ctx)
	}
	return record.Save(ctx, c.SignersFile)
}
