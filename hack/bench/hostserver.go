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
	"strconv"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// hostedServer is a running "pinnace aggregated".
type hostedServer struct {
	*server
	port  int
	began time.Time
}

// withServer starts a server with no objects, calls use, and stops the server. The context of use is canceled if the server exits.
func (h *hostCluster) withServer(ctx context.Context, binary string, round int, use func(context.Context, hostedServer) error) error {
	port, err := kube.HoldPort()
	if err != nil {
		return err
	}
	log := filepath.Join(h.cluster.Dir, "pinnace.log")
	began := time.Now()
	s, ended, err := startServer(ctx, port, log, nil, binary, "aggregated", "--api-group-suffix=pinnace.dev",
		"--kubeconfig="+h.kubeconfig, "--etcd-servers="+h.etcd.EtcdEndpoint(), "--etcd-prefix=/round-"+strconv.Itoa(round),
		"--bind-address=127.0.0.1", "--secure-port="+strconv.Itoa(port.Number), "--shutdown-delay-duration=0", "--profiling")
	if err != nil {
		return err
	}
	running, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		<-ended
		cancel(errExited)
	}()
	err = use(running, hostedServer{s, port.Number, began})
	if err != nil && ctx.Err() == nil {
		text, _ := os.ReadFile(log)
		err = fmt.Errorf("%w; log of %s:\n%s", errors.Join(err, context.Cause(running)), binary, text)
	}
	return errors.Join(err, s.close(ctx))
}

// bootstrap runs a server until it has created its serving certificate, and returns the CA. Every measured server then finds one.
func (h *hostCluster) bootstrap(ctx context.Context, binary string) (ca []byte, _ error) {
	err := h.withServer(ctx, binary, 0, func(ctx context.Context, _ hostedServer) (err error) {
		ca, err = awaitServingCA(ctx, h.cluster, installedNamespace, installedName+"-serving")
		return err
	})
	return ca, err
}

// measureServer starts a server, writes DaemonSets, and reads its memory when it is idle.
func (h *hostCluster) measureServer(ctx context.Context, binary string, ca []byte, round int) (sample hostSample, _ error) {
	config, err := h.cluster.User("admin", "system:masters")
	if err != nil {
		return sample, err
	}
	config.CAData = ca
	config.ServerName = installedName + "." + installedNamespace + ".svc"
	err = h.withServer(ctx, binary, round, func(ctx context.Context, s hostedServer) error {
		config.Host = "https://127.0.0.1:" + strconv.Itoa(s.port)
		direct, err := newClient(config)
		if err != nil {
			return err
		}
		defer direct.close()
		if err := direct.await(ctx, "/readyz"); err != nil {
			return err
		}
		sample.ready = time.Since(s.began)
		if err := h.warmUp(ctx, s, direct); err != nil {
			return err
		}
		// Read this first, because a forced collection lets the runtime return pages.
		if sample.anonymous, err = anonymousMemory(s.processes); err != nil {
			return err
		}
		sample.liveHeap, err = liveHeap(ctx, direct)
		return err
	})
	return sample, err
}

// warmUp makes the server load what it loads on demand in a cluster, and waits until it is idle.
func (h *hostCluster) warmUp(ctx context.Context, s hostedServer, direct *client) error {
	if err := h.route(ctx, s.port); err != nil {
		return err
	}
	if err := h.admin.await(ctx, renamedDaemonSets(allowedRegistry).path); err != nil {
		return err
	}
	if err := checkPolicy(ctx, h.admin); err != nil {
		return err
	}
	// kube-apiserver downloads these on its own schedule, so they would otherwise be cached in only some rounds.
	for _, path := range []string{"/openapi/v2", "/openapi/v3"} {
		if err := direct.do(ctx, request{method: http.MethodGet, path: path}); err != nil {
			return err
		}
	}
	return (&session{server: s.server}).awaitIdle(ctx)
}

// liveHeap forces garbage collections and returns the bytes that the last one marked. Unlike liveMemory, it excludes stacks and
// what the server allocates to respond, which would hide small differences.
func liveHeap(ctx context.Context, c *client) (float64, error) {
	for range 2 { // objects in a sync.Pool survive one garbage collection
		if err := c.do(ctx, request{method: http.MethodGet, path: "/debug/pprof/heap?gc=1"}); err != nil {
			return 0, err
		}
	}
	metrics, err := c.read(ctx, request{method: http.MethodGet, path: "/metrics"})
	if err != nil {
		return 0, err
	}
	return parseMetric(metrics, "go_gc_heap_live_bytes")
}
