// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// contender is a server setup to measure. The Kubernetes API servers all listen on 127.0.0.1 with the same kind of certificate,
// use client certificates and RBAC, store protobuf with fsync, and have no audit log. Other settings keep their defaults unless
// the start function changes them.
type contender struct {
	name  string
	start func(ctx context.Context, dir string) (*server, error)
}

// server is a running contender. The caller must call close.
type server struct {
	processes []int
	// issuer is nil if the server issues no certificates.
	issuer issuer
	// user returns a client config with a certificate for the given user. It is nil if the server has no Kubernetes API.
	user login
	// etcd is the URL of the server's external etcd, if it has one.
	etcd string
	// webApps is set if the server has the kind that "bench crd" measures. Such a server may lack the built-in APIs.
	webApps *collection
	close   func(context.Context) error
}

// commonArgs returns the flags that Pinnace and kube-apiserver both get. The realistic DaemonSet is privileged. The check of the
// watch cache reads all objects at a random time, every 5 to 7.5 minutes, so one side of one row would pay for it.
func commonArgs() []string {
	return []string{"--allow-privileged=true", "--feature-gates=DetectCacheInconsistency=false"}
}

func kubeAPIServer(assets string, args ...string) contender {
	return contender{"kube-apiserver + etcd", func(ctx context.Context, dir string) (*server, error) {
		cluster := &kube.Cluster{Assets: assets, Dir: dir, Durable: true, Args: append(commonArgs(), args...)}
		if err := cluster.Start(ctx); err != nil {
			return nil, err
		}
		return &server{processes: cluster.Processes(), user: cluster.User, etcd: cluster.EtcdEndpoint(), close: cluster.Stop}, nil
	}}
}

func pinnace(name, program string) contender { return pinnaceWith(name, program) }

func pinnaceWith(name, program string, args ...string) contender {
	return contender{name, func(ctx context.Context, dir string) (*server, error) {
		return startPinnace(ctx, program, dir, append(commonArgs(), args...)...)
	}}
}

func pinnaceAndEtcd(name, program, assets string) contender {
	return contender{name, func(ctx context.Context, dir string) (*server, error) {
		cluster := &kube.Cluster{Assets: assets, Dir: filepath.Join(dir, "beside"), Durable: true, EtcdOnly: true}
		if err := os.Mkdir(cluster.Dir, 0o700); err != nil {
			return nil, err
		}
		if err := cluster.Start(ctx); err != nil {
			return nil, err
		}
		s, err := startPinnace(ctx, program, dir, append(commonArgs(), "--etcd-servers="+cluster.EtcdEndpoint())...)
		if err != nil {
			return nil, errors.Join(err, cluster.Stop(context.WithoutCancel(ctx)))
		}
		stop := s.close
		s.processes, s.etcd = append(s.processes, cluster.Processes()...), cluster.EtcdEndpoint()
		s.close = func(ctx context.Context) error { return errors.Join(stop(ctx), cluster.Stop(ctx)) }
		return s, nil
	}}
}

// startPinnace starts a standalone server. Controllers are disabled, because kube-apiserver has none and they would sign or
// delete the benchmark's objects. Profiling is enabled, as in kube-apiserver.
func startPinnace(ctx context.Context, program, dir string, args ...string) (*server, error) {
	port, err := kube.HoldPort()
	if err != nil {
		return nil, err
	}
	// A kubeconfig that is left from an earlier run has another port.
	kubeconfig, log := filepath.Join(dir, "admin.kubeconfig"), filepath.Join(dir, "pinnace.log")
	if err := os.RemoveAll(kubeconfig); err != nil {
		return nil, errors.Join(err, port.Close())
	}
	args = append([]string{"standalone", "--data-dir=" + dir, "--secure-port=" + strconv.Itoa(port.Number), "--controllers=", "--profiling"}, args...)
	s, ended, err := startServer(ctx, port, log, nil, program, args...)
	if err != nil {
		return nil, err
	}
	admin, err := awaitReady(ctx, kubeconfig, ended)
	if err != nil {
		text, _ := os.ReadFile(log)
		return nil, errors.Join(fmt.Errorf("starting %s: %w: %s", program, err, text), s.close(ctx))
	}
	s.user = func(name string, groups ...string) (*rest.Config, error) {
		ca, err := servercerts.LoadCA(filepath.Join(dir, "pki"))
		if err != nil {
			return nil, err
		}
		client, err := ca.IssueClient(name, groups, 24*time.Hour)
		config := rest.AnonymousClientConfig(admin)
		config.CertData, config.KeyData = client.CertPEM, client.KeyPEM
		return config, err
	}
	return s, nil
}

// startServer starts a program with additional environment variables, and takes ownership of the port. The returned channel is
// closed when the program has exited.
func startServer(ctx context.Context, port *kube.Port, logPath string, env []string, program string, args ...string) (*server, <-chan struct{}, error) {
	log, err := os.Create(logPath)
	if err != nil {
		return nil, nil, errors.Join(err, port.Close())
	}
	defer func() { _ = log.Close() }()
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	command := exec.CommandContext(running, program, args...)
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	command.WaitDelay = 20 * time.Second
	command.SysProcAttr = dieWithParent()
	command.Env, command.Stdout, command.Stderr = append(os.Environ(), env...), log, log
	if err := command.Start(); err != nil {
		stop()
		return nil, nil, errors.Join(err, port.Close())
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = command.Wait() // if the server fails, its log file contains the reason
	}()
	return &server{processes: []int{command.Process.Pid}, close: func(context.Context) error {
		stop()
		<-ended
		return port.Close()
	}}, ended, nil
}

// untilClosed returns a context that ends when the channel from startServer is closed.
func untilClosed(ctx context.Context, ended <-chan struct{}) (context.Context, context.CancelFunc) {
	running, cancel := context.WithCancel(ctx)
	go func() {
		<-ended
		cancel()
	}()
	return running, cancel
}

var errExited = errors.New("the process exited")

// awaitReady returns the administrator's configuration once a standalone server is ready. The server writes the file before that.
func awaitReady(ctx context.Context, kubeconfig string, ended <-chan struct{}) (*rest.Config, error) {
	if err := awaitFile(ctx, kubeconfig, ended); err != nil {
		return nil, err
	}
	admin, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	c, err := newClient(admin)
	if err != nil {
		return nil, err
	}
	defer c.close()
	running, cancel := untilClosed(ctx, ended)
	defer cancel()
	return admin, c.await(running, "/readyz")
}

func awaitFile(ctx context.Context, path string, ended <-chan struct{}) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for {
		if _, err := os.Stat(path); err == nil {
			return nil
		}
		select {
		case <-ended:
			return errExited
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(2 * time.Millisecond):
		}
	}
}
