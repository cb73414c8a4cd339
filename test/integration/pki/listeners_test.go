// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"syscall"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// handshake verifies the first listener with the given roots.
func (l *acmeListeners) handshake(t *testing.T, roots []byte, maxVersion uint16) error {
	config := &tls.Config{ServerName: "acme.test", RootCAs: x509.NewCertPool(), MaxVersion: maxVersion}
	config.RootCAs.AppendCertsFromPEM(roots)
	conn, err := (&tls.Dialer{NetDialer: &net.Dialer{Timeout: ts.Timeout}, Config: config}).DialContext(t.Context(), "tcp", l.addresses[0])
	if err != nil {
		return err
	}
	return conn.Close()
}

func TestListenersFollowTheServingOptions(t *testing.T) {
	t.Parallel()
	l, crl := &acmeListeners{}, &acmeListeners{}
	crl.flags(t)
	s := startRestorableServer(t, append(l.flags(t),
		"--crl-address="+crl.addresses[0], "--tls-min-version=VersionTLS13", "--shutdown-delay-duration=10m")...)
	if err := l.handshake(t, s.trustBundle(t, servingSigner), tls.VersionTLS12); err == nil {
		t.Error("the ACME listener accepts TLS 1.2")
	}
	account, _ := s.newAccount(t, l, webCredential())
	url := "http://" + crl.addresses[0] + "/" + s.awaitKeys(t, "pinnace-serving", active)[0].ID + ".crl"

	require.NoError(t, s.process.Command.Process.Signal(syscall.SIGTERM))
	require.Until(t, "the shutdown to begin", func() bool { return errorOf(s.get(t, "/readyz")) != nil })
	mustOrder(t, account)
	require.NoError(t, errorOf(crl.client().Send(t.Context(), http.MethodGet, url, nil)))
	s.kill(t)
}

func TestListenerKeepsItsCertificate(t *testing.T) {
	t.Parallel()
	l := &acmeListeners{}
	s := startRestorableServer(t, l.flags(t)...)
	account, _ := s.newAccount(t, l, webCredential())
	mustOrder(t, account)
	oldRoot := s.trustBundle(t, servingSigner)
	s.succeeds(t, "ca rotate pinnace-serving --publish-for=0s")
	s.awaitKeys(t, "pinnace-serving", retiring, active)
	mustOrder(t, account)
	s.succeeds(t, "ca retire pinnace-serving --dry-run --force", "1 of 1 machine")

	s.kill(t)
	s.start(t)
	require.NoError(t, l.handshake(t, oldRoot, 0))
	s.succeeds(t, "ca retire pinnace-serving --force")
	require.Eventually(t, func() error { return l.handshake(t, s.trustBundle(t, servingSigner), 0) })
}

func TestListenerWithoutItsDevice(t *testing.T) {
	t.Parallel()
	l, root, device := &acmeListeners{}, offlineroot.New(t, "Root"), offlineroot.NewDevice(t, "key")
	s := startRestorableServer(t, append(l.flags(t), "--key-program-dir="+device.Dir, "--acme-serving-signer="+deviceSigner, signersFlag(t, `
authorities: [{name: corp, externalKey: {program: device, name: key}}, {name: other}]
signers: [{signerName: example.com/device, authority: corp}, {signerName: pinnace.dev/serving, authority: other}]`))...)
	s.fails(t, s.certify(t, "corp", root, 365, "nameConstraints=critical,permitted;DNS:corp.test"), "the ACME listener needs a certificate for acme.test")
	s.succeeds(t, s.certify(t, "corp", root, 365, "nameConstraints=critical,permitted;DNS:test"))
	s.fails(t, "acme create web.example --signer="+deviceSigner, "would not verify")

	plugIn := device.Unplug()
	s.kill(t)
	s.start(t)
	account, _ := s.newAccount(t, l, webCredential())
	mustOrder(t, account)

	// Without a usable certificate, connections fail at once, and the server says why.
	s.succeeds(t, "ca retire corp --force")
	s.kill(t)
	s.start(t)
	wantMessages(t, fmt.Sprint(l.handshake(t, root.PEM(), 0)), "remote error")
	s.awaitOutput(t, "doctor", "the ACME listener cannot get a certificate")
	authority, _ := s.get(t, "/apis/pki.pinnace.dev/v1alpha1/certificateauthorities/corp")
	wantMessages(t, string(authority), `"listenerFailing":true`)
	health, _ := s.get(t, "/readyz/listeners")
	wantMessages(t, string(health), "[-]acme")
	s.wantMetric(t, `pinnace_listener_healthy{listener="acme"} 0`)
	plugIn()
	require.Eventually(t, func() error { return l.handshake(t, root.PEM(), 0) })
	require.NoError(t, errorOf(s.get(t, "/readyz/listeners")))
}

func TestSettingsThatCannotWorkGetAWarning(t *testing.T) {
	t.Parallel()
	proxy := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(proxy.Close)
	for url, want := range map[string]string{proxy.URL: "if a proxy ends TLS", "https://acme.default.svc": "is on the loopback address"} {
		s := startRestorableServer(t, append(new(acmeListeners).flags(t), "--acme-url="+url)...)
		s.succeeds(t, "acme create web.test --client=traefik --duration=10m", want, "certificatesDuration: 1\n")
		s.succeeds(t, "acme create web.test --client=lego", "--eab.kid=", "--kid=")
	}
}
