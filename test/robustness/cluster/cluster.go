// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

// Package cluster runs Pinnace, etcd and kube-apiserver as processes on the loopback interface.
//
// Its functions stop the test on failure, so only the test's goroutine may call them.
package cluster

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const (
	// awaitTimeout is long because it exists only to detect a hang. Most waits take a few seconds.
	awaitTimeout = 5 * time.Minute
	// attemptTimeout is the timeout for one check of a condition. It is also the interval between progress messages.
	attemptTimeout = 30 * time.Second
)

// Config configures a Cluster.
type Config struct {
	// Binary is the pinnace binary.
	Binary string
	// LogDir gets one log file per process.
	LogDir string
	// Flags are extra command-line flags for each standalone server.
	Flags []string
	// ACMEURL, if set, gives each standalone server an ACME listener for that URL.
	ACMEURL string
	// QuotaBytes, if set, is the size at which the database is full.
	QuotaBytes int
}

// Cluster is one or more Pinnace servers with the same data.
type Cluster struct {
	Config
	Servers []*Server
	// Endpoints holds one client config per server, in the same order as Servers. In aggregated mode, a config for kube-apiserver
	// follows.
	Endpoints []*rest.Config
	// Etcd is nil if etcd is embedded.
	Etcd *Etcd
	// GroupSuffix is the value of --api-group-suffix. It is empty in standalone mode.
	GroupSuffix string
	// SignerName is a signer that the servers run.
	SignerName string

	t         *testing.T
	processes []*Process
}

// Server is a pinnace process. Its address stays the same across restarts.
type Server struct {
	*Process
	DataDir string
	Admin   *rest.Config
	// ACMEAddress is the address of its ACME listener, if it has one.
	ACMEAddress string
	// Link is the server's network path to etcd. It is nil unless the cluster was started by the Linked function.
	Link *Link
}

func newCluster(t *testing.T, config Config) *Cluster {
	if runtime.GOOS != "linux" {
		t.Skip("not applicable: only Linux has prlimit and Pdeathsig")
	}
	return &Cluster{Config: config, t: t, SignerName: "kubernetes.io/kube-apiserver-client"}
}

// Standalone starts one server with embedded etcd.
func Standalone(t *testing.T, config Config) *Cluster {
	c := newCluster(t, config)
	args := []string{"--etcd-compaction-interval=2s"}
	if c.QuotaBytes != 0 {
		args = append(args, fmt.Sprint("--etcd-quota-bytes=", c.QuotaBytes))
	}
	c.add(c.StartStandalone(c.NewDataDir(), args...))
	return c
}

// Replicated starts two standalone servers on three etcd members.
func Replicated(t *testing.T, config Config) *Cluster {
	c := newCluster(t, config)
	c.startEtcd()
	c.startReplicas(c.Etcd.flagFor(0), c.Etcd.flagFor(1))
	return c
}

// Linked starts two standalone servers that each reach all three etcd members through their own Link.
func Linked(t *testing.T, config Config) *Cluster {
	c := newCluster(t, config)
	c.startEtcd()
	first, second := c.startLink(), c.startLink()
	c.startReplicas(first.flag, second.flag)
	c.Servers[0].Link, c.Servers[1].Link = first, second
	return c
}

// startReplicas starts two servers with the same CA. Each argument is the flag that selects one server's etcd endpoints.
func (c *Cluster) startReplicas(first, second string) {
	c.add(c.StartStandalone(c.NewDataDir(), first))
	dataDir := c.NewDataDir()
	for _, name := range []string{"pki/ca.crt", "pki/ca.key"} {
		content, err := os.ReadFile(filepath.Join(c.Servers[0].DataDir, name))
		c.check(err)
		c.writeFile(filepath.Join(dataDir, name), content)
	}
	c.add(c.StartStandalone(dataDir, second))
}

func (c *Cluster) add(server *Server) {
	c.Servers, c.Endpoints = append(c.Servers, server), append(c.Endpoints, server.Admin)
}

// NewDataDir returns a path that does not exist yet and is removed when the test ends.
func (c *Cluster) NewDataDir() string { return filepath.Join(c.t.TempDir(), "data") }

// StartStandalone starts a server and waits until it is ready. The server is not added to c.Servers.
func (c *Cluster) StartStandalone(dataDir string, args ...string) *Server {
	var acmeAddress string
	if c.ACMEURL != "" {
		acmeAddress = fmt.Sprint("127.0.0.1:", c.reservePort())
		args = slices.Concat(args, []string{"--acme-url=" + c.ACMEURL, "--acme-address=" + acmeAddress})
	}
	server := c.startServer("standalone", dataDir, c.reservePort(), slices.Concat(args, c.Flags)...)
	server.ACMEAddress = acmeAddress
	c.Await(server.name+" to be ready", func(ctx context.Context) (err error) {
		kubeconfig, err := os.ReadFile(filepath.Join(dataDir, "admin.kubeconfig"))
		if err != nil {
			return err
		}
		if server.Admin, err = clientcmd.RESTConfigFromKubeConfig(kubeconfig); err != nil {
			return err
		}
		return server.Get(ctx, "/readyz")
	})
	return server
}

func (c *Cluster) startServer(mode, dataDir string, port int, args ...string) *Server {
	args = append([]string{mode, "--data-dir=" + dataDir, "--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", port)}, args...)
	return &Server{DataDir: dataDir, Process: c.startProcess(fmt.Sprint("pinnace-", port), c.Binary, args...)}
}

// Get requests a path with an optional query and discards the response.
func (s *Server) Get(ctx context.Context, uri string) error {
	client, err := discovery.NewDiscoveryClientForConfig(s.Admin)
	if err != nil {
		return err
	}
	return client.RESTClient().Get().RequestURI(uri).Do(ctx).Error()
}

// Run runs a pinnace command, which must succeed.
func (c *Cluster) Run(args ...string) {
	ctx, cancel := context.WithTimeout(c.t.Context(), awaitTimeout)
	defer cancel()
	if out, err := exec.CommandContext(ctx, c.Binary, args...).CombinedOutput(); err != nil {
		c.t.Fatalf("pinnace %v: %v\n%s", args, err, out)
	}
}

// Await polls until condition returns nil. It stops the test if a process crashes in the meantime.
func (c *Cluster) Await(what string, condition func(context.Context) error) {
	c.t.Helper()
	for started, logged := time.Now(), time.Now(); ; time.Sleep(100 * time.Millisecond) {
		for _, p := range c.processes {
			c.check(p.crashed())
		}
		ctx, cancel := context.WithTimeout(c.t.Context(), attemptTimeout)
		err := condition(ctx)
		cancel()
		switch {
		case err == nil:
			return
		case time.Since(started) > awaitTimeout:
			c.t.Fatalf("waited %s for %s: %v", awaitTimeout, what, err)
		case time.Since(logged) > attemptTimeout:
			c.t.Logf("waiting for %s: %v", what, err)
			logged = time.Now()
		}
	}
}

// reservePort returns a port that the kernel gives to no other process, even while its server is down.
func (c *Cluster) reservePort() int {
	port, err := kube.HoldPort()
	c.check(err)
	c.t.Cleanup(func() { c.check(port.Close()) })
	return port.Number
}

func (c *Cluster) writeFile(path string, content []byte) string {
	c.check(os.MkdirAll(filepath.Dir(path), 0o700))
	c.check(os.WriteFile(path, content, 0o600))
	return path
}

func (c *Cluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}
