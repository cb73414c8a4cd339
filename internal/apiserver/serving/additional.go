// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/klog/v2"
)

const (
	// listenersPath reports the health of each Listener. /readyz itself omits them: all replicas would fail alike, and the
	// API, which is needed for the repair, would become unreachable.
	listenersPath = "/readyz/listeners"
	// drainTimeout is how long the requests of a Listener can finish after the shutdown delay.
	drainTimeout = 3 * time.Second
)

// Listener is a port besides that of the API. It shares the API's TLS options, health reporting and shutdown.
type Listener struct {
	net.Listener
	Name string
	// Server has the handler and its limits.
	Server *http.Server
	// GetCertificate is nil for plain HTTP.
	GetCertificate func(*tls.ClientHelloInfo) (*tls.Certificate, error)
	// Check returns why the listener cannot do its job, or will soon be unable to.
	Check func() error
}

//nolint:gochecknoglobals // the metrics registry is process-wide and rejects duplicates
var listenerHealth = sync.OnceValue(func() *metrics.GaugeVec {
	gauge := metrics.NewGaugeVec(&metrics.GaugeOpts{
		Name: "pinnace_listener_healthy", StabilityLevel: metrics.ALPHA,
		Help: "1 if a listener passes its check in /readyz/listeners, otherwise 0.",
	}, []string{"listener"})
	legacyregistry.MustRegister(gauge)
	return gauge
})

// startListeners serves until the server stops accepting requests. The caller must call stop once that has returned.
func startListeners(
	ctx context.Context, cancel context.CancelCauseFunc, server *genericapiserver.GenericAPIServer, listeners []Listener,
) (stop func(), _ error) {
	listenerHealth().WithLabelValues("api").Set(1)
	if len(listeners) == 0 {
		return func() {}, nil
	}
	var checks []healthz.HealthChecker
	var serving sync.WaitGroup
	for _, l := range listeners {
		checks = append(checks, healthz.NamedCheck(l.Name, func(*http.Request) error { return l.Check() }))
		l.configure(ctx, server.SecureServingInfo)
		go wait.UntilWithContext(ctx, l.exportHealth, time.Second)
		serving.Go(func() {
			if err := l.serve(); !errors.Is(err, http.ErrServerClosed) {
				cancel(fmt.Errorf("the %s listener failed: %w", l.Name, err))
			}
		})
	}
	healthz.InstallPathHandler(server.Handler.NonGoRestfulMux, listenersPath, checks...)

	stop = func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainTimeout)
		defer cancel()
		for _, l := range listeners {
			_ = l.Server.Shutdown(ctx) // after a timeout, Close ends the rest
			_ = l.Server.Close()
		}
		serving.Wait()
	}
	return stop, duringShutdown(ctx, server, "drain-listeners", server.ShutdownDelayDuration, stop)
}

func (l Listener) configure(ctx context.Context, api *genericapiserver.SecureServingInfo) {
	l.Server.BaseContext = func(net.Listener) context.Context { return context.WithoutCancel(ctx) }
	l.Server.ErrorLog = log.New(quietLog{klog.FromContext(ctx).WithValues("listener", l.Name)}, "", 0)
	l.Server.TLSConfig = &tls.Config{
		MinVersion: cmp.Or(api.MinTLSVersion, tls.VersionTLS12), CipherSuites: api.CipherSuites, CurvePreferences: api.CurvePreferences,
		GetCertificate: l.GetCertificate,
	}
	// With one request for each connection at a time, a limit on connections bounds the work.
	l.Server.Protocols = new(http.Protocols)
	l.Server.Protocols.SetHTTP1(true)
}

func (l Listener) serve() error {
	if l.GetCertificate == nil {
		return l.Server.Serve(l.Listener)
	}
	return l.Server.ServeTLS(l.Listener, "", "")
}

func (l Listener) exportHealth(context.Context) {
	var healthy float64
	if l.Check() == nil {
		healthy = 1
	}
	listenerHealth().WithLabelValues(l.Name).Set(healthy)
}

// quietLog keeps failed handshakes, which anyone can cause, out of the default log.
type quietLog struct{ klog.Logger }

func (l quietLog) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("TLS handshake error")) {
		l.V(2).Info("HTTP server", "message", string(line))
	} else {
		l.Error(nil, "HTTP server", "message", string(line))
	}
	return len(line), nil
}
