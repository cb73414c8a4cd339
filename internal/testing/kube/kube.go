// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package kube runs real etcd, kube-apiserver and kube-controller-manager processes for tests.
package kube

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

const (
	assetsVariable     = "KUBEBUILDER_ASSETS"
	startTimeout       = 2 * time.Minute
	stopTimeout        = 20 * time.Second
	clientCertLifetime = 24 * time.Hour
)

// Assets returns the directory of the Kubernetes binaries: $KUBEBUILDER_ASSETS if set, or else the module's bin/kube.
func Assets() (string, error) {
	dir := os.Getenv(assetsVariable)
	if dir == "" {
		root, err := moduleRoot()
		if err != nil {
			return "", err
		}
		dir = filepath.Join(root, "bin", "kube")
	}
	for _, name := range []string{"etcd", "kube-apiserver", "kubectl"} {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			return "", fmt.Errorf("there is no %s in %s: run \"make kube-binaries\", or set %s: %w", name, dir, assetsVariable, err)
		}
	}
	return dir, nil
}

func moduleRoot() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "hack", "kube", "go.mod")); err == nil {
			return dir, nil
		}
		if parent := filepath.Dir(dir); parent != dir {
			dir = parent
			continue
		}
		return "", errors.New("not inside the module")
	}
}

// Cluster runs etcd and kube-apiserver. Set its fields before calling Start.
type Cluster struct {
	// Assets is the directory of the Kubernetes binaries. It defaults to Assets().
	Assets string
	// APIServer is the path of a kube-apiserver binary to use instead of the one in Assets. It defaults to the value of
	// APIServerVariable.
	APIServer string
	// Dir holds data, certificates and logs. It defaults to a temporary directory, which Stop removes.
	Dir string
	// Args holds additional kube-apiserver flags as "--name=value". They override default flags of the same name, and
	// may be changed between StopServer and StartServer.
	Args []string
	// EtcdOnly starts etcd without kube-apiserver.
	EtcdOnly bool
	// Durable enables fsync in etcd, as in production. It is off by default because fsync dominates test time on a busy
	// disk.
	Durable bool
	// EtcdMembers is the number of etcd processes to run. It defaults to 1.
	EtcdMembers int
	// EtcdServers, if set, is the EtcdEndpoint of another Cluster. This Cluster then uses that etcd, and Etcd() returns nil.
	EtcdServers string

	temporary  bool
	bundle     *servercerts.Bundle
	proxy      frontProxy
	kubeconfig string
	port       string
	host       string
	endpoint   string
	members    []member
	client     *clientv3.Client
	ports      []*Port
	etcd       []*process
	server     *process
	manager    *process
	processes  []*process
}

type member struct{ name, client, peer string }

// process is a child process. Its done channel is closed when it exits.
type process struct {
	name string
	cmd  *exec.Cmd
	log  string
	done chan struct{}
}

// Start starts the programs and returns when they are ready. When it fails, nothing is left running.
func (c *Cluster) Start(ctx context.Context) (err error) {
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Stop(context.WithoutCancel(ctx)))
		}
	}()
	if c.Assets == "" {
		if c.Assets, err = Assets(); err != nil {
			return err
		}
	}
	if c.Dir == "" {
		if c.Dir, err = os.MkdirTemp("", "kube-"); err != nil {
			return err
		}
		c.temporary = true
	}
	if c.bundle, err = servercerts.Ensure(ctx, servercerts.Config{Dir: filepath.Join(c.Dir, "pki")}); err != nil {
		return err
	}
	if err := c.provideEtcd(ctx); err != nil {
		return err
	}
	if c.EtcdOnly {
		return nil
	}
	if err := c.prepareServer(); err != nil {
		return err
	}
	return c.StartServer(ctx)
}

func (c *Cluster) provideEtcd(ctx context.Context) error {
	if c.EtcdServers != "" {
		c.endpoint = c.EtcdServers
		return nil
	}
	if err := c.prepareEtcd(); err != nil {
		return err
	}
	return c.StartEtcd(ctx)
}

// prepareEtcd allocates the ports and the client, which are reused across etcd restarts.
func (c *Cluster) prepareEtcd() error {
	var endpoints []string
	for i := range max(1, c.EtcdMembers) {
		client, err := c.freePort()
		if err != nil {
			return err
		}
		peer, err := c.freePort()
		if err != nil {
			return err
		}
		m := member{"etcd-" + strconv.Itoa(i), "http://127.0.0.1:" + client, "http://127.0.0.1:" + peer}
		c.members, endpoints = append(c.members, m), append(endpoints, m.client)
	}
	c.endpoint = strings.Join(endpoints, ",")
	// The client is created before etcd starts, and gRPC's default backoff would delay its first retry by a second.
	fastRetry := grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: time.Second, Backoff: backoff.Config{
		BaseDelay: 20 * time.Millisecond, Multiplier: 1.5, MaxDelay: 200 * time.Millisecond}})
	var err error
	c.client, err = clientv3.New(clientv3.Config{
		Endpoints: endpoints, Logger: zap.NewNop(), DialTimeout: startTimeout, DialOptions: []grpc.DialOption{fastRetry}})
	return err
}

