// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"net"

	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/apiserver/customresources"
	core "github.com/pinnace-io/pinnace/internal/server"
)

// Server is an API server that is ready to Run.
type Server struct {
	// Generic is the underlying k8s.io/apiserver server. Hooks and health checks may be added until Run is called.
	Generic *genericapiserver.GenericAPIServer

	core   *core.Server
	config *Config
}

// New creates a server and installs its API groups. It takes ownership of the configuration's resources, and
// releases them on error.
func New(ctx context.Context, c CompletedConfig) (*Server, error) {
	s, err := core.New(ctx, c.completed)
	if err != nil {
		return nil, errors.Join(err, c.files.Close())
	}
	return &Server{Generic: s.Generic, core: s, config: c.Config}, nil
}

// Run serves until ctx is done or etcd fails or goes back in time, and then shuts down: /readyz fails, the listener
// closes, requests and watches drain, storage is destroyed, etcd stops, and dependencies close. It returns nil after a
// graceful shutdown.
func (s *Server) Run(ctx context.Context) error {
	return errors.Join(s.core.Run(ctx), s.config.files.Close())
}

// Close releases the resources of a server that will not be run. It waits a bounded time for etcd to stop, even if ctx
// is done.
func (s *Server) Close(ctx context.Context) error {
	return errors.Join(s.core.Close(ctx), s.config.files.Close())
}

// URL returns the server's address. An unspecified bind address is reported as 127.0.0.1.
func (s *Server) URL() string { return urlOf(s.core.Addr().String()) }

func urlOf(address string) string {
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
func (s *Server) GroupVersions() []string {
	var names []string
	for _, group := range s.config.Served {
		for _, gv := range group.GroupVersions() {
			names = append(names, gv.String())
		}
	}
	if s.config.customResources {
		names = append(names, customresources.GroupVersion)
	}
	return names
}

// StorageName returns a human-readable description of the etcd in use.
func (s *Server) StorageName() string {
	if s.config.core.Backend == nil {
		return "no storage"
	}
	return s.config.core.Backend.String()
}

// WriteKubeconfig writes an admin kubeconfig with mode 0600 and returns its path. The running server rewrites the file whenever
// it renews the admin certificate. WriteKubeconfig returns an error in aggregated mode.
func (s *Server) WriteKubeconfig(path string) (string, error) {
	if s.config.core.OwnCA == nil {
		return "", errors.New("an admin kubeconfig is available only in standalone mode; use the cluster's kubeconfig")
	}
	if err := s.config.core.OwnCA.WriteKubeconfig(path, s.URL()); err != nil {
		return "", fmt.Errorf("writing the admin kubeconfig: %w", err)
	}
	return path, nil
}
