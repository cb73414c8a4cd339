// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"io"
	"time"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/informers"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/apiserver/audit"
	core "github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// Config is the configuration of a server. Its fields may be changed until Complete is called.
//
// A Config holds open resources. Pass it to New, which takes ownership of them, or call Close.
type Config struct {
	// Generic is the k8s.io/apiserver configuration.
	Generic *genericapiserver.Config
	// Scheme holds the types of the served groups.
	Scheme *scheme.Scheme
	// Groups are the API groups to serve. Served[i] gives the name under which Groups[i] is served.
	Groups []registry.Group
	Served []scheme.Served
	// Informers is the shared informer factory, which the server starts. It watches this server in standalone mode, and the host
	// cluster in aggregated mode.
	Informers informers.SharedInformerFactory
	// Clock is the time source of the registry strategies. It defaults to the real clock.
	Clock clock.PassiveClock

	core *core.Config
	// files holds the copies of the configuration files.
	files           io.Closer
	customResources bool
}

// NewConfig locks the data directory, opens a custom server's dependencies, starts or connects to etcd, loads certificates,
// binds the port and configures all components. On error it releases what it has opened.
func NewConfig(ctx context.Context, o options.CompletedOptions) (*Config, error) {
	o, files, err := o.OpenFiles(ctx)
	if err != nil {
		return nil, err
	}
	c := &Config{Clock: clock.RealClock{}, files: files, customResources: o.CustomResources}
	if c.core, err = newCore(ctx, o, configClock{c}); err != nil {
		return nil, errors.Join(err, files.Close())
	}
	c.Generic, c.Scheme, c.Groups, c.Served, c.Informers = c.core.Generic, c.core.Scheme, c.core.Groups, c.core.Served, c.core.Informers
	return c, nil
}

func newCore(ctx context.Context, o options.CompletedOptions, now clock.PassiveClock) (*core.Config, error) {
	settings, err := newSettings(ctx, o, now)
	if err != nil {
		return nil, err
	}
	features, err := listFeatures(o)
	if err != nil {
		return nil, err
	}
	return core.NewConfig(ctx, settings, features...)
}

// configClock reads Config.Clock on every call, because callers may replace that clock until they call Complete.
type configClock struct{ config *Config }

func (c configClock) Now() time.Time                  { return c.config.Clock.Now() }
func (c configClock) Since(t time.Time) time.Duration { return c.config.Clock.Since(t) }

// Close releases the resources of a Config that was not passed to New. It waits a bounded time for etcd to stop,
// even if ctx is done.
func (c *Config) Close(ctx context.Context) error {
	return errors.Join(c.core.Close(ctx), c.files.Close())
}

type completedConfig struct {
	*Config
	completed core.CompletedConfig
}

// CompletedConfig is the input of New. It can only be obtained from Complete.
type CompletedConfig struct {
	*completedConfig
}

// Complete fills in the fields that are derived from others.
func (c *Config) Complete() CompletedConfig {
	c.core.Generic, c.core.Scheme, c.core.Groups, c.core.Served, c.core.Informers = c.Generic, c.Scheme, c.Groups, c.Served, c.Informers
	return CompletedConfig{&completedConfig{Config: c, completed: c.core.Complete()}}
}

// DefaultAuditPolicy returns the YAML policy that applies when audit logging is enabled without a policy file.
func DefaultAuditPolicy() string { return audit.DefaultPolicy() }
