// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package controllers runs controllers inside the API server process, in place of kube-controller-manager.
// The controllers are ordinary API clients: their requests are authorized, admitted and audited.
package controllers

import (
	"cmp"
	"context"
	"sync"
	"time"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
	"github.com/pinnace-io/pinnace/internal/authn/bootstraptoken"
	"github.com/pinnace-io/pinnace/internal/controllers/garbagecollection"
	"github.com/pinnace-io/pinnace/internal/controllers/namespace"
	"github.com/pinnace-io/pinnace/internal/controllers/roleaggregation"
	"github.com/pinnace-io/pinnace/internal/etcd/changes"
)

// Config configures a Manager.
type Config struct {
	// ClientConfig connects to the API server.
	ClientConfig *rest.Config
	// Informers must watch the same server as ClientConfig. The caller starts them after calling New.
	Informers informers.SharedInformerFactory
	// Enabled reports whether the named controller should run.
	Enabled func(name string) bool
	// CustomKinds makes garbage collection and namespace deletion cover custom resources. It may be nil.
	CustomKinds *customkinds.Catalog
	// Changes saves the garbage collector from listing unrelated objects. It may be nil.
	Changes *changes.Tracker
	// SteadyClock decides when expired bootstrap tokens are deleted. It defaults to the system clock.
	SteadyClock clock.PassiveClock

	// CSR holds the controllers that approve and sign CSRs. It may be nil.
	CSR *Elected
	// LeaderElection, if set, runs the CSR controllers on one replica at a time. Other controllers run on every replica.
	LeaderElection *LeaderElectionConfig
	// WaitForWrites, if set, blocks until all in-flight writes have completed. Set it only if the server has a single replica.
	WaitForWrites func(context.Context)
	// NamespaceDelay, with WaitForWrites, is the time before a deleted namespace is emptied.
	NamespaceDelay time.Duration
}

// Elected is a controller that runs on one replica at a time. Its functions must return when their context is done.
type Elected struct {
	// Lead is called each time this replica becomes the leader.
	Lead func(context.Context)
	// Run, if set, runs on every replica. It must call elect, which takes part in the election.
	Run func(ctx context.Context, elect func(context.Context))
}

type runFunc func(context.Context)

// Manager runs the enabled controllers.
type Manager struct {
	controllers []runFunc
	// serverStarted is closed when the API server starts to accept requests.
	serverStarted chan struct{}
	// leaseReleased is closed when this replica has left the leader election. It is nil if there is no election.
	leaseReleased chan struct{}
}

// New creates the enabled controllers and registers their informers.
func New(c Config) (*Manager, error) {
	m := &Manager{serverStarted: make(chan struct{})}
	for _, controller := range []struct {
		name  string
		build func(kubernetes.Interface, metadata.Interface) runFunc
	}{
		{namespace.Name, c.newNamespaceController},
		{garbagecollection.Name, c.newGarbageCollector},
		{roleaggregation.Name, c.newRoleAggregationController},
		{bootstraptoken.CleanerName, c.newTokenCleaner},
	} {
		if !c.Enabled(controller.name) {
			continue
		}
		config := clientConfigFor(c.ClientConfig, controller.name)
		client, err := kubernetes.NewForConfig(config)
		if err != nil {
			return nil, err
		}
		metadataClient, err := metadata.NewForConfig(config)
		if err != nil {
			return nil, err
		}
		m.controllers = append(m.controllers, controller.build(client, metadataClient))
	}
	if c.CSR == nil {
		return m, nil
	}
	return m, m.addElected(c.LeaderElection, *c.CSR)
}

// NewLeaderElected returns a Manager that runs only one controller. If election is nil, this replica is always the leader.
func NewLeaderElected(election *LeaderElectionConfig, controller Elected) (*Manager, error) {
	m := &Manager{serverStarted: make(chan struct{})}
	return m, m.addElected(election, controller)
}

