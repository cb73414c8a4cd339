// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"maps"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type testCA struct {
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

func newTestCA(t testing.TB) testCA {
	t.Helper()
	key := newKey(t)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "ca"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	return testCA{certificate: sign(t, template, template, key, key), key: key}
}

func newKey(t testing.TB) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	return key
}

func sign(t testing.TB, template, parent *x509.Certificate, key, parentKey *ecdsa.PrivateKey) *x509.Certificate {
	t.Helper()
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), parentKey)
	require.NoError(t, err)
	certificate, err := x509.ParseCertificate(der)
	require.NoError(t, err)
	return certificate
}

func (c testCA) intermediate(t testing.TB, life time.Duration) testCA {
	t.Helper()
	key := newKey(t)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(3), Subject: pkix.Name{CommonName: "below"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(life),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	return testCA{certificate: sign(t, template, c.certificate, key, c.key), key: key}
}

// issue returns a client certificate that is valid for an hour. The optional change function modifies the template.
func (c testCA) issue(t testing.TB, subject pkix.Name, change func(*x509.Certificate)) *x509.Certificate {
	t.Helper()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(2), Subject: subject,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if change != nil {
		change(template)
	}
	return sign(t, template, c.certificate, newKey(t), c.key)
}

func (c testCA) provider(t testing.TB) dynamiccertificates.CAContentProvider {
	t.Helper()
	bundle := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.certificate.Raw})
	provider, err := dynamiccertificates.NewStaticCAContent("client-ca", bundle)
	require.NoError(t, err)
	return provider
}

type runningAuthenticator struct {
	*authn.Authenticator
	log chan string
}

func newAuthenticator(t *testing.T, config authn.Config) runningAuthenticator {
	t.Helper()
	a, err := authn.New(t.Context(), config)
	require.NoError(t, err)
	f := runningAuthenticator{Authenticator: a, log: make(chan string, 100)}
	ctx := klog.NewContext(t.Context(), funcr.New(func(_, args string) { f.log <- args }, funcr.Options{}))
	var running sync.WaitGroup
	running.Go(func() { a.Run(ctx) })
	t.Cleanup(func() {
		running.Wait()
		a.Close()
	})
	return f
}

func (a runningAuthenticator) awaitLog(t *testing.T, text string) {
	t.Helper()
	for deadline := time.After(require.Timeout); ; {
		select {
		case line := <-a.log:
			if strings.Contains(line, text) {
				return
			}
		case <-deadline:
			t.Fatalf("nothing was logged with %q", text)
		}
	}
}

