// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// The versions of the wardle API. Both servers store the older one.
const (
	newerWardle = "v1beta1"
	olderWardle = "v1alpha1"
)

// wardleCluster is one kube-apiserver with two extension API servers for the wardle API, which share a second etcd.
type wardleCluster struct {
	*hostCluster
	sample, pinnace *wardleServer
	cleanups        []func(context.Context) error
}

// wardleServer is one of those servers.
type wardleServer struct {
	*meter
	program, service, group string
	// direct is an administrator's client that bypasses kube-apiserver.
	direct *client
	// turns makes the names of each round new, so that no access review for a name is cached.
	turns int
	// These are in bytes. memory has a value for each round.
	binarySize, idleMemory float64
	memory                 []float64
}

// start returns when the user can reach both servers. The caller must call stop, even after an error.
func (c *wardleCluster) start(ctx context.Context) error {
	// The groups' names have the same length, so the objects have the same size.
	c.sample = &wardleServer{program: "bin/wardle/sample-apiserver", service: "sample", group: "wardle.example.com"}
	c.pinnace = &wardleServer{program: "bin/wardle/server", service: "pinnace", group: "wardle.pinnace.dev"}
	c.cluster.Durable = true
	if err := c.startWith(ctx, "--filename=hack/bench/testdata/wardle.yaml"); err != nil {
		return err
	}
	if err := c.add(ctx, c.sample, "--authentication-kubeconfig="+c.kubeconfig, "--authorization-kubeconfig="+c.kubeconfig); err != nil {
		return err
	}
	return c.add(ctx, c.pinnace, "aggregated", "--service="+installedNamespace+"/"+c.pinnace.service, "--profiling", "--shutdown-delay-duration=0")
}

// add starts a server, and registers it with kube-apiserver.
func (c *wardleCluster) add(ctx context.Context, s *wardleServer, args ...string) (err error) {
	if s.binarySize, err = fileSize(s.program); err != nil {
		return err
	}
	host, files := s.service+"."+installedNamespace+".svc", filepath.Join(c.cluster.Dir, s.service)
	chain, key, err := cert.GenerateSelfSignedCertKey(host, nil, nil)
	if err != nil {
		return err
	}
	if err := errors.Join(os.WriteFile(files+".crt", chain, 0o600), os.WriteFile(files+".key", key, 0o600)); err != nil {
		return err
	}
	port, err := kube.HoldPort()
	if err != nil {
		return err
	}
	args = append(args, "--kubeconfig="+c.kubeconfig, "--etcd-servers="+c.etcd.EtcdEndpoint(), "--bind-address=127.0.0.1",
		"--secure-port="+strconv.Itoa(port.Number), "--tls-cert-file="+files+".crt", "--tls-private-key-file="+files+".key")
	process, ended, err := startServer(ctx, port, files+".log", nil, s.program, args...)
	if err != nil {
		return err
	}
	c.cleanups = append(c.cleanups, process.close)
	if err := c.connect(s, process, host, port.Number, chain); err != nil {
		return err
	}
	running, cancel := untilClosed(ctx, ended)
	defer cancel()
	if err := c.register(running, s, port.Number, chain); err != nil {
		text, _ := os.ReadFile(files + ".log")
		return fmt.Errorf("starting %s: %w: %s", s.program, err, text)
	}
	s.idleMemory, err = anonymousMemory(s.replicas)
	return err
}

// connect creates the clients of a server. Its meter leaves out the other server's process.
func (c *wardleCluster) connect(s *wardleServer, process *server, host string, port int, ca []byte) error {
	admin, adminErr := c.cluster.User("admin", "system:masters")
	user, userErr := c.cluster.User(userName)
	if err := errors.Join(adminErr, userErr); err != nil {
		return err
	}
	admin.Host, admin.ServerName, admin.CAData = "https://127.0.0.1:"+strconv.Itoa(port), host, ca
	s.meter = &meter{
		processes: slices.Concat(c.cluster.Processes(), c.etcd.Processes(), process.processes),
		apiServer: c.cluster.Processes()[1], // etcd is the first
		replicas:  process.processes,
		samples:   costSamples{},
	}
	s.direct, adminErr = newClient(admin)
	s.user, userErr = newClient(user)
	if err := errors.Join(adminErr, userErr); err != nil {
		return err
	}
	c.cleanups = append(c.cleanups, func(context.Context) error {
		s.direct.close()
		s.user.close()
		return nil
	})
	return nil
}

func (c *wardleCluster) register(ctx context.Context, s *wardleServer, port int, ca []byte) error {
	if err := s.direct.await(ctx, "/readyz"); err != nil {
		return err
	}
	if err := c.cluster.Route(ctx, installedNamespace, s.service, port); err != nil {
		return err
	}
	for _, version := range []string{newerWardle, olderWardle} {
		body := apiService(schema.GroupVersion{Group: s.group, Version: version}, ca, installedNamespace, s.service, port)
		if err := c.admin.do(ctx, request{method: http.MethodPost, path: apiServicesPath, contentType: jsonType, body: body}); err != nil {
			return err
		}
		if err := s.user.await(ctx, s.path(version)); err != nil {
			return err
		}
	}
	return nil
}

func (c *wardleCluster) stop(ctx context.Context) (err error) {
	for _, cleanup := range slices.Backward(c.cleanups) {
		err = errors.Join(err, cleanup(ctx))
	}
	return errors.Join(err, c.hostCluster.stop(ctx))
}