func (m *Manager) addElected(election *LeaderElectionConfig, controller Elected) error {
	elect, err := m.leaderElected(election, controller.Lead)
	if controller.Run == nil {
		m.controllers = append(m.controllers, elect)
	} else {
		m.controllers = append(m.controllers, func(ctx context.Context) { controller.Run(ctx, elect) })
	}
	return err
}

// leaderElected wraps fn so that it runs only on the leader, unless election is nil. Call it at most once per Manager.
func (m *Manager) leaderElected(election *LeaderElectionConfig, fn runFunc) (runFunc, error) {
	if election == nil {
		return fn, nil
	}
	candidate, err := newCandidate(*election, func(ctx context.Context) {
		fn(ctx)
		<-ctx.Done() // returning early would release the Lease and immediately start a new election
	})
	if err != nil {
		return nil, err
	}
	m.leaseReleased = make(chan struct{})
	return func(ctx context.Context) {
		defer close(m.leaseReleased)
		candidate.Run(ctx)
	}, nil
}

// clientConfigFor gives each controller its own user agent, which identifies it in the audit log.
func clientConfigFor(base *rest.Config, name string) *rest.Config {
	return rest.AddUserAgent(rest.CopyConfig(base), name)
}

func (c Config) newNamespaceController(client kubernetes.Interface, metadataClient metadata.Interface) runFunc {
	return namespace.New(namespace.Config{
		Namespaces:   client.CoreV1().Namespaces(),
		Informer:     c.Informers.Core().V1().Namespaces().Informer(),
		Discovery:    discovery.ToServerResourcesInterfaceWithContext(client.Discovery()),
		Metadata:     metadataClient,
		Grace:        namespace.DefaultGrace,
		Settle:       c.WaitForWrites,
		SettledGrace: c.NamespaceDelay,
	}).WithCustomResources(c.CustomKinds).Run
}

func (c Config) newGarbageCollector(client kubernetes.Interface, metadataClient metadata.Interface) runFunc {
	return garbagecollection.New(discovery.ToServerResourcesInterfaceWithContext(client.Discovery()), metadataClient, client.CoreV1()).
		WithCustomResources(c.CustomKinds).WithChanges(c.Changes).Run
}

func (c Config) newRoleAggregationController(client kubernetes.Interface, _ metadata.Interface) runFunc {
	return roleaggregation.New(client.RbacV1().ClusterRoles(), c.Informers.Rbac().V1().ClusterRoles()).Run
}

func (c Config) newTokenCleaner(client kubernetes.Interface, _ metadata.Interface) runFunc {
	return func(ctx context.Context) {
		bootstraptoken.RunCleaner(ctx, client.CoreV1(), cmp.Or[clock.PassiveClock](c.SteadyClock, clock.RealClock{}))
	}
}

// Empty reports whether no controller is enabled.
func (m *Manager) Empty() bool { return len(m.controllers) == 0 }

// Run waits for PostStartHook and then runs the controllers until ctx is done. It returns when all have stopped.
func (m *Manager) Run(ctx context.Context) {
	select {
	case <-m.serverStarted:
	case <-ctx.Done():
		if m.leaseReleased != nil {
			close(m.leaseReleased) // this replica never acquired the Lease
		}
		return
	}
	var wg sync.WaitGroup
	for _, run := range m.controllers {
		wg.Go(func() { run(ctx) })
	}
	wg.Wait()
}

// PostStartHook signals that the API server has started, so that Run can start the controllers.
func (m *Manager) PostStartHook(genericapiserver.PostStartHookContext) error {
	close(m.serverStarted)
	return nil
}

// PreShutdownHook delays shutdown until the leader Lease is released, because releasing it may need this API server.
func (m *Manager) PreShutdownHook() error {
	if m.leaseReleased != nil {
		select {
		case <-m.leaseReleased:
		case <-time.After(LeaseReleaseTimeout):
		}
	}
	return nil
}
