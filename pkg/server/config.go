// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package server is the composition root: it is the one place that knows all parts, builds each of them once, in
// order, and runs them. The way through it is
//
//	options.NewStandalone → Complete → Validate → NewConfig → Config.Complete → New → Run
//
// and the types of each step can only be had from the step before.
package server

import (
	"context"
	"errors"

	"k8s.io/apiserver/pkg/features"
	genericapiserver "k8s.io/apiserver/pkg/server"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/endpoints/watchhandler"
	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/controllers/servingcertificate"
	"github.com/pinnace-io/pinnace/pkg/etcd"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// Config is all that a server is built from. Fields may be changed until Complete. It holds what NewConfig opened;
// New takes that over, Close releases it when New is never called.
type Config struct {
	// Generic is the configuration of the library's server.
	Generic *genericapiserver.Config
	// Scheme knows the types of Served, which are Groups with the names that they are served under, in that order.
	Scheme *scheme.Scheme
	Groups []registry.Group
	Served []scheme.Served
	// Informers watch the server's own objects; the server starts them.
	Informers informers.SharedInformerFactory
	// Clock tells strategies the time; the real one by default.
	Clock clock.PassiveClock

	options options.CompletedOptions
	// identity is that of a server that stands alone.
	identity *identity
	// cluster is the way to the kube-apiserver in front, and certificate what that one is shown, unless it is in files. Both are
	// nil when the server stands alone.
	cluster     *rest.Config
	certificate *servingcertificate.Controller
	// goaway is the share of requests after which a client is shown out; nil when that is the library's matter.
	goaway *float64
	// roles decide for a server that stands alone.
	roles *roles
	// systemNamespaces is a hook of a server that has namespaces of its own.
	systemNamespaces genericapiserver.PostStartHookFunc
	// controllers do what kube-controller-manager does in a cluster; nil when there are none.
	controllers *controllers
	// watches are filled when the server is built.
	watches watchhandler.Routes
	writes  underway
	holdings
}

// NewConfig opens what a server stands on and configures the rest, in this order: the lock of the data directory first,
// since that keeps a second process out of all that is in there, then etcd, the certificates, and the listener. A step that
// fails undoes those before it. The groups of others are served beside those of this module.
func NewConfig(ctx context.Context, o options.CompletedOptions, others ...registry.Group) (_ *Config, err error) {
	c := &Config{options: o, Groups: append(registry.Groups(), others...), Clock: clock.RealClock{}, watches: watchhandler.NewRoutes()}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close(ctx))
		}
	}()

	if err = podtemplate.AllowPrivileged(o.AllowPrivileged); err != nil {
		return nil, err
	}
	if err = c.chooseGroups(ctx); err != nil {
		return nil, err
	}
	c.Scheme, err = scheme.New(c.Served, scheme.Options{CBOR: utilfeature.DefaultFeatureGate.Enabled(features.CBORServingAndStorage)})
	if err != nil {
		return nil, err
	}
	if o.NeedsDataDir() {
		if c.dataDir, err = etcd.LockDir(ctx, o.DataDir); err != nil {
			return nil, err
		}
	}
	if c.backend, err = openBackend(ctx, o); err != nil {
		return nil, err
	}
	switch {
	case c.cluster == nil:
		c.identity, err = newIdentity(ctx, o)
	case o.SecureServing.ServerCert.CertKey.CertFile == "":
		c.certificate, err = c.newCertificate(ctx)
	}
	if err != nil {
		return nil, err
	}
	if c.listener, err = listen(ctx, o.SecureServing.SecureServingOptions); err != nil {
		return nil, err
	}
	if c.Generic, err = c.genericConfig(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// Close releases what NewConfig opened. After New it is the server's to release. It waits for etcd even when ctx has
// ended, but not for long.
func (c *Config) Close(ctx context.Context) error { return c.release(ctx) }

type completedConfig struct {
	*Config
	generic genericapiserver.CompletedConfig
}

// CompletedConfig is a configuration that New can build from. Only Complete makes one.
type CompletedConfig struct {
	*completedConfig
}

// Complete fills in what follows from other fields.
func (c *Config) Complete() CompletedConfig {
	return CompletedConfig{&completedConfig{Config: c, generic: c.Generic.Complete(c.Informers)}}
}

// chooseGroups says which groups are served, and under which names.
func (c *Config) chooseGroups(ctx context.Context) (err error) {
	if c.options.Cluster == nil {
		c.Served = scheme.Native(declarations(c.Groups))
		return nil
	}
	if c.cluster, err = clusterConfig(c.options.Cluster); err != nil {
		return err
	}
	return c.serveBehind(ctx)
}

func declarations(groups []registry.Group) []resource.Group {
	out := make([]resource.Group, 0, len(groups))
	for _, group := range groups {
		out = append(out, group.Group)
	}
	return out
}
