// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package goaway_test

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/http/httputil"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving/goaway"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// startUpstream starts an API server and returns its loopback client config. The setup function is called before the server runs.
func startUpstream(t *testing.T, setup func(*genericapiserver.GenericAPIServer)) *rest.Config {
	t.Helper()
	o, err := options.NewStandalone()
	require.NoError(t, err)
	o.DataDir, o.SecureServing.BindPort, o.ServerRun.ShutdownWatchTerminationGracePeriod = t.TempDir(), 0, 0
	completed, err := o.Complete()
	require.NoError(t, err)
	config, err := server.NewConfig(t.Context(), completed)
	require.NoError(t, err)
	s, err := server.New(t.Context(), config.Complete())
	require.NoError(t, err)
	setup(s.Generic)
	done := make(chan error, 1)
	go func() { done <- s.Run(t.Context()) }()
	t.Cleanup(func() { require.NoError(t, <-done) })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	require.NoError(t, s.WaitReady(ctx))
	return s.Generic.LoopbackClientConfig
}

func start(t *testing.T, chance float64, proxies dynamiccertificates.CAContentProvider) (*goaway.Server, *http.Client, *rest.Config) {
	t.Helper()
	var s *goaway.Server
	loopback := startUpstream(t, func(generic *genericapiserver.GenericAPIServer) {
		s = goaway.New(t.Context(), generic, goaway.Config{Chance: chance, FrontProxyCA: proxies})
		s.SetMinAge(time.Second)
		// Run wraps the handler, so no request may be served before that.
		generic.AddPostStartHookOrDie("serve-goaway", func(genericapiserver.PostStartHookContext) error {
			go s.Serve(func(err error) { t.Error(err) })
			return nil
		})
	})
	client, err := rest.HTTPClientFor(loopback)
	require.NoError(t, err)
	return s, client, loopback
}

const (
	createNamespace = "/api/v1/namespaces?dryRun=All"
	namespaceBody   = `{"metadata":{"generateName":"a-"}}`
)

// Clients that receive a load-balancing GOAWAY must reconnect without losing a request.
func TestRebalance(t *testing.T) {
	t.Parallel()
	require.Long(t)
	_, client, loopback := start(t, 1, nil)
	var clients sync.WaitGroup
	for range 4 {
		clients.Go(func() {
			connections := map[string]bool{}
			for len(connections) < 4 {
				connection, err := send(t.Context(), client, loopback.Host+createNamespace, namespaceBody)
				if err != nil {
					t.Error(err)
					return
				}
				connections[connection] = true
			}
		})
	}
	clients.Wait()
}

func TestDrain(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s, client, loopback := start(t, 0, nil)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 5 {
		before, err := send(ctx, client, loopback.Host+"/version", "")
		require.NoError(t, err)
		var clients, started sync.WaitGroup
		// Include /openapi/v2, because its large response spans many HTTP/2 frames.
		for path, body := range map[string]string{createNamespace: namespaceBody, "/openapi/v2": ""} {
			for range 4 {
				started.Add(1)
				clients.Go(func() {
					connection, err := send(ctx, client, loopback.Host+path, body)
					started.Done()
					for err == nil && connection == before {
						connection, err = send(ctx, client, loopback.Host+path, body)
					}
					if err != nil {
						t.Error(err)
					}
				})
			}
		}
		started.Wait()
		s.Drain()
		clients.Wait()
	}
}

// Clients see the same TLS parameters, HTTP/2 settings and responses as with the upstream server.
func TestMatchesUpstream(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(*genericapiserver.GenericAPIServer) {})
	_, _, loopback := start(t, 0, nil)
	if diff := cmp.Diff(handshake(t, upstream.Host), handshake(t, loopback.Host)); diff != "" {
		t.Errorf("handshake (-upstream +got):\n%s", diff)
	}
	for _, path := range []string{"/version", "/apis/apps/v1", "/api/v1/namespaces/missing"} {
		if diff := cmp.Diff(dumpResponse(t, upstream, path), dumpResponse(t, loopback, path)); diff != "" {
			t.Errorf("GET %s (-upstream +got):\n%s", path, diff)
		}
	}
	// kube-aggregator sends one header value for each of the user's groups. net/http allows 500 by default.
	for _, protocol := range []string{"h2", "http/1.1"} {
		for _, values := range []int{1000, 17000} {
			want := statusWithHeaderValues(t, upstream, protocol, values)
			if got := statusWithHeaderValues(t, loopback, protocol, values); got != want {
				t.Errorf("%d header values over %s: got %s, want %s", values, protocol, got, want)
			}
		}
	}
}

