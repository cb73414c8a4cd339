// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package issuer issues JSON web tokens for tests, as an OpenID Connect provider does (https://openid.net/specs/openid-connect-discovery-1_0.html).
package issuer

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Issuer is a provider that serves its keys until the test ends.
type Issuer struct {
	// URL is the issuer's name in tokens and the base URL of its discovery document.
	URL string
	// CA is the PEM bundle that verifies the issuer's serving certificate.
	CA string

	key    *ecdsa.PrivateKey
	server *httptest.Server
}

// Stop ends the issuer's service, as in an outage.
func (i *Issuer) Stop() { i.server.Close() }

// Start starts an issuer.
func Start(t testing.TB) *Issuer {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	i := &Issuer{key: key}
	mux := http.NewServeMux()
	mux.HandleFunc("/.well-known/openid-configuration", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, map[string]any{"issuer": i.URL, "jwks_uri": i.URL + "/keys", "id_token_signing_alg_values_supported": []string{"ES256"}})
	})
	mux.HandleFunc("/keys", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, map[string]any{"keys": []any{i.publicJWK()}})
	})
	server := httptest.NewTLSServer(mux)
	t.Cleanup(server.Close)
	i.URL, i.server = server.URL, server
	i.CA = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	return i
}

func writeJSON(w http.ResponseWriter, body any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(body)
}

func (i *Issuer) publicJWK() map[string]any {
	point, err := i.key.PublicKey.Bytes()
	if err != nil {
		return nil
	}
	// An uncompressed point is the byte 0x04 followed by the X and Y coordinates (SEC 1, 2.3.3).
	return map[string]any{"kty": "EC", "crv": "P-256", "alg": "ES256", "use": "sig", "kid": "1", "x": encode(point[1:33]), "y": encode(point[33:])}
}

// Token signs claims with ES256 (RFC 7518). The token is valid for an hour unless claims set other times.
func (i *Issuer) Token(t testing.TB, claims map[string]any) string {
	t.Helper()
	all := map[string]any{"iss": i.URL, "iat": time.Now().Unix(), "exp": time.Now().Add(time.Hour).Unix()}
	maps.Copy(all, claims)
	payload, err := json.Marshal(all)
	require.NoError(t, err)
	signed := encode([]byte(`{"alg":"ES256","kid":"1","typ":"JWT"}`)) + "." + encode(payload)
	digest := sha256.Sum256([]byte(signed))
	r, s, err := ecdsa.Sign(rand.Reader, i.key, digest[:])
	require.NoError(t, err)
	return fmt.Sprintf("%s.%s", signed, encode(append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...)))
}

func encode(data []byte) string { return base64.RawURLEncoding.EncodeToString(data) }
