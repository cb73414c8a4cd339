// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"bufio"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// replica is a server subprocess that the test can kill. Its fields change on each start.
type replica struct {
	program string
	args    []string
	command *exec.Cmd
	client  kubernetes.Interface
}

func (r *replica) start(t *testing.T) {
	t.Helper()
	r.command = exec.Command(r.program, r.args...)
	r.command.Stderr = os.Stderr
	r.command.SysProcAttr = dieWithParent()
	stdout, err := r.command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, r.command.Start())
	command := r.command
	t.Cleanup(func() { _ = command.Process.Kill() })
	ready := make(chan string, 1)
	go func() {
		defer close(ready)
		for scanner := bufio.NewScanner(stdout); scanner.Scan(); {
			if path, found := strings.CutPrefix(strings.TrimSpace(scanner.Text()), "export KUBECONFIG="); found {
				ready <- path
			}
		}
	}()
	select {
	case path := <-ready:
		config, err := clientcmd.BuildConfigFromFlags("", path)
		require.NoError(t, err)
		config.QPS, config.Timeout = -1, 10*time.Second
		if r.client, err = kubernetes.NewForConfig(config); err != nil {
			t.Fatal(err)
		}
	case <-time.After(require.Timeout):
		t.Fatal("a replica did not become ready")
	}
}

func (r *replica) end(t *testing.T, signal os.Signal) {
	t.Helper()
	require.NoError(t, r.command.Process.Signal(signal))
	_ = r.command.Wait() // ignore the error, which only says that the signal ended the process
}

func (r *replica) isLeader(t *testing.T) bool {
	t.Helper()
	exported, err := r.client.Discovery().RESTClient().Get().AbsPath("/metrics").DoRaw(t.Context())
	return err == nil && strings.Contains(string(exported), `leader_election_master_status{name="pinnace-certificates"} 1`)
}

func awaitLeader(t *testing.T, replicas []*replica) *replica {
	t.Helper()
	var leader *replica
	require.Poll(t, func() string {
		for _, r := range replicas {
			if r.isLeader(t) {
				leader = r
				return ""
			}
		}
		return "nobody leads"
	})
	return leader
}

func without(replicas []*replica, one *replica) []*replica {
	return slices.DeleteFunc(slices.Clone(replicas), func(r *replica) bool { return r == one })
}

// replicaClients holds the clients of the running replicas.
type replicaClients struct {
	lock    sync.Mutex
	clients []kubernetes.Interface
}

func (a *replicaClients) set(replicas []*replica) {
	a.lock.Lock()
	defer a.lock.Unlock()
	a.clients = nil
	for _, r := range replicas {
		a.clients = append(a.clients, r.client)
	}
}

func (a *replicaClients) any(i int) kubernetes.Interface {
	a.lock.Lock()
	defer a.lock.Unlock()
	return a.clients[i%len(a.clients)]
}
