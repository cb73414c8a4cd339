// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
)

// CheckTLS12 fails if TLS 1.2 is enabled, but no such client can connect to a listener with this certificate. Nothing else
// would show that, because the server's own clients use TLS 1.3.
func CheckTLS12(ctx context.Context, info *genericapiserver.SecureServingInfo, provider dynamiccertificates.CertKeyContentProvider) error {
	if info.MinTLSVersion > tls.VersionTLS12 || len(info.CipherSuites)+len(info.CurvePreferences) == 0 {
		return nil
	}
	certificate, err := tls.X509KeyPair(provider.CurrentCertKeyContent())
	if err != nil {
		return err
	}
	serverEnd, clientEnd := net.Pipe()
	defer serverEnd.Close()
	go func() {
		defer clientEnd.Close()
		// The peer is in this process, and reports the failure.
		_ = tls.Client(clientEnd, &tls.Config{MaxVersion: tls.VersionTLS12, CipherSuites: info.CipherSuites, InsecureSkipVerify: true}).HandshakeContext(ctx)
	}()
	config := &tls.Config{Certificates: []tls.Certificate{certificate}, CipherSuites: info.CipherSuites, CurvePreferences: info.CurvePreferences}
	if err := tls.Server(serverEnd, config).HandshakeContext(ctx); err != nil {
		return fmt.Errorf("no TLS 1.2 client could connect: --tls-cipher-suites and --tls-curve-preferences need TLS 1.2 values "+
			"that fit the certificate's %s key; add them, or set --tls-min-version=VersionTLS13: %w", certificate.Leaf.PublicKeyAlgorithm, err)
	}
	return nil
}
