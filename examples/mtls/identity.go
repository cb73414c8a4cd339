// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// identity configures TLS from a projected volume. It reads the files for each handshake, because the kubelet replaces them.
type identity struct {
	dir string
	// peerID is the SPIFFE ID that the other side must have.
	peerID string
}

func (id identity) serverConfig() *tls.Config {
	return &tls.Config{
		MinVersion:       tls.VersionTLS13,
		GetCertificate:   func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return id.certificate() },
		ClientAuth:       tls.RequireAnyClientCert,
		VerifyConnection: func(s tls.ConnectionState) error { return id.verify(s.PeerCertificates, x509.ExtKeyUsageClientAuth) },
	}
}

func (id identity) clientConfig() *tls.Config {
	return &tls.Config{
		MinVersion:           tls.VersionTLS13,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return id.certificate() },
		// The default verification needs a host name, which a pod certificate lacks. VerifyConnection replaces it.
		InsecureSkipVerify: true,
		VerifyConnection:   func(s tls.ConnectionState) error { return id.verify(s.PeerCertificates, x509.ExtKeyUsageServerAuth) },
	}
}

// certificate reads the private key and the certificate chain from one file, so that they match even during a renewal.
func (id identity) certificate() (*tls.Certificate, error) {
	bundle, err := os.ReadFile(filepath.Join(id.dir, "credentials.pem"))
	if err != nil {
		return nil, err
	}
	certificate, err := tls.X509KeyPair(bundle, bundle)
	return &certificate, err
}

func (id identity) verify(chain []*x509.Certificate, usage x509.ExtKeyUsage) error {
	if len(chain) == 0 {
		return errors.New("the peer sent no certificate")
	}
	roots, err := os.ReadFile(filepath.Join(id.dir, "ca.crt"))
	if err != nil {
		return err
	}
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{usage}}
	if !options.Roots.AppendCertsFromPEM(roots) {
		return errors.New("the trust bundle has no certificates")
	}
	for _, intermediate := range chain[1:] {
		options.Intermediates.AddCert(intermediate)
	}
	if _, err := chain[0].Verify(options); err != nil {
		return err
	}
	if uris := chain[0].URIs; len(uris) != 1 || uris[0].String() != id.peerID {
		return fmt.Errorf("the peer is %q, want %q", uris, id.peerID)
	}
	return nil
}
