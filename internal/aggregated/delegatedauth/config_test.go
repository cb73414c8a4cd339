// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/request/headerrequest"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/ktesting"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// fakeCluster starts a kube-apiserver stub. It responds with the given status code and authentication ConfigMap data.
func fakeCluster(t *testing.T, code int, data map[string]string, args ...func(*Config)) (*Config, *httptest.Server) {
	t.Helper()
	host := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		if r.URL.Path != "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication" {
			t.Errorf("unexpected request for %s", r.URL.Path)
		}
		var object any = &corev1.ConfigMap{APIVersion: "v1", Kind: "ConfigMap", Data: data}
		if code != http.StatusOK {
			w.WriteHeader(code)
			object = &metav1.Status{APIVersion: "v1", Kind: "Status", Code: int32(code),
				Reason: metav1.StatusReason(strings.ReplaceAll(http.StatusText(code), " ", ""))}
		}
		if err := json.NewEncoder(w).Encode(object); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(host.Close)
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters: map[string]*clientcmdapi.Cluster{"it": {Server: host.URL,
			CertificateAuthorityData: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: host.Certificate().Raw})}},
		Contexts: map[string]*clientcmdapi.Context{"it": {Cluster: "it"}}, CurrentContext: "it",
	}, path); err != nil {
		t.Fatal(err)
	}
	clientConfig, err := clientcmd.BuildConfigFromFlags("", path)
	require.NoError(t, err)
	c := &Config{
		ClientConfig:   clientConfig,
		Authentication: genericoptions.NewDelegatingAuthenticationOptions(),
		Authorization:  genericoptions.NewDelegatingAuthorizationOptions(),
	}
	c.Authentication.RemoteKubeConfigFile = path
	for _, change := range args {
		change(c)
	}
	return c, host
}

func TestApplyTo(t *testing.T) {
	all := func(change map[string]string) map[string]string {
		out := map[string]string{
			"client-ca-file": "ca", "requestheader-client-ca-file": "ca", "requestheader-username-headers": `["X-Remote-User"]`,
			"requestheader-allowed-names": `["front-proxy-client"]`,
		}
		maps.Copy(out, change)
		return out
	}
	named := func(names string) map[string]string { return map[string]string{"requestheader-allowed-names": names} }
	tolerant := func(c *Config) { c.Authentication.TolerateInClusterLookupFailure = true }
	anyProxy := func(c *Config) { c.AllowAnyProxyName = true }
	for name, test := range map[string]struct {
		code             int
		data             map[string]string
		change           func(*Config)
		wantErr, wantLog string
	}{
		"complete ConfigMap":                       {code: http.StatusOK, data: all(nil)},
		"no ConfigMap":                             {code: http.StatusNotFound, wantErr: "the Role extension-apiserver-authentication-reader"},
		"forbidden":                                {code: http.StatusForbidden, wantErr: "the Role extension-apiserver-authentication-reader"},
		"no ConfigMap, which is tolerated":         {code: http.StatusNotFound, change: tolerant, wantLog: "extension-apiserver-authentication"},
		"forbidden, which is tolerated":            {code: http.StatusForbidden, change: tolerant, wantLog: "extension-apiserver-authentication"},
		"no client CA":                             {code: http.StatusOK, data: all(map[string]string{"client-ca-file": ""}), wantLog: "--client-ca-file"},
		"no front proxy CA":                        {code: http.StatusOK, data: map[string]string{"client-ca-file": "ca"}, wantLog: "--requestheader-client-ca-file"},
		"no allowed names":                         {code: http.StatusOK, data: all(named("[]")), wantErr: "--allow-any-proxy-name"},
		"no allowed names, with AllowAnyProxyName": {code: http.StatusOK, data: all(named("[]")), change: anyProxy},
		"malformed allowed names":                  {code: http.StatusOK, data: all(named("x")), wantErr: "invalid character"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if test.change == nil {
				test.change = func(*Config) {}
			}
			c, host := fakeCluster(t, test.code, test.data, test.change)
			logger := ktesting.NewLogger(t, ktesting.NewConfig(ktesting.BufferLogs(true)))
			generic := genericapiserver.NewConfig(serializer.NewCodecFactory(runtime.NewScheme()))
			generic.SecureServing = &genericapiserver.SecureServingInfo{}
			err := c.ApplyTo(klog.NewContext(t.Context(), logger), generic)
			if (test.wantErr == "" && err != nil) || (test.wantErr != "" && (err == nil || !strings.Contains(err.Error(), test.wantErr))) {
				t.Errorf("got the error %v, want one with %q", err, test.wantErr)
			}
			if test.code != http.StatusOK && err != nil && !strings.Contains(err.Error(), host.URL) {
				t.Errorf("the error does not name the host: %v", err)
			}
			sink, _ := logger.GetSink().(ktesting.Underlier)
			if logged := sink.GetBuffer().String(); !strings.Contains(logged, test.wantLog) || (test.wantLog == "" && logged != "") {
				t.Errorf("logged %q, want %q", logged, test.wantLog)
			}
		})
	}
}

func TestClusterUnavailable(t *testing.T) {
	t.Parallel()
	c, host := fakeCluster(t, http.StatusOK, nil)
	host.Close()
	err := c.ApplyTo(t.Context(), genericapiserver.NewConfig(serializer.NewCodecFactory(runtime.NewScheme())))
	if err == nil || !strings.Contains(err.Error(), host.URL) {
		t.Errorf("got the error %v, want one that names %s", err, host.URL)
	}
}

