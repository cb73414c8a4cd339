// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package traffic runs concurrent API clients and records what they see.
package traffic

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/test/robustness/history"
)

// Config configures the clients.
type Config struct {
	Seed uint64
	// Endpoints are client configs for servers that share the same data. Each endpoint gets its own clients.
	Endpoints []*rest.Config
	// GroupSuffix is set in aggregated mode, where Pinnace has no ConfigMaps and no garbage collector. Standalone servers must
	// serve custom resources.
	GroupSuffix string
	// SignerName names a signer that is enabled on the servers and issues client certificates.
	SignerName string
}

// Traffic is a running set of clients.
type Traffic struct {
	config    Config
	resources []history.Resource
	endpoints []rest.Interface
	started   time.Time
	clients   int
	cancel    context.CancelFunc
	running   sync.WaitGroup
	bursts    atomic.Int32
	// webhook responds to every conversion with 404, which must not make an object look deleted.
	webhook *httptest.Server

	mu       sync.Mutex
	history  history.History
	revision int64 // the highest revision seen in any response
	// The counts map holds how often each activity has succeeded. The goals map holds how many successes Progress requires.
	counts, goals map[activity]int
	lastErrors    map[int]error // by endpoint
	err           error
}

type activity struct {
	endpoint int
	name     string
}

// anyEndpoint is the endpoint index of clients that switch endpoints. Progress checks them only when it checks all endpoints.
const anyEndpoint = -1

type step func(context.Context) error

// Start starts the clients. They run until Stop.
func Start(ctx context.Context, config Config) (*Traffic, error) {
	t := &Traffic{
		config: config, resources: []history.Resource{history.DaemonSets, history.CSRs}, started: time.Now(),
		counts: map[activity]int{}, goals: map[activity]int{}, lastErrors: map[int]error{},
	}
	if config.GroupSuffix == "" {
		t.resources = append(t.resources, history.ConfigMaps)
	}
	for _, endpoint := range config.Endpoints {
		restClient, err := newRESTClient(endpoint)
		if err != nil {
			return nil, err
		}
		t.endpoints = append(t.endpoints, restClient)
	}
	t.webhook = httptest.NewTLSServer(http.NotFoundHandler())
	ctx, t.cancel = context.WithCancel(ctx)
	for endpoint := range t.endpoints {
		t.startClients(ctx, endpoint)
	}
	return t, nil
}

func (t *Traffic) startClients(ctx context.Context, endpoint int) {
	start := func(pace time.Duration, newStep func(*client) step) {
		t.clients++
		c := &client{Traffic: t, id: t.clients, endpoint: endpoint, rest: t.endpoints[endpoint], random: rand.New(rand.NewPCG(t.config.Seed, uint64(t.clients)))}
		next := newStep(c)
		// Scale the pause so that the total request rate does not depend on the number of endpoints.
		t.running.Go(func() { c.repeat(ctx, pace*time.Duration(len(t.endpoints)), next) })
	}
	for range 3 {
		start(40*time.Millisecond, (*client).daemonSetWriter)
	}
	start(150*time.Millisecond, (*client).certificateRequester)
	start(100*time.Millisecond, (*client).lister)
	if slices.Contains(t.resources, history.ConfigMaps) {
		start(300*time.Millisecond, (*client).ownerDeleter)
		start(700*time.Millisecond, (*client).definitionHider)
		start(700*time.Millisecond, (*client).definitionRemover)
	}
	for _, resource := range t.resources {
		start(100*time.Millisecond, func(c *client) step { return c.watcher(resource, false) })
	}
	for range 2 {
		start(100*time.Millisecond, func(c *client) step { return c.watcher(history.DaemonSets, true) })
	}
}

func (c *client) repeat(ctx context.Context, pace time.Duration, next step) {
	for ; ctx.Err() == nil; c.pause(ctx, pace) {
		err := next(ctx)
		if apierrors.IsBadRequest(err) || apierrors.IsInvalid(err) {
			c.must(err)
		}
		if err != nil {
			c.mu.Lock()
			c.lastErrors[c.endpoint] = err
			c.mu.Unlock()
		}
	}
}

// Burst shortens the clients' pauses between requests for the given duration. It returns immediately.
func (t *Traffic) Burst(duration time.Duration) {
	t.bursts.Add(1)
	time.AfterFunc(duration, func() { t.bursts.Add(-1) })
}

// Stop stops the clients and returns the history. The caller must add the servers' final state. Stop can be called repeatedly.
func (t *Traffic) Stop() *history.History {
	t.cancel()
	t.running.Wait()
	t.webhook.Close()
	return &t.history
}

// Err returns the first error that an injected fault cannot have caused, such as a malformed object.
func (t *Traffic) Err() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.err
}

func (t *Traffic) must(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.err == nil {
		t.err = err
	}
}

func (t *Traffic) record(add func(*history.History)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	add(&t.history)
}

func (t *Traffic) now() time.Duration { return time.Since(t.started) }

// Revision returns the highest revision that a server has acknowledged.
func (t *Traffic) Revision() int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.revision
}

// require registers an activity and the number of successes that Progress waits for. The returned function counts a success.
func (c *client) require(name string, goal int) func() {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := activity{c.endpoint, name}
	c.goals[key] = goal
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.counts[key]++
	}
}

// Progress returns a check that passes once every activity on the given endpoints has reached its goal. Only successes after this
// call count. Without arguments, Progress checks all endpoints.
func (t *Traffic) Progress(endpoints ...int) func() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	before := maps.Clone(t.counts)
	return func() error {
		t.mu.Lock()
		defer t.mu.Unlock()
		var missing []string
		for key, goal := range t.goals {
			if done := t.counts[key] - before[key]; done < goal && (len(endpoints) == 0 || slices.Contains(endpoints, key.endpoint)) {
				missing = append(missing, fmt.Sprintf("endpoint %d: %s %d/%d", key.endpoint, key.name, done, goal))
			}
		}
		if len(missing) == 0 {
			return nil
		}
		slices.Sort(missing)
		return fmt.Errorf("%q; last error by endpoint: %v", missing, t.lastErrors)
	}
}

// ListAll returns a consistent list of each resource on a server. The lists are not added to the history.
func (t *Traffic) ListAll(ctx context.Context, server *rest.Config) ([]history.List, error) {
	restClient, err := newRESTClient(server)
	if err != nil {
		return nil, err
	}
	c := &client{Traffic: t, rest: restClient}
	var lists []history.List
	for _, resource := range t.resources {
		list, err := c.list(ctx, history.List{Resource: resource, Consistent: true}, 0)
		if err != nil {
			return nil, err
		}
		lists = append(lists, list)
	}
	return lists, nil
}
