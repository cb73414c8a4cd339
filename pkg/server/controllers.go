// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
)

// addLeaderElected registers a controller that runs on one replica at a time, once the server accepts requests. runController is
// called for each leadership term and must return when its context is done.
//
// Each controller name has its own Lease. With a shared Lease, a replica that lacks the controller could become the leader during
// a rollout, and the controller would not run anywhere.
func (c *Config) addLeaderElected(name string, runController func(context.Context)) error {
	manager, err := controllers.NewLeaderElected(c.mode.leaderElection(name), controllers.Elected{Lead: runController})
	if err != nil {
		return err
	}
	return c.addManager(name, manager)
}

func (c *Config) addManager(name string, manager *controllers.Manager) error {
	transport, err := rest.TransportFor(c.controllerClientConfig())
	if err != nil {
		return err
	}
	c.postStartHooks = append(c.postStartHooks, postStartHook{"start-" + name + "-leader-election", manager.PostStartHook})
	c.preShutdownHooks = append(c.preShutdownHooks, preShutdownHook{"release-" + name + "-leader-lease", manager.PreShutdownHook})
	c.serving.PreShutdownTimeout += controllers.LeaseReleaseTimeout
	c.tasks = append(c.tasks, func(ctx context.Context) {
		defer utilnet.CloseIdleConnectionsFor(transport) // close idle connections, which would delay shutdown
		manager.Run(ctx)
	})
	return nil
}

// servedAs returns the name under which this server serves a group version.
func (c *Config) servedAs(native schema.GroupVersion) (schema.GroupVersion, error) {
	for _, group := range c.Served {
		if group.GroupVersion() == native {
			return group.As, nil
		}
	}
	if c.options.Extension().OmitBuiltinAPIs {
		return schema.GroupVersion{}, fmt.Errorf("this server does not include %s", native)
	}
	return schema.GroupVersion{}, fmt.Errorf("the cluster serves %s itself: set --api-group-suffix to serve it under a different group name", native)
}

// servedRESTClient returns a controller's client for one of this server's built-in API groups. It also works if the group is
// renamed.
func (c *Config) servedRESTClient(native schema.GroupVersion, userAgent string) (rest.Interface, error) {
	served, err := c.servedAs(native)
	if err != nil {
		return nil, err
	}
	config := rest.AddUserAgent(c.controllerClientConfig(), userAgent)
	config.ContentType = runtime.ContentTypeProtobuf
	return kubegroups.NewRenamedClient(config, c.Scheme.Codecs, native, served)
}