func TestClientCertificates(t *testing.T) {
	t.Parallel()
	ours, second, foreign := newTestCA(t), newTestCA(t), newTestCA(t)
	a := newAuthenticator(t, authn.Config{ClientCAs: []dynamiccertificates.CAContentProvider{ours.provider(t), second.provider(t)}, Anonymous: true})
	admin := pkix.Name{CommonName: "kubernetes-admin", Organization: []string{"system:masters"}}
	tests := map[string]struct {
		certificate *x509.Certificate
		header      http.Header
		// The name and groups fields describe the expected user. If the fails field is set, an error that contains it is
		// expected.
		name   string
		groups []string
		fails  string
	}{
		"a certificate of the first CA": {
			certificate: ours.issue(t, pkix.Name{CommonName: "bob", Organization: []string{"developers", "testers"}}, nil),
			// The groups are reordered, because DER encoding puts the shorter organization first (X.690, 11.6).
			name: "bob", groups: []string{"testers", "developers", user.AllAuthenticated},
		},
		"an administrator's certificate": {
			certificate: ours.issue(t, admin, nil),
			name:        "kubernetes-admin", groups: []string{user.SystemPrivilegedGroup, user.AllAuthenticated},
		},
		"a certificate without a group": {
			certificate: ours.issue(t, pkix.Name{CommonName: "bob"}, nil),
			name:        "bob", groups: []string{user.AllAuthenticated},
		},
		"a certificate of the second CA": {
			certificate: second.issue(t, pkix.Name{CommonName: "bob"}, nil),
			name:        "bob", groups: []string{user.AllAuthenticated},
		},
		"no certificate": {
			name: user.Anonymous, groups: []string{user.AllUnauthenticated},
		},
		"a token": {
			header: http.Header{"Authorization": {"Bearer sesame"}},
			fails:  "invalid bearer token",
		},
		"a token is ignored if there is a certificate": {
			certificate: ours.issue(t, pkix.Name{CommonName: "bob"}, nil),
			header:      http.Header{"Authorization": {"Bearer sesame"}},
			name:        "bob", groups: []string{user.AllAuthenticated},
		},
		"a token in the protocols of a web socket": {
			header: http.Header{
				"Connection": {"Upgrade"}, "Upgrade": {"websocket"},
				"Sec-Websocket-Protocol": {"v1.json, base64url.bearer.authorization.k8s.io.c2VzYW1l"},
			},
			fails: "invalid bearer token",
		},
		"basic auth is ignored": {
			header: http.Header{"Authorization": {"Basic YTpi"}},
			name:   user.Anonymous, groups: []string{user.AllUnauthenticated},
		},
		"an empty token is ignored": {
			header: http.Header{"Authorization": {"Bearer "}},
			name:   user.Anonymous, groups: []string{user.AllUnauthenticated},
		},
		"front-proxy headers are ignored": {
			header: http.Header{"X-Remote-User": {"kubernetes-admin"}, "X-Remote-Group": {user.SystemPrivilegedGroup}},
			name:   user.Anonymous, groups: []string{user.AllUnauthenticated},
		},
		"an administrator's certificate of an untrusted CA": {
			certificate: foreign.issue(t, admin, nil),
			fails:       "certificate signed by unknown authority",
		},
		"a certificate that has expired": {
			certificate: ours.issue(t, admin, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }),
			fails:       "certificate has expired or is not yet valid",
		},
		"a certificate that is not valid yet": {
			certificate: ours.issue(t, admin, func(c *x509.Certificate) { c.NotBefore = time.Now().Add(time.Minute) }),
			fails:       "certificate has expired or is not yet valid",
		},
		"a serving certificate": {
			certificate: ours.issue(t, admin, func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth} }),
			fails:       "certificate specifies an incompatible key usage",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// The second request hits the certificate cache.
			for range 2 {
				request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "https://server/apis", nil)
				request.TLS = &tls.ConnectionState{}
				if test.certificate != nil {
					request.TLS.PeerCertificates = []*x509.Certificate{test.certificate}
				}
				maps.Copy(request.Header, test.header)
				response, ok, err := a.AuthenticateRequest(request)
				if test.fails != "" {
					checkRefused(t, response, ok, err, test.fails)
					continue
				}
				if err != nil || !ok {
					t.Fatalf("the request is refused: %t, %v", ok, err)
				}
				if got := response.User.GetName(); got != test.name {
					t.Errorf("user is %s, want %s", got, test.name)
				}
				if diff := cmp.Diff(test.groups, response.User.GetGroups()); diff != "" {
					t.Errorf("groups (-want +got):\n%s", diff)
				}
			}
		})
	}
}

// checkRefused checks that a request was rejected for the given reason, rather than treated as anonymous.
func checkRefused(t *testing.T, response *authenticator.Response, ok bool, err error, reason string) {
	t.Helper()
	if ok || response != nil {
		t.Errorf("the request was authenticated as %v", response)
	}
	if err == nil || !strings.Contains(err.Error(), reason) {
		t.Errorf("error is %v, want one with %q", err, reason)
	}
}

