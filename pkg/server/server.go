// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"net"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/apiserver/customresources"
	"github.com/pinnace-io/pinnace/internal/apiserver/readiness"
)

// Server is an API server that is ready to Run.
type Server struct {
	// Generic is the underlying k8s.io/apiserver server. Hooks and health checks may be added until Run is called.
	Generic *genericapiserver.GenericAPIServer

	loopback      *rest.Config
	groupVersions []string
	components
	resources
}

// New creates a server and installs its API groups. It takes ownership of the configuration's resources, and
// releases them on error.
func New(ctx context.Context, c CompletedConfig) (*Server, error) {
	generic, err := c.newGenericServerWithNotFound()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("creating the generic API server: %w", err), c.Close(ctx))
	}
	s := &Server{Generic: generic, loopback: c.Generic.LoopbackClientConfig, components: c.components, resources: c.resources}
	for _, group := range c.Served {
		for _, gv := range group.GroupVersions() {
			s.groupVersions = append(s.groupVersions, gv.String())
		}
	}
	if c.options.CustomResources {
		s.groupVersions = append(s.groupVersions, customresources.GroupVersion)
	}
	if err := c.installAPIs(generic); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	if c.certificates != nil {
		if err := c.certificates.CheckCAFiles(ctx); err != nil {
			return nil, errors.Join(fmt.Errorf("--signers-config: %w", err), s.Close(ctx))
		}
	}
	if err := readiness.Install(generic, c.Generic.ReadyzChecks, c.dependencies); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	if err := c.importCRDs(ctx); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	if err := s.installHooks(); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	return s, nil
}

func (s *Server) installHooks() error {
	for _, hook := range s.preShutdownHooks {
		if err := s.Generic.AddPreShutdownHook(hook.name, hook.run); err != nil {
			return err
		}
	}
	for _, hook := range s.postStartHooks {
		if err := s.Generic.AddPostStartHook(hook.name, hook.run); err != nil {
			return err
		}
	}
	return s.Generic.AddPostStartHook("storage-readiness", s.Generic.StorageReadinessHook.Hook)
}

// URL returns the server's address. An unspecified bind address is reported as 127.0.0.1.
func (s *Server) URL() string {
	address := s.listener.Addr().String()
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "https://" + address
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		// Use the IPv4 loopback address even for "::". Such a socket also accepts IPv4, and published container ports use IPv4.
		host = "127.0.0.1"
	}
	return "https://" + net.JoinHostPort(host, port)
}

// GroupVersions returns the served group versions, such as apps/v1.
func (s *Server) GroupVersions() []string { return s.groupVersions }

// StorageName returns a human-readable description of the etcd in use.
func (s *Server) StorageName() string {
	if s.backend == nil {
		return "no storage"
	}
	return s.backend.String()
}

// WriteKubeconfig writes an admin kubeconfig with mode 0600 and returns its path. The running server rewrites the file whenever
// it renews the admin certificate. WriteKubeconfig returns an error in aggregated mode.
func (s *Server) WriteKubeconfig(path string) (string, error) {
	if s.pki == nil {
		return "", errors.New("an admin kubeconfig is available only in standalone mode; use the cluster's kubeconfig")
	}
	if err := s.pki.WriteKubeconfig(path, s.URL()); err != nil {
		return "", fmt.Errorf("writing the admin kubeconfig: %w", err)
	}
	return path, nil
}
