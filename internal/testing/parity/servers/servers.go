// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package servers starts the servers that the parity corpus runs against.
package servers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/parity"
	"github.com/pinnace-io/pinnace/internal/version"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

// pool holds one server for each distinct set of requirements.
type pool struct {
	mu      sync.Mutex
	targets map[parity.Requirements]*poolEntry
	stops   []func(context.Context) error
}

type poolEntry struct {
	once   sync.Once
	target *parity.Target
	err    error
}

// get returns the server for the requirements, starting it on first use.
func (p *pool) get(requirements parity.Requirements, start func() (*parity.Target, error)) (*parity.Target, error) {
	p.mu.Lock()
	if p.targets == nil {
		p.targets = map[parity.Requirements]*poolEntry{}
	}
	s := p.targets[requirements]
	if s == nil {
		s = &poolEntry{}
		p.targets[requirements] = s
	}
	p.mu.Unlock()
	s.once.Do(func() { s.target, s.err = start() })
	return s.target, s.err
}

func (p *pool) onStop(stop func(context.Context) error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stops = append(p.stops, stop)
}

// Stop stops all servers in reverse order of startup.
func (p *pool) Stop(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	var errs []error
	for _, v := range slices.Backward(p.stops) {
		errs = append(errs, v(ctx))
	}
	p.stops = nil
	return errors.Join(errs...)
}

// Kube starts kube-apiservers, each with direct access to its etcd.
type Kube struct {
	pool

	// Assets is the directory of the Kubernetes binaries. It defaults to kube.Assets().
	Assets string
	// Log receives progress messages.
	Log func(format string, args ...any)
}

// Target implements parity.Servers.
func (k *Kube) Target(ctx context.Context, requirements parity.Requirements) (*parity.Target, error) {
	requirements.Etcd = true
	return k.get(requirements, func() (*parity.Target, error) {
		gates, _ := parity.FeatureGates(requirements.Profile)
		since := time.Now()
		k.Log("starting kube-apiserver with --feature-gates=%s", gates)
		cluster := &kube.Cluster{Assets: k.Assets, Args: []string{"--feature-gates=" + gates}}
		if err := cluster.Start(context.WithoutCancel(ctx)); err != nil {
			return nil, err
		}
		k.onStop(cluster.Stop)
		admin, err := cluster.User("admin", "system:masters")
		if err != nil {
			return nil, err
		}
		if err := checkVersion(ctx, admin, version.Get().Kubernetes); err != nil {
			return nil, err
		}
		k.Log("kube-apiserver is ready after %s", parity.Elapsed(since))
		return &parity.Target{Name: "kube-apiserver", User: cluster.User, Etcd: cluster.Etcd(), Kubectl: cluster.Kubectl()}, nil
	})
}

// checkVersion verifies the server's version, because responses differ between Kubernetes releases.
func checkVersion(ctx context.Context, config *rest.Config, want string) error {
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return err
	}
	info, err := client.ServerVersionWithContext(ctx)
	if err != nil {
		return err
	}
	if info.GitVersion != want {
		return fmt.Errorf("kube-apiserver is %s, and the comparison is with %s: unset KUBEBUILDER_ASSETS and run \"make kube-binaries\"",
			info.GitVersion, want)
	}
	return nil
}

// Pinnace starts standalone servers in the current process. If the profile sets feature gates, the server runs in a separate
// process instead, because feature gates are global to a process.
type Pinnace struct {
	pool

	// Program is the path of the pinnace binary, for profiles that need a separate process.
	Program string
	// Kubectl is the path of kubectl, or "" if it is not installed.
	Kubectl string
	// Etcd starts an external etcd for scenarios that access it directly. It returns a client and a stop function.
	Etcd func(ctx context.Context) (client *clientv3.Client, stop func(context.Context) error, err error)
	// Log receives progress messages.
	Log func(format string, args ...any)
}

