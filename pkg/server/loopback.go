// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net/http"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"

	"github.com/pinnace-io/pinnace/internal/controllers"
)

// controllerClientConfig returns the client config for built-in controllers. Their requests bypass the network, except for
// watches.
func (c *Config) controllerClientConfig() *rest.Config {
	config := c.loopbackConfig()
	config.WrapTransport = transport.Wrappers(c.inProcess.Wrap, config.WrapTransport, controllers.GracefulTransport)
	return config
}

// extensionClientConfig returns the client config for out-of-tree code. It uses the network, because that code may stream
// responses or modify the config.
func (c *Config) extensionClientConfig() *rest.Config {
	config := c.loopbackConfig()
	config.Wrap(controllers.GracefulTransport)
	return config
}

// loopbackConfig returns a client config that reaches this server over the network. It sets no content type, because some
// types do not support protobuf.
func (c *Config) loopbackConfig() *rest.Config {
	config := rest.CopyConfig(c.Generic.LoopbackClientConfig)
	if !c.options.LoopbackHTTP2 {
		// An idle HTTP/2 client does not close its connection on GOAWAY, which would delay shutdown by a second.
		config.NextProtos = []string{"http/1.1"}
	}
	return config
}

// attachLoopback sends in-process requests directly to authorizedHandler, the part of the chain that runs after authorization.
// It does nothing if tracing is enabled, because in-process requests produce no trace spans. Requests then use the network.
func (c *Config) attachLoopback(authorizedHandler http.Handler, config *genericapiserver.Config) {
	if c.options.Tracing == nil || c.options.Tracing.ConfigFile == "" {
		c.inProcess.Attach(authorizedHandler, config)
	}
}
