// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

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
	c.addManager("start-"+name+"-leader-election", "release-"+name+"-leader-lease", manager)
	return nil
}

func (c *Config) addManager(startHook, stopHook string, manager *controllers.Manager) {
	c.postStartHooks = append(c.postStartHooks, PostStartHook{startHook, manager.PostStartHook})
	c.preShutdownHooks = append(c.preShutdownHooks, preShutdownHook{stopHook, manager.PreShutdownHook})
	c.Serving.PreShutdownTimeout += controllers.LeaseReleaseTimeout
	c.tasks = append(c.tasks, func(ctx context.Context) {
		defer c.closeIdle()
		manager.Run(ctx)
	})
}