// Target implements parity.Servers.
func (p *Pinnace) Target(ctx context.Context, requirements parity.Requirements) (*parity.Target, error) {
	return p.get(requirements, func() (*parity.Target, error) {
		ctx := context.WithoutCancel(ctx)
		target := &parity.Target{Name: "pinnace", Kubectl: p.Kubectl}
		// Disable the controllers, because the reference kube-apiserver runs without kube-controller-manager.
		args := []string{"--controllers="}
		if requirements.Profile == parity.CustomResourcesProfile {
			args = append(args, "--enable-custom-resources")
		}
		if requirements.Etcd {
			client, stop, err := p.Etcd(ctx)
			if err != nil {
				return nil, err
			}
			p.onStop(stop)
			target.Etcd = client
			args = append(args, "--etcd-servers="+client.Endpoints()[0])
		}
		if _, gates := parity.FeatureGates(requirements.Profile); gates != "" {
			user, err := p.process(ctx, append(args, "--feature-gates="+gates))
			target.User = user
			return target, err
		}
		environment := &envtest.Environment{Args: args}
		if requirements.Profile == parity.AllKindsProfile {
			environment.Kinds = allkinds.Kinds{}
		}
		if _, err := environment.Start(ctx); err != nil {
			return nil, err
		}
		p.onStop(environment.Stop)
		target.User = environment.AddUser
		return target, nil
	})
}

const (
	processStartTimeout = time.Minute
	clientCertLifetime  = 24 * time.Hour
)

// process starts Pinnace as a subprocess. It returns a function that creates client configs for that server.
func (p *Pinnace) process(ctx context.Context, args []string) (func(string, ...string) (*rest.Config, error), error) {
	dir, err := os.MkdirTemp("", "parity-pinnace-")
	if err != nil {
		return nil, err
	}
	p.onStop(func(context.Context) error { return os.RemoveAll(dir) })
	kubeconfig := filepath.Join(dir, "admin.kubeconfig")
	cmd := exec.Command(p.Program, append([]string{"standalone", "--data-dir=" + dir, "--bind-address=127.0.0.1", "--secure-port=0"}, args...)...)
	var output strings.Builder
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = cmd.Wait() // the process output explains any failure
	}()
	p.onStop(func(context.Context) error {
		// Signal fails only if the process has already exited.
		_ = cmd.Process.Signal(os.Interrupt)
		<-ended
		return nil
	})
	ctx, cancel := context.WithTimeout(ctx, processStartTimeout)
	defer cancel()
	if err := awaitFile(ctx, kubeconfig, ended); err != nil {
		return nil, fmt.Errorf("%s %s: %w: %s", p.Program, strings.Join(args, " "), err, output.String())
	}
	admin, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	ca, err := servercerts.LoadCA(filepath.Join(dir, "pki"))
	if err != nil {
		return nil, err
	}
	return func(name string, groups ...string) (*rest.Config, error) {
		client, err := ca.IssueClient(name, groups, clientCertLifetime)
		if err != nil {
			return nil, err
		}
		config := rest.AnonymousClientConfig(admin)
		config.CertData, config.KeyData = client.CertPEM, client.KeyPEM
		return config, nil
	}, nil
}

// awaitFile waits for a file that the program writes when it is ready.
func awaitFile(ctx context.Context, path string, ended <-chan struct{}) error {
	for {
		if info, err := os.Stat(path); err == nil && info.Size() > 0 {
			return nil
		}
		select {
		case <-ended:
			return errors.New("the process exited")
		case <-ctx.Done():
			return errors.New("timed out waiting for readiness")
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// RealEtcd returns a Pinnace.Etcd function that runs the etcd binary in assets.
func RealEtcd(assets string) func(context.Context) (*clientv3.Client, func(context.Context) error, error) {
	return func(ctx context.Context) (*clientv3.Client, func(context.Context) error, error) {
		cluster := &kube.Cluster{Assets: assets, EtcdOnly: true}
		if err := cluster.Start(ctx); err != nil {
			return nil, nil, err
		}
		return cluster.Etcd(), cluster.Stop, nil
	}
}
