// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"

	genericapifilters "k8s.io/apiserver/pkg/endpoints/filters"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/util/notfoundhandler"

	"github.com/pinnace-io/pinnace/internal/apiserver/readiness"
	"github.com/pinnace-io/pinnace/internal/apiserver/unserved"
)

// Server is an API server that is ready to Run.
type Server struct {
	// Generic is the underlying k8s.io/apiserver server. Hooks and health checks may be added until Run is called.
	Generic *genericapiserver.GenericAPIServer

	config *Config
}

// CompletedConfig is the input of New. It can only be obtained from Complete.
type CompletedConfig struct {
	config  *Config
	generic genericapiserver.CompletedConfig
}

// Complete fills in the fields that are derived from others.
func (c *Config) Complete() CompletedConfig {
	return CompletedConfig{config: c, generic: c.Generic.Complete(c.Informers)}
}

// New creates a server and installs its API groups. It takes over the configuration's resources, and releases them on error.
func New(ctx context.Context, completed CompletedConfig) (*Server, error) {
	c := completed.config
	generic, err := c.newGenericServer(completed.generic)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("creating the generic API server: %w", err), c.Close(ctx))
	}
	s := &Server{Generic: generic, config: c}
	if err := c.install(ctx, generic); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	return s, nil
}

// newGenericServer also sets the response to requests that match no route.
func (c *Config) newGenericServer(config genericapiserver.CompletedConfig) (*genericapiserver.GenericAPIServer, error) {
	notFound := notfoundhandler.New(c.Generic.Serializer, genericapifilters.NoMuxAndDiscoveryIncompleteKey)
	if c.Settings.Standalone == nil || c.Settings.Standalone.Unserved == nil {
		return c.newDelegatingServer(config, notFound)
	}
	missing := *c.Settings.Standalone.Unserved
	missing.Serializer, missing.Served, missing.CustomResources = c.Generic.Serializer, c.Served, c.single.customResources != nil
	responder := unserved.New(missing)
	server, err := c.newDelegatingServer(config, responder.WrapNotFound(notFound))
	if err != nil {
		return nil, err
	}
	server.Handler.GoRestfulContainer.ServiceErrorHandler(responder.HandleRoutingError)
	return server, nil
}

func (c *Config) install(ctx context.Context, server *genericapiserver.GenericAPIServer) error {
	if err := c.installAPIs(server); err != nil {
		return err
	}
	if err := readiness.Install(server, c.Generic.ReadyzChecks, c.Dependencies); err != nil {
		return err
	}
	for _, parts := range c.features {
		if parts.BeforeServing == nil {
			continue
		}
		if err := parts.BeforeServing(ctx); err != nil {
			return err
		}
	}
	for _, hook := range c.preShutdownHooks {
		if err := server.AddPreShutdownHook(hook.name, hook.run); err != nil {
			return err
		}
	}
	for _, hook := range c.postStartHooks {
		if err := server.AddPostStartHook(hook.Name, hook.Run); err != nil {
			return err
		}
	}
	return server.AddPostStartHook("storage-readiness", server.StorageReadinessHook.Hook)
}