// A cached certificate must be rejected once it would no longer pass verification.
func TestCachedCertificatesAreRechecked(t *testing.T) {
	t.Parallel()
	ca, other := newTestCA(t), newTestCA(t)
	intermediate, expiring := ca.intermediate(t, time.Hour), ca.intermediate(t, time.Minute)
	bob := pkix.Name{CommonName: "bob"}
	direct, indirect, short := ca.issue(t, bob, nil), intermediate.issue(t, bob, nil), ca.issue(t, bob, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(time.Minute) })
	tests := map[string]struct {
		presented []*x509.Certificate
		// Each case sends two requests. The first presents the initial certificate chain and must succeed. The test then calls
		// the change function and sends the second request. That request presents secondChain, or the initial chain if
		// secondChain is nil.
		change      func(*rotatingProvider)
		secondChain []*x509.Certificate
		fails       string // no error when empty
	}{
		"nothing changes":                      {presented: []*x509.Certificate{direct}},
		"nothing changes with an intermediate": {presented: []*x509.Certificate{indirect, intermediate.certificate}},
		"the intermediate isn't presented": {
			presented: []*x509.Certificate{indirect, intermediate.certificate}, secondChain: []*x509.Certificate{indirect},
			fails: "certificate signed by unknown authority",
		},
		"the CA is replaced": {
			presented: []*x509.Certificate{direct}, change: func(p *rotatingProvider) { p.CAContentProvider = other.provider(t) },
			fails: "certificate signed by unknown authority",
		},
		"the CA and the certificate are replaced": {
			presented: []*x509.Certificate{direct}, change: func(p *rotatingProvider) { p.CAContentProvider = other.provider(t) },
			secondChain: []*x509.Certificate{other.issue(t, bob, nil)},
		},
		"the CA is reloaded": {
			presented: []*x509.Certificate{direct}, change: func(p *rotatingProvider) { p.CAContentProvider = ca.provider(t) },
		},
		"the certificate expires": {
			presented: []*x509.Certificate{short}, change: func(p *rotatingProvider) { p.clockOffset = 2 * time.Minute },
			fails: "certificate has expired or is not yet valid",
		},
		"the intermediate expires": {
			presented: []*x509.Certificate{expiring.issue(t, bob, nil), expiring.certificate}, change: func(p *rotatingProvider) { p.clockOffset = 2 * time.Minute },
			fails: "certificate has expired or is not yet valid",
		},
		"the required key usage changes": {
			presented: []*x509.Certificate{direct}, change: func(p *rotatingProvider) { p.usage = x509.ExtKeyUsageServerAuth },
			fails: "certificate specifies an incompatible key usage",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rotating := &rotatingProvider{CAContentProvider: ca.provider(t), usage: x509.ExtKeyUsageClientAuth}
			a := newAuthenticator(t, authn.Config{ClientCAs: []dynamiccertificates.CAContentProvider{rotating}})
			request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "https://server/apis", nil)
			request.TLS = &tls.ConnectionState{PeerCertificates: test.presented}
			if _, ok, err := a.AuthenticateRequest(request); !ok || err != nil {
				t.Fatalf("the first request is refused: %v", err)
			}
			if test.change != nil {
				test.change(rotating)
			}
			if test.secondChain != nil {
				request.TLS = &tls.ConnectionState{PeerCertificates: test.secondChain}
			}
			response, ok, err := a.AuthenticateRequest(request)
			if test.fails != "" {
				checkRefused(t, response, ok, err, test.fails)
			} else if !ok || err != nil {
				t.Errorf("the second request is refused: %v", err)
			}
		})
	}
}

func BenchmarkClientCertificate(b *testing.B) {
	ca := newTestCA(b)
	a, err := authn.New(b.Context(), authn.Config{ClientCAs: []dynamiccertificates.CAContentProvider{ca.provider(b)}})
	require.NoError(b, err)
	defer a.Close()
	request := httptest.NewRequestWithContext(b.Context(), http.MethodGet, "https://server/apis", nil)
	request.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{ca.issue(b, pkix.Name{CommonName: "bob"}, nil)}}
	b.ReportAllocs()
	for b.Loop() {
		if _, ok, err := a.AuthenticateRequest(request); !ok {
			b.Fatal(err)
		}
	}
}

type rotatingProvider struct {
	dynamiccertificates.CAContentProvider
	// clockOffset is added to the current time when certificates are verified. usage is the required extended key usage.
	clockOffset time.Duration
	usage       x509.ExtKeyUsage
}

func (p *rotatingProvider) VerifyOptions() (x509.VerifyOptions, bool) {
	options, ok := p.CAContentProvider.VerifyOptions()
	options.CurrentTime, options.KeyUsages = time.Now().Add(p.clockOffset), []x509.ExtKeyUsage{p.usage}
	return options, ok
}
