// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package cluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// EtcdMembers is the size of an external etcd cluster.
const EtcdMembers = 3

// Etcd is an etcd cluster whose peer traffic can be partitioned.
type Etcd struct {
	cluster *Cluster
	members [EtcdMembers]member
	network peerNetwork
	// peers is the value of --initial-cluster.
	peers string
}

type member struct {
	*Process
	clientURL, peerURL, proxyURL string
	dataDir                      string
	client                       *clientv3.Client
}

func (c *Cluster) startEtcd() {
	assets, err := kube.Assets()
	c.check(err)
	e := &Etcd{cluster: c, network: peerNetwork{cancels: map[string][]context.CancelFunc{}}}
	var peers []string
	for i := range e.members {
		m := &e.members[i]
		m.clientURL, m.peerURL = fmt.Sprint("http://127.0.0.1:", c.reservePort()), fmt.Sprint("http://127.0.0.1:", c.reservePort())
		m.proxyURL = e.network.startProxy(c, m.peerURL)
		peers = append(peers, fmt.Sprintf("etcd-%d=%s", i, m.proxyURL))
	}
	e.peers = strings.Join(peers, ",")
	for i := range e.members {
		m, name := &e.members[i], fmt.Sprint("etcd-", i)
		m.dataDir = c.NewDataDir()
		m.Process = c.startProcess(name, filepath.Join(assets, "etcd"), "--name="+name, "--data-dir="+m.dataDir,
			"--listen-client-urls="+m.clientURL, "--advertise-client-urls="+m.clientURL,
			"--listen-peer-urls="+m.peerURL, "--initial-advertise-peer-urls="+m.proxyURL, "--initial-cluster="+e.peers,
			fmt.Sprint("--quota-backend-bytes=", c.QuotaBytes))
		m.client, err = clientv3.New(clientv3.Config{Endpoints: []string{m.clientURL}, Logger: zap.NewNop()})
		c.check(err)
		c.t.Cleanup(func() { _ = m.client.Close() })
	}
	c.Etcd = e
	e.awaitHealthy()
}

// flagFor returns a replica's --etcd-servers flag. Replica 0 uses member 0 and replica 1 uses the other members, so that
// Partition leaves one replica on each side.
func (e *Etcd) flagFor(replica int) string {
	if replica == 0 {
		return "--etcd-servers=" + e.members[0].clientURL
	}
	return "--etcd-servers=" + e.members[1].clientURL + "," + e.members[2].clientURL
}

// KillLeader makes a member the leader and kills it. It restarts the member once the others have elected a new leader,
// and returns how long that election took.
func (e *Etcd) KillLeader(i int) time.Duration {
	id, killed := e.makeLeader(i), time.Now()
	e.members[i].Stop(syscall.SIGKILL)
	e.awaitLeader("a new etcd leader", (i+1)%EtcdMembers, func(leader uint64) bool { return leader != 0 && leader != id })
	election := time.Since(killed)
	e.members[i].Start()
	e.awaitHealthy()
	return election
}

// Partition makes member 0 the leader and cuts it off from its peers, but not from replica 0. It returns once member 0 has
// stepped down and the other members have a new leader.
func (e *Etcd) Partition() {
	id := e.makeLeader(0)
	e.network.isolate(e.members[0].proxyURL)
	e.awaitLeader("the isolated etcd leader to step down", 0, func(leader uint64) bool { return leader == 0 })
	e.awaitLeader("a new etcd leader", 1, func(leader uint64) bool { return leader != 0 && leader != id })
}

// Heal ends the partition.
func (e *Etcd) Heal() {
	e.network.isolate("")
	e.awaitHealthy()
}

// Compact discards all but the latest revision. It works during a partition.
func (e *Etcd) Compact() {
	m := e.members[1]
	e.cluster.Await("etcd to compact", func(ctx context.Context) error {
		status, err := m.client.Status(ctx, m.clientURL)
		if err == nil {
			_, err = m.client.Compact(ctx, status.Header.Revision, clientv3.WithCompactPhysical())
		}
		if errors.Is(err, rpctypes.ErrCompacted) {
			return nil
		}
		return err
	})
}

// Reclaim does what an operator must do after deleting objects from a full etcd: it compacts, defragments and disarms
// the alarms.
func (e *Etcd) Reclaim() {
	e.Compact()
	for _, m := range e.members {
		e.cluster.Await(m.name+" to defragment", func(ctx context.Context) error {
			_, err := m.client.Defragment(ctx, m.clientURL)
			return err
		})
	}
	e.cluster.Await("etcd to disarm its alarms", func(ctx context.Context) error {
		_, err := e.members[0].client.AlarmDisarm(ctx, &clientv3.AlarmMember{})
		return err
	})
}

// Do applies an operation directly to etcd. It may apply it more than once.
func (e *Etcd) Do(op clientv3.Op) {
	e.cluster.Await("a write to etcd", func(ctx context.Context) error {
		_, err := e.members[0].client.Do(ctx, op)
		return err
	})
}

func (e *Etcd) makeLeader(i int) (id uint64) {
	target := e.members[i]
	e.cluster.Await(target.name+" to lead", func(ctx context.Context) error {
		status, err := target.client.Status(ctx, target.clientURL)
		if err != nil {
			return err
		}
		id = status.Header.MemberId
		var errs []error
		for _, m := range e.members { // only the leader accepts the request
			if _, err = m.client.MoveLeader(ctx, id); err == nil {
				return nil
			}
			errs = append(errs, err)
		}
		return errors.Join(errs...)
	})
	return id
}

// awaitLeader waits until the accept function returns true for the leader ID that member i reports. ID 0 means no leader.
func (e *Etcd) awaitLeader(what string, i int, accept func(leader uint64) bool) {
	m := e.members[i]
	e.cluster.Await(what, func(ctx context.Context) error {
		status, err := m.client.Status(ctx, m.clientURL)
		if err == nil && !accept(status.Leader) {
			return fmt.Errorf("%s reports leader %x", m.name, status.Leader)
		}
		return err
	})
}

func (e *Etcd) awaitHealthy() {
	for i, m := range e.members {
		e.awaitLeader(m.name+" to have a leader", i, func(leader uint64) bool { return leader != 0 })
	}
}
