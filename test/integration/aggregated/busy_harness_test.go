// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const releaseNamespace = "pinnace-system"

// busyCluster is a host with kubeadm's flags and all controllers, in which Helm installs Pinnace. The host creates the pods, and
// follows their readiness through EndpointSlices. Only the kubelet and the network are simulated.
type busyCluster struct {
	host
	// objects sends requests as an administrator.
	objects *projectionCluster
	kubelet *kubelet
	binary  string
	// apiServers routes the connections of Pinnace's pods.
	apiServers balancer
	// serviceAddress is the cluster IP and port of Pinnace's Service.
	serviceAddress atomic.Pointer[string]
}

func startBusyCluster(t *testing.T, etcdMembers int) *busyCluster {
	t.Helper()
	needCluster(t)
	c := &busyCluster{binary: ts.Binary(t)}
	var err error
	c.service, err = newEndpoints(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.service.listener.Close() })

	c.etcd = &kube.Cluster{EtcdOnly: true, EtcdMembers: etcdMembers}
	require.NoError(t, c.etcd.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, c.etcd.Stop(cleanupContext(t))) })
	c.cluster = &kube.Cluster{Args: kube.KubeadmArgs("--shutdown-send-retry-after=true",
		"--service-cluster-ip-range=127.100.0.0/24", "--egress-selector-config-file="+c.startNetwork(t))}
	require.NoError(t, c.cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, c.cluster.Stop(cleanupContext(t))) })
	c.apiServers.use(c.cluster)
	c.config, err = c.cluster.User("admin", "system:masters")
	require.NoError(t, err)
	c.objects = &projectionCluster{Cluster: c.cluster, admin: c.config}

	stopNodes, err := c.cluster.SimulateNodes(t.Context(), 2)
	require.NoError(t, err)
	t.Cleanup(stopNodes)
	c.startControllerManager(t)
	c.kubelet = startKubelet(t, c, kubernetes.NewForConfigOrDie(c.config))
	return c
}

func (c *busyCluster) startControllerManager(t *testing.T) {
	t.Helper()
	// The simulated nodes send no heartbeats.
	require.NoError(t, c.cluster.StartControllerManager(t.Context(), "--use-service-account-credentials=true",
		"--controllers=*,bootstrapsigner,tokencleaner,-node-lifecycle-controller"))
}

// startNetwork starts a proxy through which kube-apiserver reaches Services, and returns the egress selector configuration.
func (c *busyCluster) startNetwork(t *testing.T) string {
	t.Helper()
	// The path of a socket must be short.
	dir, err := os.MkdirTemp("", "network-") //nolint:usetesting // t.TempDir includes the test's name
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	socket := filepath.Join(dir, "proxy")
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "unix", socket)
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			go c.tunnel(connection)
		}
	}()
	return writeSignersFile(t, `
apiVersion: apiserver.k8s.io/v1beta1
kind: EgressSelectorConfiguration
egressSelections:
- {name: cluster, connection: {proxyProtocol: HTTPConnect, transport: {uds: {udsName: "`+socket+`"}}}}`)
}

// tunnel serves a CONNECT request. Only Pinnace's Service is reachable.
func (c *busyCluster) tunnel(connection net.Conn) {
	defer func() { _ = connection.Close() }()
	request, err := http.ReadRequest(bufio.NewReader(connection))
	if address := c.serviceAddress.Load(); err != nil || address == nil || request.RequestURI != *address {
		return
	}
	if _, err := io.WriteString(connection, "HTTP/1.1 200 OK\r\n\r\n"); err == nil {
		c.service.forward(connection)
	}
}

func (c *busyCluster) helm(t *testing.T, args ...string) {
	t.Helper()
	_, err := helm(t.Context(), c.cluster, nil, append(args, "--namespace="+releaseNamespace, "--wait", "--timeout="+require.Timeout.String())...)
	require.NoError(t, err)
}

// install installs the current chart on the cluster's external etcd.
func (c *busyCluster) install(t *testing.T, args ...string) {
	t.Helper()
	c.helm(t, append([]string{"upgrade", "--install", "pinnace", chart, "--create-namespace",
		"--set=etcd.external.servers={" + c.etcd.EtcdEndpoint() + "},etcd.external.clientSecret="}, args...)...)
	c.awaitServing(t)
}

// upgrade upgrades the release to the current chart.
func (c *busyCluster) upgrade(t *testing.T, args ...string) {
	t.Helper()
	c.helm(t, append([]string{"upgrade", "pinnace", chart, "--reuse-values"}, args...)...)
	c.awaitServing(t)
}

// awaitServing waits until clients can discover and list Pinnace's kinds.
func (c *busyCluster) awaitServing(t *testing.T) {
	t.Helper()
	c.objects.kubectl(t, "", "wait", "apiservices", "--selector=app.kubernetes.io/name=pinnace", "--for=condition=Available",
		"--timeout="+require.Timeout.String())
	require.Eventually(t, func() error {
		if missing := c.undiscoverable(t); len(missing) > 0 {
			return fmt.Errorf("discovery fails for %q", missing)
		}
		return nil
	})
	c.awaitCode(t, http.StatusOK, call{path: fmt.Sprintf(daemonSetsIn, "default")})
}

// pinnace runs a command as an administrator, and returns its output and exit code.
func (c *busyCluster) pinnace(t *testing.T, args ...string) (string, int) {
	t.Helper()
	command := exec.CommandContext(t.Context(), c.binary, append(args, "--kubeconfig="+c.cluster.Kubeconfig())...)
	command.Dir = t.TempDir()
	command.Env = append(os.Environ(), "HOME="+command.Dir, "XDG_CACHE_HOME="+command.Dir)
	out, err := command.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		require.NoError(t, err)
	}
	return string(out), command.ProcessState.ExitCode()
}

// awaitCommand repeats a command until it has the exit code, and one line of its output has all the texts.
func (c *busyCluster) awaitCommand(t *testing.T, line string, code int, texts ...string) {
	t.Helper()
	require.Eventually(t, func() error {
		if out, got := c.pinnace(t, strings.Fields(line)...); got != code || !hasLine(out, texts...) {
			return fmt.Errorf("%s exited with %d, want %d and a line with %q:\n%s", line, got, code, texts, out)
		}
		return nil
	})
}

func hasLine(text string, parts ...string) bool {
lines:
	for line := range strings.Lines(text) {
		for _, part := range parts {
			if !strings.Contains(line, part) {
				continue lines
			}
		}
		return true
	}
	return false
}

// awaitLog waits until a replica has logged a line with all the texts.
func (c *busyCluster) awaitLog(t *testing.T, texts ...string) {
	t.Helper()
	require.Until(t, fmt.Sprintf("a log line with %q", texts), func() bool { return hasLine(c.kubelet.logs(), texts...) })
}
