// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package goaway

import (
	"cmp"
	"context"
	"crypto/tls"
	"strings"

	"golang.org/x/net/http2"
	"k8s.io/apiserver/pkg/endpoints/metrics"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/klog/v2"
)

// tlsConfig mirrors the unexported SecureServingInfo.tlsConfig.
func tlsConfig(ctx context.Context, info *genericapiserver.SecureServingInfo) *tls.Config {
	config := &tls.Config{
		MinVersion: cmp.Or(info.MinTLSVersion, tls.VersionTLS12), CipherSuites: info.CipherSuites, CurvePreferences: info.CurvePreferences,
		NextProtos: []string{http2.NextProtoTLS, "http/1.1"}, ClientAuth: tls.RequestClientCert,
	}
	certificates := dynamiccertificates.NewDynamicServingCertificateController(config, info.ClientCA, info.Cert, info.SNICerts, nil)
	if info.ClientCA != nil {
		info.ClientCA.AddListener(certificates)
	}
	info.Cert.AddListener(certificates)
	for _, certificate := range info.SNICerts {
		certificate.AddListener(certificates)
	}
	if err := certificates.RunOnce(); err != nil {
		// Handshakes fail until a retry succeeds. The controller retries every minute and on each change.
		klog.FromContext(ctx).Error(err, "Failed to load serving certificates")
	}
	config.GetConfigForClient = certificates.GetConfigForClient
	go certificates.Run(1, ctx.Done())
	return config
}

// errorLog adapts http.Server.ErrorLog to klog. It logs TLS handshake errors only at -v=5, because TCP probes cause them.
type errorLog struct{ klog.Logger }

// Write implements io.Writer.
func (l errorLog) Write(line []byte) (int, error) {
	level := 0
	if strings.Contains(string(line), "TLS handshake error") {
		level = 5
		metrics.TLSHandshakeErrors.Inc()
	}
	l.V(level).Info("Connection failed", "reason", strings.TrimSpace(string(line)))
	return len(line), nil
}
