// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

// This file keeps etcd clients away from the members that cannot serve.
//
// An etcd client sends its calls in turn to every member that accepts a connection, including one that hangs, has lost its peers
// or is a learner. k8s.io/apiserver creates a client for each resource, and their dialer is its only extension point.

const (
	checkPeriod        = time.Second
	memberCheckTimeout = 2 * time.Second
	redialPeriod       = 200 * time.Millisecond
	// maxFailures is more than one, because an election can fail some checks of a round, and closing a connection fails its writes.
	maxFailures = 2
)

// memberCheck makes a linearizable read from one member.
type memberCheck func(context.Context) error

// memberGate avoids a member only while another one serves. Without a quorum, clients connect as they would without it.
type memberGate struct {
	members []*member
}

type member struct {
	address string
	check   memberCheck
	serving atomic.Bool
	// connections has each open *connection as a key.
	connections sync.Map
	// failures counts the consecutive rounds that this member failed and another passed. Only Run uses it.
	failures int
}

// newMemberGate takes the check of each member by its host:port.
func newMemberGate(checks map[string]memberCheck) *memberGate {
	g := &memberGate{}
	for address, check := range checks {
		g.members = append(g.members, &member{address: address, check: check})
	}
	return g
}

// Run checks the members until ctx is done. Afterwards, Dial avoids none.
func (g *memberGate) Run(ctx context.Context) {
	wait.UntilWithContext(ctx, g.checkAll, checkPeriod)
	for _, m := range g.members {
		m.serving.Store(false)
	}
}

func (g *memberGate) checkAll(ctx context.Context) {
	errs := make([]error, len(g.members))
	var checks sync.WaitGroup
	for i, m := range g.members {
		checks.Go(func() {
			errs[i] = m.checkOnce(ctx)
			m.serving.Store(errs[i] == nil)
		})
	}
	checks.Wait()
	logger := klog.FromContext(ctx)
	for i, m := range g.members {
		if errs[i] == nil && m.failures >= maxFailures {
			logger.Info("Using the etcd member again", "member", m.address)
		}
		if errs[i] == nil || !g.hasAlternative(m) {
			m.failures = 0
			continue
		}
		m.failures++
		if m.failures == maxFailures {
			logger.Error(errs[i], "An etcd member does not serve; using the others", "member", m.address)
		}
		if m.failures >= maxFailures {
			m.disconnect()
		}
	}
}

func (g *memberGate) hasAlternative(to *member) bool {
	return slices.ContainsFunc(g.members, func(m *member) bool { return m != to && m.serving.Load() })
}

// Dial waits until the member at address serves, or no other does. An immediate error would increase the client's backoff.
func (g *memberGate) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	var dialer net.Dialer
	i := slices.IndexFunc(g.members, func(m *member) bool { return m.address == address })
	if i < 0 {
		return dialer.DialContext(ctx, network, address)
	}
	m := g.members[i]
	// A learner may have taken the address since the last round, so the member is checked again.
	for g.hasAlternative(m) && (!m.serving.Load() || m.checkOnce(ctx) != nil) {
		if !sleep.For(ctx, redialPeriod) {
			return nil, fmt.Errorf("the etcd member at %s does not serve: %w", address, ctx.Err())
		}
	}
	opened, err := dialer.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	c := &connection{Conn: opened, member: m}
	m.connections.Store(c, struct{}{})
	return c, nil
}

func (m *member) checkOnce(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, memberCheckTimeout)
	defer cancel()
	return m.check(ctx)
}

// disconnect makes the clients repeat their reads, and resume their watches, on another member.
func (m *member) disconnect() {
	for c := range m.connections.Range {
		_ = c.(*connection).Close() // its client may have closed it too
	}
}

type connection struct {
	net.Conn
	member *member
}

// Close implements net.Conn.
func (c *connection) Close() error {
	c.member.connections.Delete(c)
	return c.Conn.Close()
}
