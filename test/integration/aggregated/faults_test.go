// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"regexp"
	"syscall"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The parts that fail.
const (
	connectedReplica = "The replica with the connection"
	leadingReplica   = "The replica that leads"
	etcdFollower     = "An etcd follower"
	etcdLeader       = "etcd's leader"
	sharedNode       = "A node with that connection and a follower"
	usedAPIServer    = "One of two kube-apiservers, with Pinnace's connections"
)

// victims are the parts that a fault can affect. Each fault returns once the Service has noticed it, and
// lasts until the end of the test.
type victims struct {
	cluster *busyCluster
	replica *container
	member  *kube.Member
	// apiServer is set only for usedAPIServer.
	apiServer *kube.Cluster
}

// chooseVictims also moves kube-apiserver's connections to the replica that does not lead.
func (c *busyCluster) chooseVictims(t *testing.T, part string) victims {
	t.Helper()
	v := victims{cluster: c}
	if part == usedAPIServer {
		v.apiServer = c.addAPIServer(t)
		c.moveReplicas(t, v.apiServer)
	}
	var leader, other *container
	// klog's header has the process ID.
	acquired := regexp.MustCompile(`(\d+) leaderelection.go:\d+\] "Successfully acquired lease".*pinnace-certificates`)
	require.Until(t, "a leading replica", func() bool {
		terms := acquired.FindAllStringSubmatch(c.kubelet.logs(), -1)
		for _, candidate := range c.kubelet.containers() {
			if len(terms) > 0 && terms[len(terms)-1][1] == fmt.Sprint(candidate.process.Pid) {
				leader = candidate
			} else {
				other = candidate
			}
		}
		return leader != nil
	})
	c.service.pin(&other.replica)
	v.replica = other
	if part == leadingReplica {
		v.replica = leader
	}
	require.Eventually(t, func() (err error) {
		v.member, err = c.etcd.FindMember(t.Context(), part == etcdLeader)
		return err
	})
	return v
}

func (v victims) killReplica(t *testing.T) {
	v.cluster.kubelet.crash(v.replica)
	t.Cleanup(func() { v.cluster.kubelet.capacity.Store(allPods) })
	v.cluster.awaitReadyPods(t, 1)
}

func (v victims) freezeReplica(t *testing.T) {
	require.NoError(t, v.replica.process.Signal(syscall.SIGSTOP))
	t.Cleanup(func() { require.NoError(t, v.replica.process.Signal(syscall.SIGCONT)) })
	v.cluster.awaitReadyPods(t, 1)
}

func (v victims) cutOffFromEtcd(t *testing.T) { v.cut(t, &v.replica.toEtcd) }

func (v victims) cutOffFromHost(t *testing.T) { v.cut(t, &v.replica.toHost) }

func (v victims) cut(t *testing.T, l *link) {
	l.cut.Store(true)
	t.Cleanup(func() { l.cut.Store(false) })
	v.cluster.awaitReadyPods(t, 1)
}

func (v victims) killMember(t *testing.T) {
	require.NoError(t, v.member.Signal(syscall.SIGKILL))
	t.Cleanup(func() { require.NoError(t, v.member.Start(cleanupContext(t))) })
}

func (v victims) freezeMember(t *testing.T) {
	require.NoError(t, v.member.Signal(syscall.SIGSTOP))
	t.Cleanup(func() { require.NoError(t, v.member.Signal(syscall.SIGCONT)) })
}

func (v victims) replaceWithLearner(t *testing.T) {
	require.NoError(t, v.member.Stop(t.Context()))
	require.NoError(t, v.member.ReplaceWithLearner(t.Context()))
	t.Cleanup(func() { require.NoError(t, v.member.Promote(cleanupContext(t))) })
}

// drain evicts the replica, which the Deployment replaces. The member stays down, as it does with a local volume.
func (v victims) drain(t *testing.T) {
	eviction := "{apiVersion: policy/v1, kind: Eviction, metadata: {name: " + v.replica.pod + "}}"
	v.cluster.awaitCode(t, http.StatusCreated, creation("/api/v1/namespaces/"+releaseNamespace+"/pods/"+v.replica.pod+"/eviction", eviction))
	require.NoError(t, v.member.Stop(t.Context()))
	t.Cleanup(func() { require.NoError(t, v.member.Start(cleanupContext(t))) })
	require.Until(t, "the end of the evicted replica", v.replica.hasEnded)
}
