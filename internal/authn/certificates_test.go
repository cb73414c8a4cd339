// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn_test

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	goruntime "runtime"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/authenticatorfactory"
	requestx509 "k8s.io/apiserver/pkg/authentication/request/x509"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	authenticationclient "k8s.io/client-go/kubernetes/typed/authentication/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The cache must give the same result as k8s.io/apiserver for every combination of certificate and headers. Each request is
// repeated, so that it is tested both before and after its certificate is cached.
func TestCertificateCacheMatchesUpstream(t *testing.T) {
	t.Parallel()
	users, proxies, foreign := newTestCA(t), newTestCA(t), newTestCA(t)
	expired := func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }
	certificates := map[string]*x509.Certificate{
		"none": nil, "a user's": users.issue(t, pkix.Name{CommonName: "bob", Organization: []string{"testers"}}, nil),
		"a user's without a name": users.issue(t, pkix.Name{Organization: []string{user.SystemPrivilegedGroup}}, nil),
		"a user's expired":        users.issue(t, pkix.Name{CommonName: "bob"}, expired),
		"a user's called proxy":   users.issue(t, pkix.Name{CommonName: "proxy"}, nil),
		"the proxy's":             proxies.issue(t, pkix.Name{CommonName: "proxy"}, nil),
		"the proxy's expired":     proxies.issue(t, pkix.Name{CommonName: "proxy"}, expired),
		"another proxy's":         proxies.issue(t, pkix.Name{CommonName: "other"}, nil),
		"an untrusted":            foreign.issue(t, pkix.Name{CommonName: "proxy", Organization: []string{user.SystemPrivilegedGroup}}, nil),
	}
	headers := map[string]http.Header{
		"nothing": {}, "a user": {"X-Remote-User": {"ann"}}, "a user and a group": {"X-Remote-User": {"ann"}, "X-Remote-Group": {"developers"}},
		"a group": {"X-Remote-Group": {"developers"}}, "no user": {"X-Remote-User": {""}}, "a token": {"Authorization": {"Bearer sesame"}},
		"a user and a token": {"X-Remote-User": {"ann"}, "Authorization": {"Bearer sesame"}}, "an unknown token": {"Authorization": {"Bearer x"}},
	}
	for name, config := range map[string]*authenticatorfactory.RequestHeaderConfig{
		"no proxy": nil, "a proxy": frontProxy(proxies.provider(t), "proxy"), "any proxy": frontProxy(proxies.provider(t)),
		"proxies and users share a CA": frontProxy(users.provider(t), "proxy"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			upstream := delegating(t, users.provider(t), config)
			if ali := authenticate(t, upstream, nil, headers["a token"]); !ali.OK || ali.Response.User.GetName() != "ali" {
				t.Fatalf("the token authenticates as %+v, want ali", ali)
			}
			cached := authn.WithCertificateCache(upstream, users.provider(t).VerifyOptions, config)
			for round := range 3 {
				for certificate, presented := range certificates {
					for header, sent := range headers {
						for range 2 - round/2 {
							want, got := authenticate(t, upstream, presented, sent), authenticate(t, cached, presented, sent)
							if diff := cmp.Diff(want, got); diff != "" {
								t.Errorf("%s certificate and %s: result (-upstream +cached):\n%s", certificate, header, diff)
							}
						}
					}
				}
			}
		})
	}
}

var errorTimestamp = regexp.MustCompile(`current time \S+`)

type authResult struct {
	Response *authenticator.Response
	OK       bool
	Err      string
	Headers  http.Header
}

func authenticate(t *testing.T, a authenticator.Request, certificate *x509.Certificate, header http.Header) (out authResult) {
	t.Helper()
	r := request(t, "/apis", "")
	if certificate != nil {
		r.TLS.PeerCertificates = []*x509.Certificate{certificate}
	}
	r.Header = header.Clone()
	response, ok, err := a.AuthenticateRequest(r)
	out = authResult{Response: response, OK: ok, Headers: r.Header}
	if err != nil {
		out.Err = errorTimestamp.ReplaceAllString(err.Error(), "now")
	}
	return out
}

