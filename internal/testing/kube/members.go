// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

func (c *Cluster) runMember(m member, args ...string) (*process, error) {
	var all []string
	for _, m := range c.members {
		all = append(all, m.name+"="+m.peer)
	}
	return c.run("etcd", append(args,
		"--name="+m.name, "--data-dir="+filepath.Join(c.Dir, m.name), "--listen-client-urls="+m.client, "--advertise-client-urls="+m.client,
		"--listen-peer-urls="+m.peer, "--initial-advertise-peer-urls="+m.peer, "--initial-cluster="+strings.Join(all, ","), "--log-level=warn",
		fmt.Sprintf("--unsafe-no-fsync=%t", !c.Durable))...)
}

// Member is one etcd member of a Cluster.
type Member struct {
	cluster *Cluster
	index   int
	id      uint64
}

// FindMember returns etcd's leader, or a follower. All members must be running.
func (c *Cluster) FindMember(ctx context.Context, leader bool) (*Member, error) {
	for i, m := range c.members {
		status, err := c.client.Status(ctx, m.client)
		if err != nil {
			return nil, err
		}
		if (status.Leader == status.Header.MemberId) == leader {
			return &Member{cluster: c, index: i, id: status.Header.MemberId}, nil
		}
	}
	return nil, errors.New("no etcd member has that role")
}

func (m *Member) process() *process { return m.cluster.etcd[m.index] }

// Signal sends a signal to the member's process.
func (m *Member) Signal(signal os.Signal) error { return m.process().cmd.Process.Signal(signal) }

// Stop shuts the member down gracefully, if it is running.
func (m *Member) Stop(ctx context.Context) error { return m.cluster.stopProcess(ctx, m.process()) }

// Start starts a member that has exited, and waits until it responds.
func (m *Member) Start(ctx context.Context) error {
	c := m.cluster
	<-m.process().done
	p, err := c.runMember(c.members[m.index], "--initial-cluster-state=existing")
	if err != nil {
		return err
	}
	c.etcd[m.index] = p
	return p.await(ctx, func(ctx context.Context) error {
		_, err := c.client.Status(ctx, c.members[m.index].client)
		return err
	})
}

// ReplaceWithLearner replaces a stopped member with an empty learner at the same address.
func (m *Member) ReplaceWithLearner(ctx context.Context) error {
	c := m.cluster
	// etcd refuses these changes until the other members have been connected for some seconds.
	other := c.etcd[(m.index+1)%len(c.etcd)]
	err := other.await(ctx, func(context.Context) error {
		_, err := c.client.MemberRemove(ctx, m.id)
		return err
	})
	if err != nil {
		return err
	}
	err = other.await(ctx, func(context.Context) error {
		added, err := c.client.MemberAddAsLearner(ctx, []string{c.members[m.index].peer})
		if err == nil {
			m.id = added.Member.ID
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(c.Dir, c.members[m.index].name)); err != nil {
		return err
	}
	// The learner exits if it asks a member that has not applied the change yet.
	return other.await(ctx, func(context.Context) error { return m.Start(ctx) })
}

// Promote makes a learner a voting member, once it has caught up.
func (m *Member) Promote(ctx context.Context) error {
	return m.process().await(ctx, func(context.Context) error {
		_, err := m.cluster.client.MemberPromote(ctx, m.id)
		return err
	})
}
