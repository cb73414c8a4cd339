// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"crypto/x509"
	"fmt"
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving/loopback"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/rollback"
	"github.com/pinnace-io/pinnace/internal/kube/privileged"
	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

// Database is a server whose etcd is open.
type Database struct {
	Settings Settings
	// Backend is nil if the server stores nothing.
	Backend etcd.Backend
}

// Core is what a feature can build on.
type Core struct {
	Database
	// Rollback is nil unless etcd is external.
	Rollback *rollback.Monitor
	// Dependencies holds the values of a custom server.
	Dependencies *dependency.Set

	// Groups are the API groups that the server serves. Served[i] gives the name under which Groups[i] is served.
	Groups []registry.Group
	Served []scheme.Served
	Scheme *scheme.Scheme
	// Delegated records the groups that custom resources and other servers add to discovery.
	Delegated endpoints.DelegatedGroups

	// Generic has the serving settings. The server builds authentication, authorization, admission and storage from the
	// features' parts, so read those only in a function that runs later.
	Generic *genericapiserver.Config
	// HostConfig connects to the server that stores Namespaces and RBAC: the host, or in standalone mode this server.
	// HostClient and Informers use it. Copy it before you change it.
	HostConfig *rest.Config
	HostClient kubernetes.Interface
	Informers  informers.SharedInformerFactory

	// OwnCA is nil in aggregated mode.
	OwnCA *localca.Manager
	// In standalone mode, ClientCAs authenticate users. They are OwnCA and, unless that is nil, ExtraCA.
	ClientCAs []dynamiccertificates.CAContentProvider
	ExtraCA   dynamiccertificates.CAContentProvider
	// TrustedCAs returns a function that lists the current CAs of users and front proxies.
	TrustedCAs func(context.Context) (func() []*x509.Certificate, error)

	inProcess loopback.Router
}

// ServedAs returns the name under which the server serves a group version, or the reason why it does not.
func (c *Core) ServedAs(native schema.GroupVersion) (schema.GroupVersion, error) {
	for _, group := range c.Served {
		if group.GroupVersion() == native {
			return group.As, nil
		}
	}
	if !slices.ContainsFunc(c.Settings.Available, func(group Group) bool { return group.GroupVersion() == native }) {
		return schema.GroupVersion{}, fmt.Errorf("this server does not include %s", native)
	}
	return schema.GroupVersion{}, fmt.Errorf("the cluster serves %s itself: set --api-group-suffix to serve it under a different group name", native)
}

// WithPrivileges applies AllowPrivileged to work outside a request. The handler chain does that for requests.
func (c *Core) WithPrivileges(ctx context.Context) context.Context {
	if c.Settings.AllowPrivileged {
		return privileged.Allow(ctx)
	}
	return ctx
}

// ClientConfig returns a client config for built-in controllers. Their requests bypass the network, except for watches.
func (c *Core) ClientConfig() *rest.Config {
	config := c.loopbackConfig()
	config.WrapTransport = transport.Wrappers(c.inProcess.Wrap, config.WrapTransport, controllers.GracefulTransport)
	return config
}

// NetworkClientConfig returns a client config for out-of-tree code, which may stream responses or modify the config.
func (c *Core) NetworkClientConfig() *rest.Config {
	config := c.loopbackConfig()
	config.Wrap(controllers.GracefulTransport)
	return config
}

// loopbackConfig sets no content type, because some types do not support protobuf.
func (c *Core) loopbackConfig() *rest.Config {
	config := rest.CopyConfig(c.Generic.LoopbackClientConfig)
	if !c.Settings.LoopbackHTTP2 {
		// An idle HTTP/2 client does not close its connection on GOAWAY, which would delay shutdown by a second.
		config.NextProtos = []string{"http/1.1"}
	}
	return config
}

// attachLoopback sends in-process requests directly to authorizedHandler, the part of the chain that runs after authorization.
// It does nothing if tracing is enabled, because in-process requests produce no trace spans. Requests then use the network.
func (c *Core) attachLoopback(authorizedHandler http.Handler, config *genericapiserver.Config) {
	if c.Settings.Tracing == nil || c.Settings.Tracing.ConfigFile == "" {
		c.inProcess.Attach(authorizedHandler, config)
	}
}
