// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// loadBalancer ends TLS, and forwards the paths below prefix without it. Without certificates it has a self-signed one.
func (s session) loadBalancer(prefix string, certificates ...tls.Certificate) *httptest.Server {
	forward := s.forwarder(rest.AnonymousClientConfig(s.restConfig()))
	server := httptest.NewUnstartedServer(http.StripPrefix(prefix, forward))
	server.TLS = &tls.Config{Certificates: certificates}
	server.StartTLS()
	s.t.Cleanup(server.Close)
	return server
}

// tunnel starts an HTTP proxy that connects to the session's server for the given hosts, and refuses all others.
func (s session) tunnel(hosts ...string) string {
	backend := strings.TrimPrefix(s.restConfig().Host, "https://")
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(strings.Join(hosts, " "), r.Host) && r.Host != backend {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		server, err := net.Dial("tcp", backend)
		if err != nil {
			return
		}
		defer server.Close()
		client, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer client.Close()
		_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(server, client) }()
		_, _ = io.Copy(client, server)
	}))
	s.t.Cleanup(proxy.Close)
	return proxy.URL
}

func TestServerAddress(t *testing.T) {
	t.Parallel()
	admin := adminOf(t, t.TempDir())
	ts.StartProcess(t, admin.dir, "--serving-names=pki.example.test")
	admin.ok("certificate request @balancer --ip=127.0.0.1 --approve", "Issued")
	issued, err := tls.LoadX509KeyPair(admin.path("balancer.crt"), admin.path("balancer.key"))
	noError(t, err)
	enrollAndRenew := func(s session, flags string) {
		s.t.Helper()
		_, enroll := s.createToken("@web", "--dns=web.test "+flags)
		s.machine().ok(enroll, "^Issued")
		s.machine().ok("certificate renew @web --force", "^Renewed")
	}

	t.Run("a load balancer with a path prefix", func(t *testing.T) {
		s := admin.forSubtest(t)
		address := s.loadBalancer("/apis/pki", issued).URL
		enrollAndRenew(s, "--server-address="+address+"/apis/pki/")
		s.fails("token create --dns=a.test --server-address="+address+"/typo", "does not lead to this server.*no token was created")
		for _, flags := range []string{"--login=ada", "--bootstrap --print-kubeconfig"} {
			s.fails("token create "+flags+" --server-address="+address+"/apis/pki", "a login cannot work through it")
		}
	})
	t.Run("a load balancer with another CA", func(t *testing.T) {
		s := admin.forSubtest(t)
		balancer := s.loadBalancer("")
		s.fails("token create --dns=a.test --server-address="+balancer.URL, "unknown authority.*--certificate-authority.*no token was created")
		ts.WriteFile(t, s.path("roots"), admin.read("pki/ca.crt")+string(userfile.EncodeCertificates(balancer.Certificate())))
		enrollAndRenew(s, "--certificate-authority=@roots --server-address="+balancer.URL)
	})
	t.Run("a login through a proxy that adds credentials", func(t *testing.T) {
		admin.forSubtest(t).through(func(w http.ResponseWriter, r *http.Request, forward http.Handler) { forward.ServeHTTP(w, r) }).
			fails("token create --login=ada", "a login cannot work through it")
	})
	t.Run("names that only an HTTP proxy knows", func(t *testing.T) {
		s := admin.forSubtest(t)
		create := "token create --login=ada --proxy-url=" + s.tunnel("pki.example.test:443", "other.example.test:443")
		for _, flag := range []string{" --server=", " --server-address="} {
			s.ok(create+flag+"https://pki.example.test", "^Created.* --server=https://pki.example.test ")
		}
		s.ok(create+" --server-address=other.example.test", `^Warning: the serving certificate is not valid for other.example.test[^\n]*\nCreated`)
		s.ok(create+" --server-address=pki.example.test:8443", `^Warning: cannot check https://pki.example.test:8443[^\n]*\nCreated`)
	})
}
