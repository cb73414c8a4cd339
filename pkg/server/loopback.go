// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net/http"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"

	"github.com/pinnace-io/pinnace/internal/controllermanager"
)

// controllerClientConfig connects built-in code to this server. Its requests, except watches, are served in process.
func (c *Config) controllerClientConfig() *rest.Config {
	config := c.loopbackConfig()
	config.WrapTransport = transport.Wrappers(c.inProcess.Wrap, config.WrapTransport, controllermanager.GracefulTransport)
	return config
}

// extensionClientConfig connects out-of-tree code to this server. It uses the network, because that code may stream
// responses or change the configuration.
func (c *Config) extensionClientConfig() *rest.Config {
	config := c.loopbackConfig()
	config.Wrap(controllermanager.GracefulTransport)
	return config
}

// loopbackConfig connects to this server over the network. It sets no content type, because some types lack protobuf.
func (c *Config) loopbackConfig() *rest.Config {
	config := rest.CopyConfig(c.Generic.LoopbackClientConfig)
	// An idle HTTP/2 client does not close its connection on GOAWAY, which would delay shutdown by a second.
	config.NextProtos = []string{"http/1.1"}
	return config
}

// attachLoopback lets controllerClientConfig reach the handler of authorized requests. In-process requests have no spans,
// so tracing turns them off.
func (c *Config) attachLoopback(authorized http.Handler, config *genericapiserver.Config) {
	if c.options.Tracing == nil || c.options.Tracing.ConfigFile == "" {
		c.inProcess.Attach(authorized, config)
	}
}
