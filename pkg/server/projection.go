// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/projection"
)

// applyProjection runs the renamed DaemonSets of the given namespaces in the host cluster. It wraps admission and
// storage, so both must be configured.
func (c *Config) applyProjection(ctx context.Context, host *rest.Config, namespaces []string) error {
	served, err := c.servedAs(appsv1.SchemeGroupVersion)
	if err != nil || served == appsv1.SchemeGroupVersion {
		if len(namespaces) > 0 {
			return errors.New("--daemonset-namespaces: this server does not serve renamed DaemonSets")
		}
		return nil
	}
	if len(namespaces) == 0 {
		cleanup, err := projection.NewCleanup(c.controllerClientConfig(), served)
		if err != nil {
			return err
		}
		c.tasks = append(c.tasks, cleanup)
		return nil
	}
	keyNamespace, _ := c.options.Cluster.ServiceName()
	projector, err := projection.New(ctx, projection.Config{
		GroupVersion: served,
		Namespaces:   namespaces,
		Loopback:     c.controllerClientConfig(),
		Host:         host,
		KeyNamespace: keyNamespace,
	})
	if err != nil {
		return fmt.Errorf("--daemonset-namespaces: %w", err)
	}
	projector.Install(c.Generic)
	return c.addLeaderElected("daemonsets", projector.Run)
}
