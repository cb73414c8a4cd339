// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"net"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	restclient "k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/endpoints"
	"github.com/pinnace-io/pinnace/pkg/authn"
	"github.com/pinnace-io/pinnace/pkg/authz/rbac"
	"github.com/pinnace-io/pinnace/pkg/controllers/servingcertificate"
	"github.com/pinnace-io/pinnace/pkg/etcd"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
)

// Server is a built server that does not serve yet. It has taken over what its Config opened.
type Server struct {
	// Generic is the library's server; hooks and checks may be added until Run.
	Generic *genericapiserver.GenericAPIServer

	loopback      *restclient.Config
	identity      *identity                      // nil behind a kube-apiserver
	certificate   *servingcertificate.Controller // nil unless it is kept in a Secret
	goaway        *float64                       // as in Config
	proxies       dynamiccertificates.CAContentProvider
	roles         *roles       // as in Config
	controllers   *controllers // as in Config
	groupVersions []string
	holdings
}

// holdings are what no second process can have at the same time. What is not held yet is nil.
type holdings struct {
	dataDir  *etcd.DirLock
	backend  etcd.Backend
	listener net.Listener
	// authentication has requests to issuers of tokens under way.
	authentication *authn.Authenticator
}

// New builds the server: strategies and storage of every group, then their endpoints. When it fails, what the
// configuration opened is released.
func New(ctx context.Context, c CompletedConfig) (_ *Server, err error) {
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close(ctx))
		}
	}()
	generic, err := c.generic.New("pinnace", delegate(c))
	if err != nil {
		return nil, fmt.Errorf("could not build the generic API server: %w", err)
	}
	apis, err := c.apis()
	if err != nil {
		generic.Destroy()
		return nil, err
	}
	generic.RegisterDestroyFunc(func() { destroy(apis) })
	if err := endpoints.Install(generic, endpoints.Config{Generic: c.Generic, Scheme: c.Scheme, Watches: c.watches}, apis); err != nil {
		generic.Destroy()
		return nil, err
	}
	if err := c.addHooks(generic); err != nil {
		generic.Destroy()
		return nil, err
	}
	s := &Server{
		Generic: generic, loopback: c.Generic.LoopbackClientConfig, identity: c.identity, certificate: c.certificate, goaway: c.goaway,
		roles: c.roles, controllers: c.controllers, holdings: c.holdings,
	}
	if proxies := c.Generic.Authentication.RequestHeaderConfig; proxies != nil {
		s.proxies = proxies.CAContentProvider
	}
	for _, group := range c.Served {
		s.groupVersions = append(s.groupVersions, group.As.String())
	}
	return s, nil
}

// addHooks adds what runs once the server serves. The library keeps the hooks of a configuration in a map, so that their order in
// answers about health would be chance.
func (c CompletedConfig) addHooks(generic *genericapiserver.GenericAPIServer) error {
	if c.roles != nil {
		if err := generic.AddPostStartHook("rbac/bootstrap-roles", c.roles.start); err != nil {
			return err
		}
		err := generic.AddPreShutdownHook("close-idle-connections", func() error {
			c.roles.closeIdle()
			return nil
		})
		if err != nil {
			return err
		}
	}
	if c.systemNamespaces != nil {
		if err := generic.AddPostStartHook("start-system-namespaces-controller", c.systemNamespaces); err != nil {
			return err
		}
	}
	if c.controllers != nil {
		if err := generic.AddPostStartHook("start-controllers", c.controllers.start); err != nil {
			return err
		}
		if certificates := c.controllers.certificates; certificates != nil && certificates.leadership != nil {
			if err := generic.AddPreShutdownHook("give-back-leadership", certificates.leave); err != nil {
				return err
			}
		}
	}
	return generic.AddPostStartHook("storage-readiness", generic.StorageReadinessHook.Hook)
}

