// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"log"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/netutil"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/cert"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	"github.com/pinnace-io/pinnace/internal/process/sleep"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Anyone can connect, so these limits keep clients from exhausting the API server's resources.
const (
	maxConnections = 1024
	maxHeaderBytes = 8 << 10
	readTimeout    = 10 * time.Second
	idleTimeout    = 15 * time.Second
	// shutdownTimeout is how long requests in flight can finish.
	shutdownTimeout = 3 * time.Second
	// servingCheckPeriod is how often the listener's certificate is checked.
	servingCheckPeriod = 5 * time.Second
)

// Serve serves ACME over TLS until ctx is done. Connections wait until the listener has its first certificate.
func (s *Server) Serve(ctx context.Context, listener net.Listener) {
	var serving atomic.Pointer[tls.Certificate]
	var protocols http.Protocols
	protocols.SetHTTP1(true) // with one request for each connection at a time, maxConnections bounds the work
	server := &http.Server{
		Handler: s.routes(), Protocols: &protocols, MaxHeaderBytes: maxHeaderBytes,
		ReadTimeout: readTimeout, WriteTimeout: requestTimeout + readTimeout, IdleTimeout: idleTimeout,
		BaseContext: func(net.Listener) context.Context { return context.WithoutCancel(ctx) },
		ErrorLog:    log.New(quietLog{klog.FromContext(ctx)}, "", 0),
		TLSConfig: &tls.Config{
			MinVersion:     tls.VersionTLS12,
			GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return serving.Load(), nil },
		},
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	start := sync.OnceFunc(func() {
		klog.FromContext(ctx).Info("Serving ACME", "address", listener.Addr(), "directory", s.link("directory"))
		wg.Go(func() {
			err := server.ServeTLS(netutil.LimitListener(listener, maxConnections), "", "")
			if !errors.Is(err, http.ErrServerClosed) && ctx.Err() == nil {
				klog.FromContext(ctx).Error(err, "Stopped serving ACME", "address", listener.Addr())
			}
		})
	})
	wg.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) {
			if err := s.nonces.forgetExpired(ctx); err != nil && ctx.Err() == nil {
				klog.FromContext(ctx).Error(err, "Failed to delete expired ACME nonces; will retry")
			}
		}, time.Minute)
	})
	s.keepCertificateCurrent(ctx, &serving, start)
	shutdownCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
	defer cancel()
	_ = server.Shutdown(shutdownCtx) // after a timeout, Close ends the rest
	_ = server.Close()
}

// quietLog keeps failed handshakes, which anyone can cause, out of the default log.
type quietLog struct{ klog.Logger }

func (l quietLog) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("TLS handshake error")) {
		l.V(2).Info("ACME listener", "message", string(line))
	} else {
		l.Error(nil, "ACME listener", "message", string(line))
	}
	return len(line), nil
}

// keepCertificateCurrent calls ready whenever it has stored a certificate. It keeps one whose CA key is only retiring,
// which gives clients as much time as possible to get the new root.
func (s *Server) keepCertificateCurrent(ctx context.Context, serving *atomic.Pointer[tls.Certificate], ready func()) {
	const (
		firstDelay = 100 * time.Millisecond
		maxDelay   = time.Minute
	)
	for delay := firstDelay; ; {
		pause := servingCheckPeriod
		if current := serving.Load(); current == nil || s.isDue(current.Leaf) {
			if next, err := s.requestCertificate(ctx); err == nil {
				serving.Store(next)
				ready()
				delay = firstDelay
			} else {
				pause = delay
				delay = min(2*delay, maxDelay)
				if pause > time.Second && ctx.Err() == nil {
					klog.FromContext(ctx).Error(err, "Failed to get a certificate for the ACME listener; will retry. "+
						"Check --acme-serving-signer", "signer", s.ServingSigner)
				}
			}
		}
		if !sleep.For(ctx, pause) {
			return
		}
	}
}

func (s *Server) isDue(certificate *x509.Certificate) bool {
	_, _, trusted := s.Catalog.Issuer(certificate)
	return !trusted || s.Revocations.Lookup(certificate) != nil ||
		certificate.NotAfter.Sub(s.Clock.Now()) < certificate.NotAfter.Sub(certificate.NotBefore)/3
}

// requestCertificate gets the listener's certificate like any other, so it passes the same guards and has a record.
func (s *Server) requestCertificate(ctx context.Context) (*tls.Certificate, error) {
	key, err := certgen.GenerateKey()
	if err != nil {
		return nil, err
	}
	names, addresses := []string{s.URL.Hostname()}, []net.IP(nil)
	if address := net.ParseIP(names[0]); address != nil {
		names, addresses = nil, []net.IP{address}
	}
	csr, err := cert.MakeCSR(key, &pkix.Name{}, names, addresses)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	issued, err := s.Client.CertificateIssuances().Create(ctx, &pkiv1alpha1.CertificateIssuance{
		ObjectMeta: metav1.ObjectMeta{Name: "acme-listener"},
		Spec: pkiv1alpha1.CertificateIssuanceSpec{
			Request: csr, SignerName: s.ServingSigner,
			Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	chain, err := cert.ParseCertsPEM(issued.Status.Certificate)
	if err != nil {
		return nil, err
	}
	serving := &tls.Certificate{PrivateKey: key, Leaf: chain[0]}
	for _, certificate := range chain {
		serving.Certificate = append(serving.Certificate, certificate.Raw)
	}
	return serving, nil
}
