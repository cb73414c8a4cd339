// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/controllers"
)

// signersLease names the Lease of the controllers that act on CSRs.
const signersLease = "certificates"

// addLeaderElected runs a controller on one replica at a time, once the server accepts requests.
func (c *Config) addLeaderElected(name string, controller controllers.Elected) error {
	manager, err := controllers.NewLeaderElected(c.mode.leaderElection(name), controller)
	if err != nil {
		return err
	}
	return c.addManager("start-"+name+"-leader-election", "release-"+name+"-leader-lease", manager)
}

func (c *Config) addManager(startHook, stopHook string, manager *controllers.Manager) error {
	closeIdle, err := c.idleConnectionCloser()
	if err != nil {
		return err
	}
	c.postStartHooks = append(c.postStartHooks, PostStartHook{startHook, manager.PostStartHook})
	c.preShutdownHooks = append(c.preShutdownHooks, preShutdownHook{stopHook, manager.PreShutdownHook})
	c.Serving.PreShutdownTimeout += controllers.LeaseReleaseTimeout
	c.tasks = append(c.tasks, func(ctx context.Context) {
		defer closeIdle()
		manager.Run(ctx)
	})
	return nil
}

// idleConnectionCloser returns a function that closes the idle connections of all loopback clients, which share a transport.
// Bursts of requests leave connections that were dialed but never used, and those delay shutdown by five seconds.
func (c *Config) idleConnectionCloser() (func(), error) {
	transport, err := rest.TransportFor(c.loopbackConfig())
	return func() { utilnet.CloseIdleConnectionsFor(transport) }, err
}
