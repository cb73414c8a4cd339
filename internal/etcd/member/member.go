// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package member prepares the data directory of a member of the bundled etcd, before etcd starts.
//
// etcd's static bootstrap cannot tell a first start from a lost volume: two members without data would form a quorum and override
// the third. So etcd itself only starts from existing data, and this package provides that data under three rules:
//
//   - A member without data never votes under its former ID. It joins as a new learner, which needs a quorum of the others.
//   - Only the first member creates a cluster, and only when every other member confirms that it has no data.
//   - Continuing from one member without a quorum can lose writes, so it needs a request from an administrator.
package member

import (
	"context"
	"errors"
	"fmt"
	"log"
	"maps"
	"net/url"
	"slices"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/client/pkg/v3/types"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/lasterror"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	retryInterval  = time.Second
	requestTimeout = 5 * time.Second
	// logInterval is how often an unchanged reason to wait is logged again.
	logInterval = time.Minute
)

// Config describes one member. Its fields must match the flags of the etcd that starts afterwards.
type Config struct {
	Name    string
	DataDir string
	// Members maps the names of all members, including this one, to their peer URLs.
	Members       types.URLsMap
	ListenPeerURL url.URL
	// TLS authenticates this member to the peer and client ports of the others, and the others to it.
	TLS transport.TLSInfo
	// RecoverFrom is the ID of the member that an administrator chose to continue from. A recovery gives that member a new ID, so
	// a request applies only once.
	RecoverFrom string
	// Log receives progress messages. pinnace doctor shows those that start with "Waiting: ".
	Log *log.Logger
}

// Prepare returns once the data directory holds the data of a voting member. It waits for as long as that is not safely possible.
// It can be interrupted at any point and run again.
func Prepare(ctx context.Context, c Config) error {
	if err := datadir.RecoverMember(c.DataDir); err != nil {
		return err
	}
	id, err := storedID(c.DataDir)
	switch {
	case err != nil:
		c.Log.Printf("Leaving the data to etcd, because its write-ahead log cannot be read: %v", err)
		return nil
	case id != 0 && id.String() != c.RecoverFrom:
		c.Log.Printf("%s has the data of member %s", c.Name, id)
		return nil
	case len(c.Members[c.Name]) == 0:
		return fmt.Errorf("%q is not one of the members %s", c.Name, c.Members)
	}
	c.TLS.ClientCertAuth = true
	p, err := newPeers(c)
	if err != nil {
		return err
	}
	if id != 0 {
		return c.retry(ctx, func() error { return c.recoverAlone(p.probe(ctx)) })
	}

	c.Log.Printf("%s has no data", c.Name)
	if err := setAsideIncomplete(c.DataDir); err != nil {
		return err
	}
	defer p.stopAnnouncing()
	return c.retry(ctx, func() error {
		if err := p.announceEmpty(); err != nil {
			return err
		}
		others := p.probe(ctx)
		if len(others.running) > 0 {
			return c.join(ctx, p, others)
		}
		return c.create(others)
	})
}

// retry calls step until it succeeds, and logs why it has not.
func (c Config) retry(ctx context.Context, step func() error) error {
	var last lasterror.Tracker
	var logged time.Time
	for {
		err := step()
		if err == nil {
			return nil
		}
		if ctx.Err() == nil && (last.Changed(err) || time.Since(logged) > logInterval) {
			logged = time.Now()
			c.Log.Print("Waiting: ", err)
		}
		if !sleep.For(ctx, retryInterval) {
			return fmt.Errorf("stopped while waiting: %w", err)
		}
	}
}

// create starts a cluster that has only this member, which the others then join.
func (c Config) create(others survey) error {
	if len(others.unreachable) > 0 {
		return fmt.Errorf("no member is running, and one that does not respond may have data: %s", others.failures())
	}
	if first := slices.Min(slices.Collect(maps.Keys(c.Members))); c.Name != first {
		return errors.New("no member has data, so " + first + " creates a new cluster")
	}
	if err := c.writeEmptyCluster(); err != nil {
		return err
	}
	c.Log.Print("Created a new, empty cluster, because no member has data")
	return nil
}

// recoverAlone turns this member's data into a new cluster, if no other member has data.
func (c Config) recoverAlone(others survey) error {
	if len(others.running) > 0 {
		c.Log.Printf("Ignoring the recovery request, because %s also has data", others.running[0].name)
		return nil
	}
	if len(others.unreachable) > 0 {
		return fmt.Errorf("recovery was requested, but a member that does not respond may have newer data: %s", others.failures())
	}
	if err := c.writeRecoveredCluster(); err != nil {
		return err
	}
	c.Log.Printf("Created a new cluster from the data of member %s. "+
		"Writes that it had not received are lost, including revocations", c.RecoverFrom)
	return nil
}
