// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollauth

import (
	"crypto"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestToken(t *testing.T) {
	token := NewToken("web-1")
	parsed, err := ParseToken(token.Bearer())
	require.NoError(t, err)
	if parsed != token || !parsed.Matches(token.Hash()) || NewToken("web-1").Matches(token.Hash()) || parsed.Matches("") {
		t.Error("only the token itself must match its hash")
	}
	if text := fmt.Sprintf("%v %+v", token, &token); strings.Contains(text, token.Secret) {
		t.Errorf("formatting reveals the secret: %s", text)
	}
	for _, text := range []string{token.Secret, TokenPrefix + "web.short", TokenPrefix + "../x." + token.Secret, token.Bearer() + "\n"} {
		if _, err := ParseToken(text); err == nil || strings.Contains(err.Error(), token.Secret) {
			t.Errorf("%q: got %v, want an error without the secret", text, err)
		}
	}
}

func TestNamesRoundTrip(t *testing.T) {
	sans := []string{"DNS:*.example.test", "IP:::1", "IP:10.0.0.1", `URI:spiffe://example.test/a\,b`, "email:ada@example.test"}
	for _, subject := range []string{"", "CN=web", `CN=a\,b\+c=d,O=dev+O=ops,C=DE`, `CN=\#1\ ,1.2.3=Zoë\C2\A0x`} {
		template, err := RequestTemplate(subject, sans)
		require.NoError(t, err)
		gotSubject, gotSANs, err := Names(template.RawSubject, template.ExtraExtensions)
		require.NoError(t, err)
		if diff := cmp.Diff(subject, gotSubject) + cmp.Diff(sans, gotSANs); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
	for _, subject := range []string{"web", "CN=", "CN=a,", `CN=a\`, `CN=a\00`, `CN=\FF`, "CN=#0500", "X=a", "C=Germany", "1.99999999999=a"} {
		if _, err := RequestTemplate(subject, nil); err == nil {
			t.Errorf("subject %q was accepted", subject)
		}
	}
	for _, san := range []string{"", "web", "DNS:", "DNS:a b", "IP:1", "IP:fe80::1%eth0", "UPN:ada@example.test", "URI:relative"} {
		if _, err := RequestTemplate("", []string{san}); err == nil {
			t.Errorf("SAN %q was accepted", san)
		}
	}
}

func newCA(t *testing.T) certs.CA {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot("ca", time.Now(), 0), key)
	require.NoError(t, err)
	return ca
}

func issue(t *testing.T, ca certs.CA, keyType certs.KeyType) (*x509.Certificate, crypto.Signer) {
	t.Helper()
	key, err := keyType.Generate()
	require.NoError(t, err)
	certificate, err := ca.Issue(&x509.Certificate{IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotAfter: time.Now().Add(time.Hour)}, key.Public(), nil)
	require.NoError(t, err)
	return certificate, key
}

// bearerRecorder keeps the bearer token of a request instead of sending it.
type bearerRecorder struct{ bearer string }

func (b *bearerRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	b.bearer = strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
	return &http.Response{Body: http.NoBody}, nil
}

func TestProofIsBoundToOneRequest(t *testing.T) {
	ca := newCA(t)
	request := func(method, uri, body string) *http.Request {
		return httptest.NewRequestWithContext(t.Context(), method, uri, strings.NewReader(body))
	}
	sign := func(certificate *x509.Certificate, key crypto.Signer) string {
		recorder := &bearerRecorder{}
		response, err := SelfRenewal(certificate, key)(recorder).RoundTrip(request("POST", "/a?dryRun=All", "body"))
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return recorder.bearer
	}
	for _, keyType := range []certs.KeyType{{Algorithm: x509.ECDSA, Bits: 256}, {Algorithm: x509.ECDSA, Bits: 521}, {Algorithm: x509.Ed25519}, {Algorithm: x509.RSA, Bits: 2048}} {
		certificate, key := issue(t, ca, keyType)
		bearer, same := sign(certificate, key), request("POST", "/a?dryRun=All", "body")
		proof, err := VerifyProof(bearer, same, certificate.Equal)
		require.NoError(t, err)
		require.NoError(t, proof.CheckTime(time.Now()))
		if body, _ := io.ReadAll(same.Body); string(body) != "body" {
			t.Errorf("the handler would read %q", body)
		}
		if proof.CheckTime(time.Now().Add(6*time.Minute)) == nil || proof.CheckTime(proof.issuedAt.Add(-6*time.Minute)) == nil {
			t.Error("a proof from another time was accepted")
		}
		for _, other := range []*http.Request{request("PUT", "/a?dryRun=All", "body"), request("POST", "/a", "body"), request("POST", "/a?dryRun=All", "other")} {
			if _, err := VerifyProof(bearer, other, certificate.Equal); err == nil {
				t.Errorf("the proof was accepted for %s %s", other.Method, other.URL)
			}
		}
		parts := strings.Split(bearer, ".")
		unsigned := ProofPrefix + "eyJhbGciOiJub25lIn0." + parts[2] + "."
		for _, invalid := range []string{sign(certificate, ca.Signer), sign(ca.Certificate(), ca.Signer), unsigned, ProofPrefix + "a.b.c"} {
			if _, err := VerifyProof(invalid, request("POST", "/a?dryRun=All", "body"), certificate.Equal); err == nil {
				t.Errorf("%s was accepted", invalid)
			}
		}
	}
}

// serve starts a server with a certificate from ca. It presents extra after that certificate, and responds with published.
func serve(t *testing.T, ca certs.CA, extra, published []*x509.Certificate) (url string, leaf *x509.Certificate) {
	t.Helper()
	leaf, key := issue(t, ca, certs.KeyType{Algorithm: x509.Ed25519})
	chain := [][]byte{leaf.Raw}
	for _, certificate := range extra {
		chain = append(chain, certificate.Raw)
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if published == nil {
			w.WriteHeader(http.StatusUnauthorized)
		}
		_, _ = w.Write(userfile.EncodeCertificates(published...))
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: chain, PrivateKey: key}}}
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.URL, leaf
}

func TestDiscover(t *testing.T) {
	ca, other := newCA(t), newCA(t)
	for name, test := range map[string]struct {
		presented, published []*x509.Certificate
		knowsRoot            bool
		wantPrefix           string
	}{
		"the server's own CA":          {published: ca.Chain, knowsRoot: true, wantPrefix: fingerprintPin},
		"a file with its root":         {presented: ca.Chain, knowsRoot: true, wantPrefix: fingerprintPin},
		"a file without its root":      {knowsRoot: true, wantPrefix: certificatePin},
		"a file whose root is unknown": {wantPrefix: fingerprintPin},
	} {
		url, leaf := serve(t, ca, test.presented, test.published)
		known, want := []*x509.Certificate{leaf}, leaf
		if test.knowsRoot {
			known, want = append(known, ca.Root()), ca.Root()
		}
		pins, leafOnly, err := Server{URL: url, Roots: known}.Pins(t.Context())
		require.NoError(t, err)
		if len(pins) != 1 || !strings.HasPrefix(pins[0], test.wantPrefix) || leafOnly == test.knowsRoot {
			t.Errorf("%s: got pins %q and leafOnly = %t", name, pins, leafOnly)
		}
		roots, err := Server{URL: url}.Discover(t.Context(), pins)
		if err != nil || len(roots) != 1 || !roots[0].Equal(want) {
			t.Errorf("%s: got %d roots, %v; want the pinned one", name, len(roots), err)
		}
		// Another server can send the public certificates, but lacks their keys.
		public := slices.Concat(known, other.Chain)
		impostor, _ := serve(t, other, public, public)
		if _, err := (Server{URL: impostor}).Discover(t.Context(), pins); err == nil {
			t.Errorf("%s: another server was trusted", name)
		}
	}
	for _, server := range []Server{{URL: "http://127.0.0.1:1"}, {URL: "127.0.0.1"}} {
		if _, err := server.Discover(t.Context(), []string{Fingerprint(ca.Root())}); err == nil || !strings.Contains(err.Error(), "https://") {
			t.Errorf("%s: got %v, want an error about the address", server.URL, err)
		}
	}
}

// Clients and servers of different releases must read each other's proofs.
func TestProofFormat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
		recorder := &bearerRecorder{}
		transport := SelfRenewal(&x509.Certificate{Raw: []byte("DER")}, key)(recorder)
		response, err := transport.RoundTrip(httptest.NewRequestWithContext(t.Context(), "GET", "/a?b&c", nil))
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())

		encode := base64.RawURLEncoding.EncodeToString
		signed := encode([]byte(`{"alg":"EdDSA","typ":"JWT"}`)) + "." +
			encode([]byte(`{"aud":["pki.pinnace.dev/self-renewal"],"exp":946685100,"iat":946684800,`+
				`"certificate":"REVS","request":"GET /a?b\u0026c","bodyHash":"`+hash(nil)+`"}`))
		if want := "pinnace-renew." + signed + "." + encode(ed25519.Sign(key, []byte(signed))); recorder.bearer != want {
			t.Errorf("got  %s\nwant %s", recorder.bearer, want)
		}
	})
}
