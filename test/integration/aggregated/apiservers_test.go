// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// balancer sends new connections to kube-apiservers in turn, as the kubernetes Service and a control plane's load balancer do.
type balancer struct {
	mu      sync.Mutex
	servers []*kube.Cluster
	turn    int
}

func (b *balancer) use(servers ...*kube.Cluster) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.servers = servers
}

// next returns the URL for a new connection.
func (b *balancer) next() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.turn++
	return b.servers[b.turn%len(b.servers)].Host()
}

// addAPIServer starts a second kube-apiserver, which gets no connections yet. The host's controllers and the administrator keep
// using the first.
func (c *busyCluster) addAPIServer(t *testing.T) *kube.Cluster {
	t.Helper()
	second, err := c.cluster.StartPeer(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() {
		c.apiServers.use(c.cluster)
		require.NoError(t, second.Stop(cleanupContext(t)))
	})
	return second
}

// moveReplicas moves all connections of Pinnace's pods to a kube-apiserver, and waits until its controllers work again.
func (c *busyCluster) moveReplicas(t *testing.T, to *kube.Cluster) {
	t.Helper()
	c.apiServers.use(to)
	for _, replica := range c.kubelet.containers() {
		replica.toHost.disconnect()
	}
	c.wantServing(t, "moved-"+fmt.Sprint(time.Now().UnixNano()))
}

// restartAPIServer shuts one of two kube-apiservers down gracefully. It gets no new connections until it is ready again.
func (c *busyCluster) restartAPIServer(t *testing.T, server, other *kube.Cluster) {
	c.apiServers.use(other)
	require.NoError(t, server.StopServer(t.Context()))
	require.NoError(t, server.StartServer(t.Context()))
	c.apiServers.use(server, other)
}

func (v victims) killAPIServer(t *testing.T) {
	v.cluster.apiServers.use(v.cluster.cluster)
	require.NoError(t, v.apiServer.SignalServer(syscall.SIGKILL))
}

func (v victims) freezeAPIServer(t *testing.T) {
	v.cluster.apiServers.use(v.cluster.cluster)
	require.NoError(t, v.apiServer.SignalServer(syscall.SIGSTOP))
	t.Cleanup(func() { require.NoError(t, v.apiServer.SignalServer(syscall.SIGKILL)) })
}

// connectionsToHost returns how many connections the running replicas have opened.
func (c *busyCluster) connectionsToHost() (count int32) {
	for _, replica := range c.kubelet.containers() {
		count += replica.toHost.accepted.Load()
	}
	return count
}

// testSlowAPIServer lets the replicas' kube-apiserver run for only a tenth of the time, in bursts, as under a CPU limit.
func (c *busyCluster) testSlowAPIServer(t *testing.T) {
	const rounds = 7
	const pause = 4 * time.Second
	slow := c.addAPIServer(t)
	c.moveReplicas(t, slow)
	connections, log := c.connectionsToHost(), c.kubelet.logs()
	user, err := c.cluster.User("ann")
	require.NoError(t, err)
	for round := range rounds {
		require.NoError(t, slow.SignalServer(syscall.SIGSTOP))
		time.AfterFunc(pause, func() { _ = slow.SignalServer(syscall.SIGCONT) })
		// No cached access review applies to a new name.
		if a := send(t, user, call{path: fmt.Sprintf(daemonSetsIn+"/absent-%d", "default", round)}); a.code != http.StatusNotFound {
			t.Errorf("got %d, want 404: %s", a.code, a.raw)
		}
		time.Sleep(pause / 10)
	}
	if opened := c.connectionsToHost() - connections; opened > 0 {
		t.Errorf("the replicas opened %d connections, want 0", opened)
	}
	c.expectNoUnreadyReplica(t, log)
}

// expectNoUnreadyReplica checks what the replicas have logged since an earlier state of their log.
func (c *busyCluster) expectNoUnreadyReplica(t *testing.T, earlier string) {
	t.Helper()
	if hasLine(c.kubelet.logs()[len(earlier):], "the server is not ready") {
		t.Error("a replica became unready")
	}
}
