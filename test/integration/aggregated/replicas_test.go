// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

type replica struct {
	address string
	probe   *corev1.Probe
	// Calling signal starts a graceful shutdown, like SIGTERM. The ended channel is closed when the server has stopped, and err
	// then holds the server's result.
	signal context.CancelFunc
	ended  chan struct{}
	err    error
}

// shippedProbe returns the readiness probe of the manifests.
func shippedProbe() (*corev1.Probe, error) {
	manifest, err := os.ReadFile("../../../artifacts/aggregated/deployment.yaml")
	if err != nil {
		return nil, err
	}
	var deployment appsv1.Deployment
	if err := yaml.Unmarshal(manifest, &deployment); err != nil {
		return nil, err
	}
	return deployment.Spec.Template.Spec.Containers[0].ReadinessProbe, nil
}

func startReplica(ctx context.Context, service *endpoints, args ...string) (*replica, error) {
	probe, err := shippedProbe()
	if err != nil {
		return nil, err
	}
	o, err := options.NewAggregated()
	if err != nil {
		return nil, err
	}
	if err := o.Parse(append([]string{"--bind-address=127.0.0.1", "--secure-port=0"}, args...)); err != nil {
		return nil, err
	}
	completed, err := o.Complete()
	if err != nil {
		return nil, err
	}
	config, err := server.NewConfig(ctx, completed)
	if err != nil {
		return nil, err
	}
	s, err := server.New(ctx, config.Complete())
	if err != nil {
		return nil, err
	}
	r := &replica{address: strings.TrimPrefix(s.URL(), "https://"), probe: probe, ended: make(chan struct{})}
	// Delay shutdown until the Service has removed this endpoint. On a busy machine, no fixed delay is long enough.
	err = s.Generic.AddPreShutdownHook("endpoints", func() error {
		return service.await(func(ready []*replica) bool { return !slices.Contains(ready, r) })
	})
	if err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	r.signal = cancel
	go func() {
		defer close(r.ended)
		r.err = s.Run(running)
	}()
	go service.watch(r)
	return r, service.await(func(ready []*replica) bool { return slices.Contains(ready, r) })
}

func (r *replica) stop() error {
	r.signal()
	select {
	case <-r.ended:
		return r.err
	case <-time.After(require.Timeout):
		return fmt.Errorf("the replica has not stopped within %s", require.Timeout)
	}
}

// endpoints simulates kube-proxy: it forwards each new connection to a random ready replica, for the life of the connection.
type endpoints struct {
	listener net.Listener
	probe    *http.Client

	lock    sync.Mutex
	changed *sync.Cond
	ready   []*replica
	// pinned, if set, gets all new connections.
	pinned *replica
	// connections maps each client's net.Conn to its *replica.
	connections sync.Map
}

func newEndpoints(ctx context.Context) (*endpoints, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	e := &endpoints{listener: listener, probe: &http.Client{
		Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}},
	}}
	e.changed = sync.NewCond(&e.lock)
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			go e.forward(connection)
		}
	}()
	return e, nil
}

func (e *endpoints) port() int { return e.listener.Addr().(*net.TCPAddr).Port }

// watch probes a replica's readiness until it stops. It probes more often than a kubelet, but tolerates failures for as long.
func (e *endpoints) watch(r *replica) {
	const defaultFailureThreshold = 3
	threshold := cmp.Or(r.probe.FailureThreshold, defaultFailureThreshold)
	tolerance := time.Duration(threshold*r.probe.PeriodSeconds) * time.Second
	var lastSuccess time.Time
	failures := threshold
	for ended := false; !ended; {
		select {
		case <-r.ended:
			ended = true
		case <-time.After(100 * time.Millisecond):
		}
		passed, terminating := e.check(r)
		failures++
		if passed {
			lastSuccess = time.Now()
			failures = 0
		}
		e.lock.Lock()
		e.ready = slices.DeleteFunc(e.ready, func(other *replica) bool { return other == r })
		if !terminating && (failures < threshold || time.Since(lastSuccess) <= tolerance) {
			e.ready = append(e.ready, r)
		}
		e.changed.Broadcast()
		e.lock.Unlock()
	}
}

// check sends a replica's probe. A Service drops a terminating pod without waiting for further failures.
func (e *endpoints) check(r *replica) (passed, terminating bool) {
	client := *e.probe
	client.Timeout = time.Duration(r.probe.TimeoutSeconds) * time.Second
	response, err := client.Get("https://" + r.address + r.probe.HTTPGet.Path)
	if err != nil {
		return false, !os.IsTimeout(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	return err == nil && response.StatusCode == http.StatusOK, strings.Contains(string(body), "[-]shutdown")
}

func (e *endpoints) has(r *replica) bool {
	e.lock.Lock()
	defer e.lock.Unlock()
	return slices.Contains(e.ready, r)
}

func (e *endpoints) await(enough func(ready []*replica) bool) error {
	late := false
	timer := time.AfterFunc(require.Timeout, func() {
		e.lock.Lock()
		defer e.lock.Unlock()
		late = true
		e.changed.Broadcast()
	})
	defer timer.Stop()
	e.lock.Lock()
	defer e.lock.Unlock()
	for !enough(e.ready) {
		if late {
			return fmt.Errorf("timed out after %s: %d replicas are ready", require.Timeout, len(e.ready))
		}
		e.changed.Wait()
	}
	return nil
}

func (e *endpoints) pick() *replica {
	e.lock.Lock()
	defer e.lock.Unlock()
	if e.pinned != nil || len(e.ready) == 0 {
		return e.pinned
	}
	return e.ready[rand.IntN(len(e.ready))]
}

// pin moves all clients to one replica. With nil, the Service chooses again for new connections.
func (e *endpoints) pin(r *replica) {
	e.lock.Lock()
	defer e.lock.Unlock()
	e.pinned = r
	for client, current := range e.connections.Range {
		if r != nil && current != r {
			_ = client.(net.Conn).Close()
		}
	}
}

func (e *endpoints) forward(client net.Conn) {
	defer func() { _ = client.Close() }()
	r := e.pick()
	if r == nil {
		return
	}
	e.connections.Store(client, r)
	defer e.connections.Delete(client)
	server, err := net.Dial("tcp", r.address)
	if err != nil {
		return
	}
	defer func() { _ = server.Close() }()
	var sendToBoth sync.WaitGroup
	for from, to := range map[net.Conn]net.Conn{client: server, server: client} {
		sendToBoth.Go(func() {
			// Ignore errors, because the client and the server detect a closed or broken connection themselves.
			_, _ = io.Copy(to, from)
			_ = to.(interface{ CloseWrite() error }).CloseWrite()
		})
	}
	sendToBoth.Wait()
}