func statusWithHeaderValues(t *testing.T, config *rest.Config, protocol string, values int) string {
	t.Helper()
	config = rest.CopyConfig(config)
	config.NextProtos = []string{protocol}
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, config.Host+"/version", nil)
	require.NoError(t, err)
	request.Header["X-Group"] = slices.Repeat([]string{"a"}, values)
	response, err := client.Do(request)
	if err != nil {
		// A server may close the connection before the client has sent all values.
		return "refused"
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusRequestHeaderFieldsTooLarge {
		return "refused"
	}
	return response.Proto + " " + response.Status
}

func dumpResponse(t *testing.T, config *rest.Config, path string) string {
	t.Helper()
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	response, err := client.Get(config.Host + path)
	require.NoError(t, err)
	defer response.Body.Close()
	response.Header.Del("Date")
	response.Header.Del("Audit-Id")
	dump, err := httputil.DumpResponse(response, true)
	require.NoError(t, err)
	return string(dump)
}

// An unauthenticated request closes its connection, unless the connection belongs to kube-aggregator.
func TestAggregatorConnectionStaysOpen(t *testing.T) {
	t.Parallel()
	now := time.Now()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "proxies", NotBefore: now.Add(-time.Minute), NotAfter: now.Add(time.Hour)})
	require.NoError(t, err)
	proxy, err := ca.IssueClient("aggregator", nil, time.Hour)
	require.NoError(t, err)
	proxies, err := dynamiccertificates.NewStaticCAContent("proxies", ca.CertPEM)
	require.NoError(t, err)
	late := &lateCA{CAContentProvider: proxies}
	root, intermediate := newRoot(t, ca)
	for name, c := range map[string]struct {
		proxies dynamiccertificates.CAContentProvider
		// chain holds the intermediates that the client presents.
		chain     []byte
		staysOpen bool
	}{
		"no front proxy CA":                  {nil, nil, false},
		"aggregator":                         {proxies, nil, true},
		"CA loaded after connecting":         {late, nil, true},
		"aggregator with an intermediate CA": {root, intermediate, true},
		"client of another CA":               {root, nil, false},
	} {
		late.loaded.Store(false)
		_, _, loopback := start(t, 0, c.proxies)
		config := rest.AnonymousClientConfig(loopback)
		config.CertData, config.KeyData = slices.Concat(proxy.CertPEM, c.chain), proxy.KeyPEM
		config.Dial = (&net.Dialer{}).DialContext // a custom dialer stops client-go from reusing a cached transport
		client, err := rest.HTTPClientFor(config)
		require.NoError(t, err)
		// Without an identity header the requests are unauthenticated.
		connections := map[string]bool{}
		for range 3 {
			trace := &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
				connections[got.Conn.LocalAddr().String()] = true
				time.Sleep(20 * time.Millisecond) // let the server accept the connection first
				late.loaded.Store(true)
			}}
			request, err := http.NewRequestWithContext(httptrace.WithClientTrace(t.Context(), trace), http.MethodGet, loopback.Host+"/apis", nil)
			require.NoError(t, err)
			response, err := client.Do(request)
			require.NoError(t, err)
			if _, err := io.Copy(io.Discard, response.Body); err != nil {
				t.Error(err)
			}
			_ = response.Body.Close()
			if response.StatusCode != http.StatusUnauthorized {
				t.Errorf("%s: got %s, want 401", name, response.Status)
			}
		}
		if staysOpen := len(connections) == 1; staysOpen != c.staysOpen {
			t.Errorf("%s: three requests used %d connections, want a single connection only for the aggregator", name, len(connections))
		}
	}
}

// newRoot creates a root CA and reissues the given CA's certificate as an intermediate under that root. It returns both.
func newRoot(t *testing.T, ca servercerts.KeyPair) (root dynamiccertificates.CAContentProvider, intermediate []byte) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "root"}, NotBefore: ca.Certificate.NotBefore, NotAfter: ca.Certificate.NotAfter,
		KeyUsage: x509.KeyUsageCertSign, BasicConstraintsValid: true, IsCA: true,
	}
	sign := func(certificate *x509.Certificate, public any) []byte {
		der, err := x509.CreateCertificate(rand.Reader, certificate, template, public, key)
		require.NoError(t, err)
		return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	}
	root, err = dynamiccertificates.NewStaticCAContent("root", sign(template, key.Public()))
	require.NoError(t, err)
	return root, sign(ca.Certificate, ca.Key.Public())
}

// lateCA is a CA that is loaded after startup.
type lateCA struct {
	dynamiccertificates.CAContentProvider
	loaded atomic.Bool
}

