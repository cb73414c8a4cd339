// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

type access struct {
	method, path string
	public       bool
	// allAuthenticated is true if every authenticated user may make the request.
	allAuthenticated bool
	// forbidden is the error message, with %s for the user name.
	forbidden string
}

func accesses() map[string]access {
	cannot := func(path string) string { return `forbidden: User "%s" cannot get path "` + path + `"` }
	return map[string]access{
		"liveness":                 {path: "/livez", public: true},
		"readiness":                {path: "/readyz", public: true},
		"health":                   {path: "/healthz", public: true},
		"one liveness check":       {path: "/livez/etcd", forbidden: cannot("/livez/etcd")},
		"one readiness check":      {path: "/readyz/poststarthook/x", forbidden: cannot("/readyz/poststarthook/x")},
		"one health check":         {path: "/healthz/ping", forbidden: cannot("/healthz/ping")},
		"version":                  {path: "/version", public: true},
		"version with a slash":     {path: "/version/", public: true},
		"posting to a public path": {method: http.MethodPost, path: "/livez", forbidden: `forbidden: User "%s" cannot post path "/livez"`},
		"the root":                 {path: "/", forbidden: cannot("/")},
		"the core API":             {path: "/api", allAuthenticated: true, forbidden: cannot("/api")},
		"all APIs":                 {path: "/apis", allAuthenticated: true, forbidden: cannot("/apis")},
		"one API":                  {path: "/apis/apps/v1", allAuthenticated: true, forbidden: cannot("/apis/apps/v1")},
		"OpenAPI v2":               {path: "/openapi/v2", allAuthenticated: true, forbidden: cannot("/openapi/v2")},
		"OpenAPI v3":               {path: "/openapi/v3", allAuthenticated: true, forbidden: cannot("/openapi/v3")},
		"metrics":                  {path: "/metrics", forbidden: cannot("/metrics")},
		"health metrics":           {path: "/metrics/slis", forbidden: cannot("/metrics/slis")},
		"profiles":                 {path: "/debug/pprof/", forbidden: cannot("/debug/pprof/")},
		"an unknown path":          {path: "/nonexistent", forbidden: cannot("/nonexistent")},
		"objects": {
			path:      "/apis/apps/v1/daemonsets",
			forbidden: `daemonsets.apps is forbidden: User "%s" cannot list resource "daemonsets" in API group "apps" at the cluster scope`,
		},
		"an object": {
			path:      "/apis/certificates.k8s.io/v1/certificatesigningrequests/x",
			forbidden: `certificatesigningrequests.certificates.k8s.io "x" is forbidden: User "%s" cannot get resource "certificatesigningrequests" in API group "certificates.k8s.io" at the cluster scope`,
		},
		"a subresource": {
			path:      "/apis/apps/v1/namespaces/a/daemonsets/x/status",
			forbidden: `daemonsets.apps "x" is forbidden: User "%s" cannot get resource "daemonsets/status" in API group "apps" in the namespace "a"`,
		},
	}
}

// check sends the request as user, who is not an administrator.
func (a access) check(t *testing.T, config *rest.Config, user string) {
	t.Helper()
	got := ts.Send(t, ts.Request{Config: config, Method: ts.OrDefault(a.method, http.MethodGet), Path: a.path, Accept: "*/*"})
	if a.public || (a.allAuthenticated && user != "system:anonymous") {
		if got.Code != http.StatusOK {
			t.Errorf("got %d, want 200: %s", got.Code, got.Raw)
		}
		return
	}
	if got.Code != http.StatusForbidden || got.Text("reason") != "Forbidden" {
		t.Errorf("got %d, want a refusal: %s", got.Code, got.Raw)
	}
	if want := fmt.Sprintf(a.forbidden, user); got.Message() != want {
		t.Errorf("message is %s, want %s", got.Message(), want)
	}
}

func TestAnonymousAccess(t *testing.T) {
	t.Parallel()
	config := rest.AnonymousClientConfig(ts.Config())
	for name, a := range accesses() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a.check(t, config, "system:anonymous")
		})
	}
}

type signer struct {
	certificate *x509.Certificate
	key         crypto.PrivateKey
}

func (s signer) client(t *testing.T, config *rest.Config, subject pkix.Name) *rest.Config {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: subject,
		NotBefore: time.Now().Add(-time.Minute), NotAfter: time.Now().Add(time.Hour),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, s.certificate, key.Public(), s.key)
	require.NoError(t, err)
	keyDER, err := x509.MarshalECPrivateKey(key)
	require.NoError(t, err)
	out := rest.AnonymousClientConfig(config)
	out.CertData = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	out.KeyData = pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: keyDER})
	return out
}

// foreignSigner returns an untrusted CA with the same name as the server's.
func foreignSigner(t *testing.T, name pkix.Name) signer {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: name, NotBefore: time.Now().Add(-time.Minute), NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(t, err)
	certificate, err := x509.ParseCertificate(der)
	require.NoError(t, err)
	return signer{certificate: certificate, key: key}
}

func TestAccessByCertificate(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test signs with the server's CA")
	dir := t.TempDir()
	config := ts.StartEnvironment(t, &envtest.Environment{DataDir: dir})
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, "pki", "ca.crt"), filepath.Join(dir, "pki", "ca.key"))
	require.NoError(t, err)
	authority := signer{certificate: pair.Leaf, key: pair.PrivateKey}

	bob := authority.client(t, config, pkix.Name{CommonName: "bob", Organization: []string{"developers"}})
	for name, a := range accesses() {
		t.Run("bob: "+name, func(t *testing.T) { a.check(t, bob, "bob") })
	}
	carol := authority.client(t, config, pkix.Name{CommonName: "carol", Organization: []string{"system:masters"}})
	for name, a := range accesses() {
		t.Run("carol, an administrator: "+name, func(t *testing.T) {
			if got := ts.Send(t, ts.Request{Config: carol, Method: http.MethodGet, Path: a.path, Accept: "*/*"}); got.Code == http.StatusForbidden || got.Code == http.StatusUnauthorized {
				t.Errorf("got %d: %s", got.Code, got.Raw)
			}
		})
	}
	eve := foreignSigner(t, pair.Leaf.Subject).client(t, config, pkix.Name{CommonName: "kubernetes-admin", Organization: []string{"system:masters"}})
	for name, a := range accesses() {
		t.Run("eve, with a certificate from another CA: "+name, func(t *testing.T) {
			got := ts.Send(t, ts.Request{Config: eve, Method: http.MethodGet, Path: a.path, Accept: "*/*"})
			if got.Code != http.StatusUnauthorized || got.Message() != "Unauthorized" {
				t.Errorf("got %d, want a refusal: %s", got.Code, got.Raw)
			}
		})
	}
}