// The authorizer skips reviews for privileged groups and health paths, and is not rate limited.
func TestAuthorizer(t *testing.T) {
	t.Parallel()
	var seen atomic.Int64
	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review authorizationv1.SubjectAccessReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			t.Error(err)
		}
		seen.Add(1)
		review.Status.Allowed = review.Spec.User == "ann"
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		if err := json.NewEncoder(w).Encode(review); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(host.Close)
	c, _ := fakeCluster(t, http.StatusOK, nil)
	c.ClientConfig = &rest.Config{Host: host.URL, ContentType: runtime.ContentTypeJSON}
	reviewer, err := c.newAuthorizer()
	require.NoError(t, err)
	check := func(want authorizer.Decision, of authorizer.AttributesRecord) {
		if got, _, err := reviewer.Authorize(t.Context(), of); got != want || err != nil {
			t.Errorf("%s %s%s: decision %v, want %v; error %v", of.User.GetName(), of.Path, of.Name, got, want, err)
		}
	}
	check(authorizer.DecisionAllow, authorizer.AttributesRecord{User: &user.DefaultInfo{Name: "root", Groups: []string{user.SystemPrivilegedGroup}}})
	check(authorizer.DecisionAllow, authorizer.AttributesRecord{User: &user.DefaultInfo{Name: "probe"}, Path: "/readyz"})
	if n := seen.Load(); n != 0 {
		t.Errorf("got %d SubjectAccessReviews, want none", n)
	}
	check(authorizer.DecisionNoOpinion, authorizer.AttributesRecord{User: &user.DefaultInfo{Name: "bob"}, ResourceRequest: true})
	check(authorizer.DecisionAllow, authorizer.AttributesRecord{User: &user.DefaultInfo{Name: "ann"}, ResourceRequest: true})

	client, err := c.reviewClient()
	require.NoError(t, err)
	if limiter := client.RESTClient().GetRateLimiter(); limiter != nil {
		t.Errorf("reviews are limited to %v a second, want no limit", limiter.QPS())
	}
}

// The readiness check must wait for each CA that the cluster publishes, and for no other CA.
func TestCALoadedCheck(t *testing.T) {
	t.Parallel()
	loaded, err := dynamiccertificates.NewStaticCAContent("loaded", caPEM(t))
	require.NoError(t, err)
	published := map[string]string{clientCAKey: "x"}
	missing := dynamiccertificates.NewUnionCAContentProvider()
	for name, test := range map[string]struct {
		clients, proxies dynamiccertificates.CAContentProvider
		ready            bool
	}{
		"nothing is loaded":          {missing, missing, false},
		"the published CA is loaded": {loaded, missing, true},
		"only another CA is loaded":  {missing, loaded, false},
		"both CAs are loaded":        {loaded, loaded, true},
	} {
		check := caLoadedCheck(published, map[string]dynamiccertificates.CAContentProvider{clientCAKey: test.clients, proxyCAKey: test.proxies})
		if err := check.Check(nil); (err == nil) != test.ready {
			t.Errorf("%s: got %v, want ready %t", name, err, test.ready)
		}
	}
}

func caPEM(t *testing.T) []byte {
	t.Helper()
	host := httptest.NewTLSServer(nil)
	defer host.Close()
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: host.Certificate().Raw})
}

func TestFrontProxyGuard(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		names []string
		tls   *tls.ConnectionState
		user  string
		// delegateErr is returned by the wrapped authenticator. The want field is the user header that it should receive.
		delegateErr, wantErr error
		want                 string
	}{
		"allowed names":                    {names: []string{"a"}, tls: withClientCert(), user: "ann", want: "ann"},
		"no allowed names":                 {tls: withClientCert(), user: "ann"},
		"no certificate":                   {user: "ann", want: "ann"},
		"no identity header":               {tls: withClientCert()},
		"name not allowed":                 {names: []string{"a", "b"}, tls: withClientCert(), user: "ann", want: "ann", delegateErr: errRefused, wantErr: errRefused},
		"rejected without identity header": {names: []string{"a"}, tls: withClientCert(), delegateErr: errRefused, wantErr: errRefused},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seen := "nobody"
			p := frontProxyGuard{names: headerrequest.StaticStringSlice(test.names), usernameHeaders: headerrequest.StaticStringSlice{"X-Remote-User"},
				Request: authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
					seen = r.Header.Get("X-Remote-User")
					return nil, false, test.delegateErr
				})}
			r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
			r.TLS = test.tls
			r.Header.Set("X-Remote-User", test.user)
			_, _, err := p.AuthenticateRequest(r)
			if seen != test.want || !errors.Is(err, test.wantErr) {
				t.Errorf("got user header %q in the delegate and error %v; want %q and %v", seen, err, test.want, test.wantErr)
			}
			if listed := strings.Contains(fmt.Sprint(err), `["a" "b"]`); listed != (len(test.names) == 2) {
				t.Errorf("error %v: lists the allowed names = %t, want the opposite", err, listed)
			}
		})
	}
}

var errRefused = errors.New("refused")

func withClientCert() *tls.ConnectionState {
	return &tls.ConnectionState{PeerCertificates: []*x509.Certificate{{}}}
}