func (l *lateCA) VerifyOptions() (x509.VerifyOptions, bool) {
	options, ok := l.CAContentProvider.VerifyOptions()
	return options, ok && l.loaded.Load()
}

// handshake returns the TLS parameters and HTTP/2 settings that a server announces.
func handshake(t *testing.T, host string) []string {
	t.Helper()
	var out []string
	dialer := tls.Dialer{Config: &tls.Config{
		InsecureSkipVerify: true, NextProtos: []string{http2.NextProtoTLS}, // safe, because the test sends no credentials
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			out = append(out, "asks for a certificate")
			return &tls.Certificate{}, nil
		},
	}}
	connection, err := dialer.DialContext(t.Context(), "tcp", strings.TrimPrefix(host, "https://"))
	require.NoError(t, err)
	defer func() { _ = connection.Close() }()
	state := connection.(*tls.Conn).ConnectionState()
	out = append(out, state.NegotiatedProtocol, tls.VersionName(state.Version))
	framer := http2.NewFramer(connection, connection)
	require.NoError(t, goaway.WritePreface(connection, framer))
	for {
		frame, err := framer.ReadFrame()
		require.NoError(t, err)
		switch frame := frame.(type) {
		case *http2.SettingsFrame:
			_ = frame.ForeachSetting(func(setting http2.Setting) error {
				out = append(out, setting.String())
				return nil
			})
		case *http2.WindowUpdateFrame:
			return append(out, fmt.Sprintf("window increment %d", frame.Increment))
		}
	}
}

func TestGoAwayIsSentOnce(t *testing.T) {
	t.Parallel()
	require.Long(t)
	_, _, loopback := start(t, 1, nil)
	config, err := rest.TLSConfigFor(loopback)
	require.NoError(t, err)
	config.NextProtos = []string{http2.NextProtoTLS}
	connection, err := (&tls.Dialer{Config: config}).DialContext(t.Context(), "tcp", strings.TrimPrefix(loopback.Host, "https://"))
	require.NoError(t, err)
	defer func() { _ = connection.Close() }()
	require.NoError(t, connection.SetDeadline(time.Now().Add(time.Minute)))
	if _, err := io.WriteString(connection, http2.ClientPreface); err != nil {
		t.Fatal(err)
	}
	frames := http2.NewFramer(connection, connection)
	require.NoError(t, frames.WriteSettings())
	if err := frames.WriteWindowUpdate(0, 1<<30); err != nil { // enough for all responses
		t.Fatal(err)
	}
	var request bytes.Buffer
	encoder := hpack.NewEncoder(&request)
	goaways, after := 0, 0
	for stream := uint32(1); after < 10; stream += 2 {
		request.Reset()
		for _, field := range []hpack.HeaderField{
			{Name: ":method", Value: "GET"}, {Name: ":scheme", Value: "https"}, {Name: ":path", Value: "/version"},
			{Name: "authorization", Value: "Bearer " + loopback.BearerToken},
		} {
			require.NoError(t, encoder.WriteField(field))
		}
		require.NoError(t, frames.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: request.Bytes(), EndStream: true, EndHeaders: true}))
		for ended := false; !ended; {
			frame, err := frames.ReadFrame()
			require.NoError(t, err)
			if frame.Header().Type == http2.FrameGoAway {
				goaways++
			}
			ended = frame.Header().StreamID == stream && frame.Header().Flags.Has(http2.FlagDataEndStream)
		}
		if goaways > 0 {
			after++
		}
	}
	if goaways != 1 {
		t.Errorf("got %d GOAWAY frames, want 1", goaways)
	}
}

// send performs a request and returns the local address of its connection. It retries a request that fails before anything is
// sent, because a server cannot prevent such failures (golang/go#62450).
func send(ctx context.Context, client *http.Client, url, body string) (connection string, err error) {
	for {
		var sent atomic.Bool
		connection, err = sendOnce(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { sent.Store(true) }}), client, url, body)
		if err == nil || sent.Load() || ctx.Err() != nil {
			return connection, err
		}
	}
}

func sendOnce(ctx context.Context, client *http.Client, url, body string) (connection string, err error) {
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) { connection = got.Conn.LocalAddr().String() }})
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	// NopCloser hides the reader type, so that the HTTP client cannot resend the body.
	request, err := http.NewRequestWithContext(ctx, method, url, io.NopCloser(strings.NewReader(body)))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	if _, err := io.Copy(io.Discard, response.Body); err != nil {
		return "", err
	}
	if response.ProtoMajor != 2 || response.StatusCode > http.StatusCreated {
		return "", fmt.Errorf("%s %s: %s %s", method, url, response.Proto, response.Status)
	}
	return connection, nil
}
