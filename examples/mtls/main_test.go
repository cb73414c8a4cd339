// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func selfSigned(t *testing.T, name string) (certificate, key string) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	check(t, err)
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour), URIs: []*url.URL{{Scheme: "spiffe", Host: "test", Path: "/" + name}}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	check(t, err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(private)
	check(t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

// All test cases share one server, so they also check that the server reloads its certificate files.
func TestCall(t *testing.T) {
	greeter, greeterKey := selfSigned(t, "greeter")
	other, otherKey := selfSigned(t, "other")
	untrusted, untrustedKey := selfSigned(t, "greeter")
	serverID := identity{dir: t.TempDir(), peerID: "spiffe://test/greeter"}
	clientID := identity{dir: t.TempDir(), peerID: "spiffe://test/greeter"}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	server := newServer(serverID, "")
	go func() { _ = server.ServeTLS(listener, "", "") }()
	defer server.Close()

	for _, tc := range []struct{ name, server, client, want string }{
		{"server with another ID", otherKey + other, greeterKey + greeter, ""},
		{"client with another ID", greeterKey + greeter, otherKey + other, ""},
		{"untrusted server", untrustedKey + untrusted, greeterKey + greeter, ""},
		{"untrusted client", greeterKey + greeter, untrustedKey + untrusted, ""},
		{"both trusted", greeterKey + greeter, greeterKey + greeter, "hello, spiffe://test/greeter"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			for dir, credentials := range map[string]string{serverID.dir: tc.server, clientID.dir: tc.client} {
				check(t, os.WriteFile(filepath.Join(dir, "credentials.pem"), []byte(credentials), 0o600))
				check(t, os.WriteFile(filepath.Join(dir, "ca.crt"), []byte(greeter+other), 0o600))
			}
			got, err := call(clientID, listener.Addr().String())
			if got != tc.want || (err != nil) != (tc.want == "") {
				t.Errorf("call() = %q, %v; want %q", got, err, tc.want)
			}
		})
	}
}