// StartEtcd restarts etcd after StopEtcd, with the same address and data, and waits until it responds.
func (c *Cluster) StartEtcd(ctx context.Context) error {
	if c.etcd != nil {
		return errors.New("etcd has been started already")
	}
	for _, m := range c.members {
		p, err := c.runMember(m)
		if err != nil {
			return err
		}
		c.etcd = append(c.etcd, p)
	}
	return c.etcd[0].await(ctx, func(ctx context.Context) error {
		_, err := c.client.Get(ctx, "ready")
		return err
	})
}

// StopEtcd stops etcd. Its address refuses connections until StartEtcd.
func (c *Cluster) StopEtcd(ctx context.Context) error {
	if c.etcd == nil {
		return errors.New("etcd isn't running")
	}
	var errs []error
	for _, p := range c.etcd {
		errs = append(errs, c.stopProcess(ctx, p))
	}
	c.etcd = nil
	return errors.Join(errs...)
}

// StopEtcdMembers stops the given number of etcd members. To start them again, call StopEtcd and StartEtcd.
func (c *Cluster) StopEtcdMembers(ctx context.Context, count int) error {
	var errs []error
	for _, p := range c.etcd[:count] {
		errs = append(errs, c.stopProcess(ctx, p))
	}
	c.etcd = c.etcd[count:]
	return errors.Join(errs...)
}

func (c *Cluster) stopProcess(ctx context.Context, p *process) error {
	c.processes = slices.DeleteFunc(c.processes, func(other *process) bool { return other == p })
	return p.stop(ctx)
}

// run starts a child process. On Linux, the child is killed when this process exits.
func (c *Cluster) run(name string, args ...string) (*process, error) {
	program := filepath.Join(c.Assets, name)
	if name == "kube-apiserver" {
		program = cmp.Or(c.APIServer, os.Getenv(APIServerVariable), program)
	}
	p := &process{name: name, cmd: exec.Command(program, args...), log: filepath.Join(c.Dir, name+".log"), done: make(chan struct{})}
	// A restarted program appends to its existing log.
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	p.cmd.Stdout = log
	p.cmd.Stderr = log
	p.cmd.SysProcAttr = DieWithParent()
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	c.processes = append(c.processes, p)
	go func() {
		defer close(p.done)
		// Ignore the error. If the process exits early, process.await reports that, with the last lines of the log.
		_ = p.cmd.Wait()
	}()
	return p, nil
}

// await calls the check function until it succeeds, the process exits or startTimeout passes.
func (p *process) await(ctx context.Context, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("not ready within %s", startTimeout))
	defer cancel()
	for {
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := check(attempt)
		cancel()
		if err == nil {
			return nil
		}
		select {
		case <-p.done:
			return fmt.Errorf("%s exited: %s", p.name, p.tail())
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w, last error: %w; %s", p.name, context.Cause(ctx), err, p.tail())
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func (p *process) tail() string {
	data, err := os.ReadFile(p.log)
	if err != nil {
		return err.Error()
	}
	lines := bytes.Split(bytes.TrimSpace(data), []byte("\n"))
	return string(bytes.Join(lines[max(0, len(lines)-10):], []byte("\n")))
}

// Etcd returns an etcd client, which Stop closes.
func (c *Cluster) Etcd() *clientv3.Client { return c.client }

// Processes returns the PIDs of the running processes.
func (c *Cluster) Processes() []int {
	var ids []int
	for _, p := range c.processes {
		ids = append(ids, p.cmd.Process.Pid)
	}
	return ids
}

// EtcdEndpoint returns the comma-separated client URLs of the etcd members.
func (c *Cluster) EtcdEndpoint() string { return c.endpoint }

// Kubectl returns the path of kubectl.
func (c *Cluster) Kubectl() string { return filepath.Join(c.Assets, "kubectl") }

// Stop stops the processes in reverse order of startup, and removes Dir if it is temporary.
func (c *Cluster) Stop(ctx context.Context) error {
	var errs []error
	if c.client != nil {
		errs = append(errs, c.client.Close())
		c.client = nil
	}
	for _, v := range slices.Backward(c.processes) {
		errs = append(errs, v.stop(ctx))
	}
	c.processes, c.etcd, c.members, c.server = nil, nil, nil, nil
	for _, port := range c.ports {
		errs = append(errs, port.Close())
	}
	c.ports = nil
	if c.temporary {
		c.temporary = false
		errs = append(errs, os.RemoveAll(c.Dir))
	}
	return errors.Join(errs...)
}

func (p *process) stop(ctx context.Context) error {
	// Ignore the error, which can only mean that the process has already exited.
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	select {
	case <-p.done:
		return nil
	case <-ctx.Done():
	case <-time.After(stopTimeout):
	}
	if err := p.cmd.Process.Kill(); err != nil {
		return fmt.Errorf("%s can't be stopped: %w", p.name, err)
	}
	<-p.done
	return nil
}

// freePort returns an unused port, which stays reserved until Stop is called.
func (c *Cluster) freePort() (string, error) {
	port, err := HoldPort()
	if err != nil {
		return "", fmt.Errorf("looking for a free port: %w", err)
	}
	c.ports = append(c.ports, port)
	return strconv.Itoa(port.Number), nil
}