// apis builds the storage of every group. Storage that was built before a failure is destroyed.
func (c CompletedConfig) apis() (_ []endpoints.API, err error) {
	var apis []endpoints.API
	defer func() {
		if err != nil {
			destroy(apis)
		}
	}()
	for i, group := range c.Groups {
		served := c.Served[i]
		storage, err := group.Storage(registry.Deps{
			Scheme:       c.Scheme.Scheme,
			GroupVersion: served.As,
			Clock:        c.Clock,
			Authorizer:   c.Generic.Authorization.Authorizer,
			RESTOptions:  c.Generic.RESTOptionsGetter,

			Rules:         c.rules(),
			Authenticator: c.Generic.Authentication.Authenticator,
			Audiences:     c.Generic.Authentication.APIAudiences,
			TTL:           c.options.EventTTL,
		})
		if err != nil {
			return apis, fmt.Errorf("could not build the storage of %s: %w", served.As, err)
		}
		if group.Name == rbacv1.GroupName {
			if err := rbac.Guard(storage, c.Generic.Authorization.Authorizer); err != nil {
				return append(apis, endpoints.API{Storage: storage}), err
			}
		}
		countIssued(storage)
		if served.As.Group != served.Name {
			endpoints.HideShortNames(storage)
		}
		apis = append(apis, endpoints.API{Served: served, Storage: storage})
	}
	return apis, nil
}

// countIssued puts the metrics of issued certificates before the endpoint that they are issued through, if it is there.
func countIssued(storage map[string]rest.Storage) {
	const status = "certificatesigningrequests/status"
	if endpoint, ok := storage[status].(certificatesigningrequest.StatusEndpoint); ok {
		storage[status] = certificatesigningrequest.CountIssued(endpoint)
	}
}

func destroy(apis []endpoints.API) {
	for _, a := range apis {
		for _, endpoint := range a.Storage {
			endpoint.Destroy()
		}
	}
}

// URL is where clients reach the server. An unspecified bind address is shown as the loopback one.
func (s *Server) URL() string {
	address := s.listener.Addr().String()
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "https://" + address
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		// A socket for all addresses takes IPv4, too, and that's what a container's published port leads to.
		host = "127.0.0.1"
	}
	return "https://" + net.JoinHostPort(host, port)
}

// GroupVersions are the names that are served, such as apps/v1.
func (s *Server) GroupVersions() []string { return s.groupVersions }

// StorageName tells people which etcd holds the data.
func (s *Server) StorageName() string { return s.backend.String() }

// LeavePages gives what this process has mapped of etcd's database, when that's inside, back to the system. What is used is mapped again.
func (s *Server) LeavePages() error { return s.backend.LeavePages() }

// WriteKubeconfig writes a kubeconfig of an administrator to path, readable by its owner alone, and returns path. While
// the server runs, the file is written anew when the certificate in it has been renewed.
func (s *Server) WriteKubeconfig(path string) (string, error) {
	if s.identity == nil {
		return "", errors.New("the administrator of a cluster has a kubeconfig already")
	}
	if err := s.identity.writeKubeconfig(path, s.URL()); err != nil {
		return "", fmt.Errorf("could not write the admin kubeconfig: %w", err)
	}
	return path, nil
}

// Close releases a server that is not going to Run. It waits for etcd even when ctx has ended, but not for long.
func (s *Server) Close(ctx context.Context) error {
	s.Generic.Destroy()
	return s.release(ctx)
}

// release closes the port and etcd, and gives the data directory back; it may be called often. Why something failed often is
// that ctx has ended, and etcd must have left its directory all the same before the next server comes; closeTimeout bounds
// that.
func (h holdings) release(ctx context.Context) error {
	var errs []error
	if h.authentication != nil {
		h.authentication.Close()
	}
	if h.listener != nil {
		if err := h.listener.Close(); !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	if h.backend != nil {
		closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
		defer cancel()
		errs = append(errs, h.backend.Close(closing))
	}
	if h.dataDir != nil {
		errs = append(errs, h.dataDir.Release())
	}
	return errors.Join(errs...)
}