// delegating returns the upstream delegating authenticator, backed by a TokenReview server that accepts the token "sesame".
func delegating(t *testing.T, users dynamiccertificates.CAContentProvider, proxies *authenticatorfactory.RequestHeaderConfig) authenticator.Request {
	t.Helper()
	cluster := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review authenticationv1.TokenReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			t.Error(err)
		}
		if review.Spec.Token == "sesame" {
			review.Status = authenticationv1.TokenReviewStatus{Authenticated: true, User: authenticationv1.UserInfo{Username: "ali"}}
		}
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		if err := json.NewEncoder(w).Encode(review); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(cluster.Close)
	client, err := authenticationclient.NewForConfig(&rest.Config{Host: cluster.URL, QPS: -1, ContentType: runtime.ContentTypeJSON})
	require.NoError(t, err)
	out, _, err := authenticatorfactory.DelegatingAuthenticatorConfig{
		Anonymous: &apiserver.AnonymousAuthConfig{Enabled: true}, ClientCertificateCAContentProvider: users, RequestHeaderConfig: proxies,
		TokenAccessReviewClient: client, TokenAccessReviewTimeout: require.Timeout, WebhookRetryBackoff: &wait.Backoff{Steps: 1}, CacheTTL: time.Minute,
	}.New()
	require.NoError(t, err)
	return out
}

func TestCertificateCacheVerifiesOnce(t *testing.T) {
	t.Parallel()
	users, proxies := newTestCA(t), newTestCA(t)
	config := frontProxy(proxies.provider(t), "proxy")
	upstream, asked := delegating(t, users.provider(t), config), 0
	cached := authn.WithCertificateCache(authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
		asked++
		return upstream.AuthenticateRequest(r)
	}), users.provider(t).VerifyOptions, config)
	bob, proxy := users.issue(t, pkix.Name{CommonName: "bob"}, nil), proxies.issue(t, pkix.Name{CommonName: "proxy"}, nil)
	for _, name := range []string{"ann", "eve", "ann"} {
		// crypto/tls parses the certificate again for each connection.
		bob, proxy := parsed(t, bob.Raw), parsed(t, proxy.Raw)
		if got := authenticate(t, cached, bob, nil); !got.OK || got.Response.User.GetName() != "bob" {
			t.Errorf("got %+v, want the user bob", got)
		}
		if got := authenticate(t, cached, proxy, http.Header{"X-Remote-User": {name}}); !got.OK || got.Response.User.GetName() != name {
			t.Errorf("got %+v, want the user %s", got, name)
		}
	}
	if asked != 2 {
		t.Errorf("the delegate was called %d times, want once for each of 2 certificates", asked)
	}
}

// The cache must not retain the extra certificates that a client sends on each new connection.
func TestCertificateCacheMemory(t *testing.T) {
	users := newTestCA(t)
	upstream := requestx509.NewDynamic(users.provider(t).VerifyOptions, requestx509.CommonNameUserConversion)
	cached := authn.WithCertificateCache(upstream, users.provider(t).VerifyOptions, nil)
	bob, other := users.issue(t, pkix.Name{CommonName: "bob"}, nil), users.issue(t, pkix.Name{CommonName: "other"}, nil)
	held := func() uint64 {
		var heap goruntime.MemStats
		goruntime.GC()
		goruntime.ReadMemStats(&heap)
		return heap.HeapAlloc
	}
	before := held()
	const (
		connections  = 50
		certificates = 500
	)
	for i := range connections {
		r := request(t, "/apis", "")
		r.TLS.PeerCertificates = []*x509.Certificate{parsed(t, bob.Raw)}
		for range certificates + i {
			r.TLS.PeerCertificates = append(r.TLS.PeerCertificates, parsed(t, other.Raw))
		}
		if _, ok, err := cached.AuthenticateRequest(r); !ok {
			t.Fatal(err)
		}
	}
	// A parsed certificate takes about 2 kB. Fail if the heap grew by more than a tenth of the size of all certificates sent.
	if grown := int64(held() - before); grown > connections*certificates*2000/10 {
		t.Errorf("the heap grew by %d kB for one client, want its extra certificates to be freed", grown>>10)
	}
	goruntime.KeepAlive(cached)
}

func parsed(t *testing.T, der []byte) *x509.Certificate {
	t.Helper()
	certificate, err := x509.ParseCertificate(der)
	require.NoError(t, err)
	return certificate
}
