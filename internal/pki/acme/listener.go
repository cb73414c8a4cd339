// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"context"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/net/netutil"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
)

// Anyone can connect, so these limits keep clients from exhausting the API server's resources.
const (
	maxConnections = 1024
	maxHeaderBytes = 8 << 10
	readTimeout    = 10 * time.Second
	idleTimeout    = 15 * time.Second
)

// Listener serves ACME over TLS.
func (s *Server) Listener(listener net.Listener) serving.Listener {
	s.address = listener.Addr()
	return serving.Listener{
		Name: "acme", Listener: settledListener{netutil.LimitListener(listener, maxConnections), s.serving.settled},
		GetCertificate: s.getCertificate, Check: s.checkListener,
		Server: &http.Server{
			Handler: s.routes(), MaxHeaderBytes: maxHeaderBytes,
			ReadTimeout: readTimeout, WriteTimeout: requestTimeout + readTimeout, IdleTimeout: idleTimeout,
		},
	}
}

// settledListener lets the connections of a starting server wait until it has a certificate, or has failed to get one.
type settledListener struct {
	net.Listener
	settled <-chan struct{}
}

func (l settledListener) Accept() (net.Conn, error) {
	<-l.settled
	return l.Listener.Accept()
}

// Run maintains the listener's certificate and nonces until ctx is done.
func (s *Server) Run(ctx context.Context) {
	klog.FromContext(ctx).Info("Serving ACME", "address", s.address, "directory", s.link("directory"))
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { s.keepCertificateCurrent(ctx) })
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := s.nonces.forgetExpired(ctx); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to delete expired ACME nonces; will retry")
		}
	}, time.Minute)
}
