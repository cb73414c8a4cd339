// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/controllers"
	core "github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/internal/version"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// extension publishes a custom server's name and version, connects its admission plugins, and runs its controllers.
func extension(o options.CompletedOptions) core.Feature {
	return core.Feature{New: func(_ context.Context, c *core.Core) (core.Parts, error) {
		if custom := o.Extension(); custom.Name != "" {
			c.Generic.OpenAPIConfig.Info.Title, c.Generic.OpenAPIV3Config.Info.Title = custom.Name, custom.Name
			c.Generic.EffectiveVersion = version.WithServer(c.Generic.EffectiveVersion, custom.Name, custom.Version)
		}
		parts := core.Parts{ConfigurePlugins: func(plugins *core.PluginConfig) {
			plugins.Initializers = append(plugins.Initializers, loopbackInitializer{c})
		}}
		byName, err := bindControllers(o, c)
		if len(byName) > 0 {
			parts.Controllers = []core.Controller{{Name: "controllers", Lead: func(ctx context.Context) { controllers.RunWithRestarts(ctx, byName) }}}
		}
		return parts, err
	}}
}

func bindControllers(o options.CompletedOptions, c *core.Core) (map[string]func(context.Context) error, error) {
	byName := map[string]func(context.Context) error{}
	for _, controller := range o.Extension().Controllers {
		// Aggregated mode has no --controllers flag, so all of the extension's controllers run in that mode.
		if o.Cluster == nil && !o.RunsController(controller.Name) {
			continue
		}
		run, err := controller.Bind(c.Dependencies)
		if err != nil {
			return nil, fmt.Errorf("controller %s: %w", controller.Name, err)
		}
		byName[controller.Name] = func(ctx context.Context) error {
			return run(c.WithPrivileges(ctx), rest.AddUserAgent(c.NetworkClientConfig(), controller.Name))
		}
	}
	return byName, nil
}

// loopbackInitializer gives admission plugins access to this server's API.
type loopbackInitializer struct{ core *core.Core }

// Initialize implements admission.PluginInitializer.
func (i loopbackInitializer) Initialize(plugin admission.Interface) {
	if wants, ok := plugin.(options.WantsLoopbackClientConfig); ok {
		wants.SetLoopbackClientConfig(i.core.NetworkClientConfig())
	}
}
