// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/version"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// applyExtension publishes a custom server's name and version, and adds its controllers.
func (c *Config) applyExtension() error {
	extension := c.options.Extension()
	if extension.Name != "" {
		c.Generic.OpenAPIConfig.Info.Title, c.Generic.OpenAPIV3Config.Info.Title = extension.Name, extension.Name
		c.Generic.EffectiveVersion = version.WithServer(c.Generic.EffectiveVersion, extension.Name, extension.Version)
	}
	byName := map[string]func(context.Context) error{}
	for _, controller := range extension.Controllers {
		// Aggregated mode has no --controllers flag, so all of the extension's controllers run in that mode.
		if c.options.Cluster != nil || c.options.RunsController(controller.Name) {
			run, err := controller.Bind(c.dependencies)
			if err != nil {
				return fmt.Errorf("controller %s: %w", controller.Name, err)
			}
			byName[controller.Name] = func(ctx context.Context) error {
				return run(c.withPrivileges(ctx), rest.AddUserAgent(c.extensionClientConfig(), controller.Name))
			}
		}
	}
	if len(byName) == 0 {
		return nil
	}
	return c.addLeaderElected("controllers", func(ctx context.Context) { controllers.RunWithRestarts(ctx, byName) })
}

// loopbackInitializer gives admission plugins access to this server's API.
type loopbackInitializer struct{ config *Config }

// Initialize implements admission.PluginInitializer.
func (i loopbackInitializer) Initialize(plugin admission.Interface) {
	if wants, ok := plugin.(options.WantsLoopbackClientConfig); ok {
		wants.SetLoopbackClientConfig(i.config.extensionClientConfig())
	}
}
