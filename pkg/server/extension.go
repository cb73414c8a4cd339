// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// extensionClientConfig returns a loopback configuration for out-of-tree code, whose kinds may have no protobuf encoding.
func (c *Config) extensionClientConfig() *rest.Config {
	config := rest.CopyConfig(c.Generic.LoopbackClientConfig)
	config.ContentType, config.AcceptContentTypes = "", ""
	return config
}

// loopbackInitializer gives admission plugins access to this server's API.
type loopbackInitializer struct{ config *Config }

// Initialize implements admission.PluginInitializer.
func (i loopbackInitializer) Initialize(plugin admission.Interface) {
	if wants, ok := plugin.(options.WantsLoopbackClientConfig); ok {
		wants.SetLoopbackClientConfig(i.config.extensionClientConfig())
	}
}
