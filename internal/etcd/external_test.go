// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"net"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	oteltrace "go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"
	"go.uber.org/zap"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func startEtcdServer(t testing.TB, listen url.URL, change ...func(*embed.Config)) *listener {
	t.Helper()
	config := EmbeddedConfig{DataDir: newDir(t)}.withDefaults()
	cfg := config.embedConfig(newZapLogger(logr.Discard(), newFatalHook(klog.Background(), "", nil)))
	cfg.ListenClientUrls, cfg.AdvertiseClientUrls = []url.URL{listen}, []url.URL{listen}
	for _, f := range change {
		f(cfg)
	}
	require.NoError(t, os.MkdirAll(cfg.Dir, datadir.DirMode))
	e, err := embed.StartEtcd(cfg)
	require.NoError(t, err)
	l := &listener{Etcd: e, close: sync.OnceFunc(e.Close)}
	t.Cleanup(l.close)
	select {
	case <-e.Server.ReadyNotify():
	case <-time.After(require.Timeout):
		t.Fatal("etcd is not ready")
	}
	return l
}

type listener struct {
	*embed.Etcd
	close func()
}

func freePort(t testing.TB, scheme string) url.URL {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	return url.URL{Scheme: scheme, Host: listener.Addr().String()}
}

func connect(t testing.TB, config ExternalConfig) *External {
	t.Helper()
	x, err := Connect(t.Context(), config)
	require.NoError(t, err)
	t.Cleanup(func() { closeBackend(t, x) })
	return x
}

func TestExternalLifecycle(t *testing.T) {
	checkLeaks(t)
	address := freePort(t, "http")
	ctx, log := captureLogs(t, 2)
	x, err := Connect(ctx, ExternalConfig{Endpoints: []string{address.String()}})
	require.NoError(t, err)
	t.Cleanup(func() { closeBackend(t, x) })
	if got, want := x.String(), "etcd at "+address.String(); got != want {
		t.Errorf("String: %s, want %s", got, want)
	}
	if err := x.Pending(); err == nil {
		t.Error("Pending returned nil before etcd started, want an error")
	}
	request := httptest.NewRequestWithContext(ctx, "GET", "/", nil)
	refused := "etcd at " + address.String() + ": rpc error: code = Unavailable desc = connection error: desc = " +
		"\"transport: Error while dialing: dial tcp " + address.Host + ": connect: connection refused\""
	wantError(t, x.HealthChecks()[0].Check(request), "%s", refused)
	require.Until(t, `the log message "Waiting for etcd"`, func() bool { return strings.Contains(log.String(), "Waiting for etcd") })
	wantError(t, x.ReadyChecks()[0].Check(request), "%s", "waiting for "+x.String()+": "+refused)
	waiting, cancel := context.WithTimeout(ctx, 10*time.Millisecond)
	defer cancel()
	wantError(t, WaitReady(waiting, x), "%s", x.String()+" is not ready: context deadline exceeded: "+refused)

	e := startEtcdServer(t, address)
	waiting, cancel = context.WithTimeout(ctx, require.Timeout)
	defer cancel()
	require.NoError(t, WaitReady(waiting, x))
	require.NoError(t, WaitReady(waiting, x))
	require.NoError(t, x.Pending())
	require.NoError(t, x.HealthChecks()[0].Check(request))
	require.NoError(t, x.ReadyChecks()[0].Check(request))
	if got := x.Version(); got != "3.7.5" {
		t.Errorf("got version %s, want 3.7.5", got)
	}
	if got, err := x.Monitors()[0].Monitor(ctx); err != nil || got.Size < 16<<10 {
		t.Errorf("Monitor returned %+v and error %v, want at least 16 KiB", got, err)
	}
	if got, err := x.Quota(ctx); err != nil || got != DefaultQuotaBackendBytes {
		t.Errorf("got quota %d and error %v, want the default quota", got, err)
	}
	for _, want := range []string{`"Waiting for etcd" logger="etcd" endpoints=["` + address.String() + `"] err=`, `"etcd is ready" logger="etcd" endpoints=["` + address.String() + `"] version="3.7.5"`} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("got\n%swant\n%s", log, want)
		}
	}

	e.close()
	if err := x.HealthChecks()[0].Check(request); err == nil || !strings.Contains(err.Error(), address.String()) || !strings.Contains(err.Error(), "refused") {
		t.Errorf("the health check returned %v without etcd, want a refused connection with the address", err)
	}
	// Fail-fast storage recognizes an unreachable etcd by this code, not by the message.
	if err := x.HealthChecks()[0].Check(request); status.Code(err) != codes.Unavailable {
		t.Errorf("the health check returned %v with code %s, want Unavailable", err, status.Code(err))
	}
	if _, err := x.Monitors()[0].Monitor(ctx); err == nil || !strings.HasPrefix(err.Error(), "etcd at "+address.String()+": ") {
		t.Errorf("Monitor returned %v, want an error that names the member", err)
	}
	if _, err := x.Quota(ctx); err == nil || !strings.HasPrefix(err.Error(), "etcd at "+address.String()+": ") {
		t.Errorf("Quota returned %v, want an error that names the member", err)
	}
	closeBackend(t, x)
	closeBackend(t, x)
	if err, open := <-x.Err(); open {
		t.Errorf("Err delivered %v, want a closed channel", err)
	}
}

func TestWaitReadyOfAClosedBackend(t *testing.T) {
	t.Parallel()
	address := freePort(t, "http")
	x := connect(t, ExternalConfig{Endpoints: []string{address.String()}})
	closeBackend(t, x)
	wantError(t, WaitReady(t.Context(), x), "etcd at %s: closed", address.String())
}

func TestExternalCloseHonorsContext(t *testing.T) {
	t.Parallel()
	address := freePort(t, "http")
	x := connect(t, ExternalConfig{Endpoints: []string{address.String()}})
	hang := make(chan struct{})
	x.waiting.Go(func() { <-hang })
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(errors.New("no time"))
	wantError(t, x.Close(ctx), "closing %s: no time", x)
	close(hang)
}

// The backend must work if only one etcd member is available. If none is available, the error must name each member.
func TestExternalWithOneMemberOfTwo(t *testing.T) {
	t.Parallel()
	available, missing := freePort(t, "http"), freePort(t, "http")
	startEtcdServer(t, available)
	x := connect(t, ExternalConfig{Endpoints: []string{missing.Host, available.String()}})
	ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
	defer cancel()
	require.NoError(t, WaitReady(ctx, x))
	if got, err := x.Monitors()[0].Monitor(ctx); err != nil || got.Size == 0 {
		t.Errorf("Monitor returned %+v and error %v, want a non-zero size", got, err)
	}
	if up := x.EndpointsUp(ctx); len(up) != 2 || up[missing.Host] || !up[available.String()] {
		t.Errorf("EndpointsUp returned %v, want only %s to be up", up, &available)
	}

	other := freePort(t, "http")
	y := connect(t, ExternalConfig{Endpoints: []string{missing.Host, other.String()}})
	_, err := y.memberStatus(ctx)
	for _, endpoint := range []string{missing.Host, other.String()} {
		if err == nil || !strings.Contains(err.Error(), "etcd at "+endpoint+": ") {
			t.Errorf("want member %s to be named in the error, got %v", endpoint, err)
		}
	}
}

// Health checks must pass while one member hangs, although the client stays connected and sends half of its reads to that member.
func TestExternalWithAMemberThatHangs(t *testing.T) {
	t.Parallel()
	address := freePort(t, "http")
	startEtcdServer(t, address)
	member := newTCPProxy(t, address.Host)
	x := connect(t, ExternalConfig{Endpoints: []string{address.String(), "http://" + member.Addr().String()}})
	ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
	defer cancel()
	require.NoError(t, WaitReady(ctx, x))
	if _, err := x.client.Status(ctx, x.config.Endpoints[1]); err != nil {
		t.Fatal(err)
	}
	member.hang.Lock()
	t.Cleanup(member.hang.Unlock)
	request := httptest.NewRequestWithContext(ctx, "GET", "/", nil)
	for range 6 {
		if err := x.HealthChecks()[0].Check(request); err != nil {
			t.Error(err)
		}
	}
}

// hangingKV stands for a client whose calls all go to a member that hangs, as when it has not yet connected to another one.
type hangingKV struct {
	clientv3.KV
}

func (hangingKV) Get(ctx context.Context, _ string, _ ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestProbeDoesNotDependOnTheClientsChoiceOfMember(t *testing.T) {
	t.Parallel()
	address := freePort(t, "http")
	startEtcdServer(t, address)
	member := newTCPProxy(t, address.Host)
	x := connect(t, ExternalConfig{Endpoints: []string{"http://" + member.Addr().String(), address.String()}})
	ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
	defer cancel()
	require.NoError(t, WaitReady(ctx, x))
	member.hang.Lock()
	t.Cleanup(member.hang.Unlock)
	x.client.KV = hangingKV{KV: x.client.KV}
	require.NoError(t, x.probe(ctx))
}

type electingKV struct {
	clientv3.KV

	called atomic.Bool
}

func (e *electingKV) Get(ctx context.Context, key string, options ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	if !e.called.Swap(true) {
		return nil, rpctypes.ErrLeaderChanged
	}
	return e.KV.Get(ctx, key, options...)
}

func TestExternalElectsALeader(t *testing.T) {
	t.Parallel()
	address := freePort(t, "http")
	startEtcdServer(t, address)
	x := connect(t, ExternalConfig{Endpoints: []string{address.String()}})
	ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
	defer cancel()
	require.NoError(t, WaitReady(ctx, x))
	x.client.KV = &electingKV{KV: x.client.KV}
	require.NoError(t, x.probe(ctx))
}

// If etcd stops responding, the health check error must name the unresponsive members.
func TestExternalThatHangs(t *testing.T) {
	t.Parallel()
	address := freePort(t, "http")
	startEtcdServer(t, address)
	only := newTCPProxy(t, address.Host)
	x := connect(t, ExternalConfig{Endpoints: []string{"http://" + only.Addr().String()}})
	ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
	defer cancel()
	require.NoError(t, WaitReady(ctx, x))
	only.hang.Lock()
	t.Cleanup(only.hang.Unlock)
	wantError(t, x.probe(ctx), "etcd at http://%s: context deadline exceeded", only.Addr().String())
}

func TestCheckResultsAreCached(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		reads := 0
		check := namedCheck("x", func(ctx context.Context) error {
			reads++
			time.Sleep(time.Second)
			return ctx.Err()
		})
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		for _, ctx := range []context.Context{canceled, t.Context(), t.Context()} {
			require.NoError(t, check.Check(httptest.NewRequestWithContext(ctx, "GET", "/", nil)))
		}
		if reads != 1 {
			t.Errorf("three consecutive checks made %d reads, want 1", reads)
		}
		time.Sleep(checkTimeout / 2)
		require.NoError(t, check.Check(httptest.NewRequestWithContext(t.Context(), "GET", "/", nil)))
		if reads != 2 {
			t.Errorf("got %d reads after the cached result expired, want 2", reads)
		}
	})
}

// tcpProxy forwards TCP connections. It stops forwarding while the hang mutex is locked.
type tcpProxy struct {
	net.Listener
	to   string
	hang sync.RWMutex
}

func newTCPProxy(t *testing.T, to string) *tcpProxy {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	r := &tcpProxy{Listener: listener, to: to}
	go func() {
		for {
			from, err := r.Accept()
			if err != nil {
				return
			}
			to, err := net.Dial("tcp", r.to)
			if err != nil {
				_ = from.Close()
				continue
			}
			go r.copy(from, to)
			go r.copy(to, from)
		}
	}()
	return r
}

func (r *tcpProxy) copy(to, from net.Conn) {
	defer to.Close()
	for buffer := make([]byte, 4096); ; {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		r.hang.RLock()
		_, err = to.Write(buffer[:n])
		r.hang.RUnlock()
		if err != nil {
			return
		}
	}
}

// Embedded etcd must be able to open an external etcd's data directory and read what was written there.
func TestExternalDecorator(t *testing.T) {
	t.Parallel()
	address := freePort(t, "http")
	e := startEtcdServer(t, address)
	x := connect(t, ExternalConfig{Endpoints: []string{address.String()}, CompactionInterval: -1})
	s := decorated(t, x, "pods", true)
	createPods(t, s, 3)
	if got := list(t, s, storage.ListOptions{Predicate: everything(0, "")}); len(got.Items) != 3 {
		t.Errorf("got %d pods, want 3", len(got.Items))
	}
	dir := e.Config().Dir
	e.close()

	embedded := start(t, inDir(dir))
	if got := list(t, decorated(t, embedded, "pods", true), storage.ListOptions{Predicate: everything(0, "")}); len(got.Items) != 3 {
		t.Errorf("got %d pods from embedded etcd in the same directory, want 3", len(got.Items))
	}
}

type countingTracerProvider struct {
	noop.TracerProvider
	called atomic.Int32
}

func (p *countingTracerProvider) Tracer(name string, options ...oteltrace.TracerOption) oteltrace.Tracer {
	p.called.Add(1)
	return p.TracerProvider.Tracer(name, options...)
}

func TestExternalDecoratorTraces(t *testing.T) {
	t.Parallel()
	address := freePort(t, "http")
	startEtcdServer(t, address)
	x := connect(t, ExternalConfig{Endpoints: []string{address.String()}})
	require.NoError(t, WaitReady(t.Context(), x))
	provider := &countingTracerProvider{}
	traced, untraced := podConfig(t, false), podConfig(t, false)
	traced.Transport.TracerProvider, untraced.Transport.TracerProvider = provider, nil
	for _, config := range []*storagebackend.ConfigForResource{untraced, traced} {
		if provider.called.Load() > 0 {
			t.Error("an untraced storage used another storage's tracer provider")
		}
		_, destroy, err := podArgs(config).Open(x.Decorator())
		require.NoError(t, err)
		t.Cleanup(destroy)
	}
	if provider.called.Load() == 0 {
		t.Error("the storage's provider was not asked for a tracer")
	}
}

func TestExternalDecoratorErrors(t *testing.T) {
	t.Parallel()
	address := freePort(t, "http")
	startEtcdServer(t, address)
	x := connect(t, ExternalConfig{Endpoints: []string{address.String()}})
	args := podArgs(podConfig(t, false))
	args.ResourcePrefix = "pods"
	_, _, err := args.Open(x.Decorator())
	wantError(t, err, "%s: storage of pods: resourcePrefix needs to start from /", x)
}

// pki holds the paths of a CA certificate and of a key pair for both server and client authentication.
type pki struct{ ca, cert, key string }

func newPKI(t *testing.T) pki {
	t.Helper()
	dir := t.TempDir()
	p := pki{filepath.Join(dir, "ca.crt"), filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")}
	caKey, err := certs.GenerateKey()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot("test CA", time.Now(), 0), caKey)
	require.NoError(t, err)
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	leaf, err := ca.Issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "etcd"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: ca.Root().NotBefore, NotAfter: ca.NotAfter(), KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}, key.Public(), nil)
	require.NoError(t, err)
	keyPEM, err := certs.EncodeKey(key, certs.PKCS8)
	require.NoError(t, err)
	writeFile(t, p.ca, string(userfile.EncodeCertificates(ca.Root())))
	writeFile(t, p.cert, string(userfile.EncodeCertificates(leaf)))
	writeFile(t, p.key, string(keyPEM))
	return p
}

func TestExternalOverTLS(t *testing.T) {
	t.Parallel()
	p := newPKI(t)
	address := freePort(t, "https")
	startEtcdServer(t, address, func(c *embed.Config) {
		c.ClientTLSInfo.CertFile, c.ClientTLSInfo.KeyFile, c.ClientTLSInfo.TrustedCAFile, c.ClientTLSInfo.ClientCertAuth = p.cert, p.key, p.ca, true
		c.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop()) // silence the warnings about the failed handshakes below
	})
	endpoints := []string{address.String()}
	ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
	defer cancel()
	x := connect(t, ExternalConfig{Endpoints: endpoints, CertFile: p.cert, KeyFile: p.key, CAFile: p.ca})
	require.NoError(t, WaitReady(ctx, x))
	s := decorated(t, x, "pods", true)
	createPods(t, s, 1)

	// Errors name the member and the cause.
	untrusting := connect(t, ExternalConfig{Endpoints: endpoints, CAFile: newPKI(t).ca})
	if err := untrusting.probe(ctx); err == nil || !strings.HasPrefix(err.Error(), "etcd at "+address.String()+": ") || !strings.Contains(err.Error(), "certificate signed by unknown authority") {
		t.Errorf("with an unknown CA, got %v, want a verification error that names the member", err)
	}
	anonymous := connect(t, ExternalConfig{Endpoints: endpoints, CAFile: p.ca})
	if err := anonymous.probe(ctx); err == nil || !strings.HasPrefix(err.Error(), "etcd at "+address.String()+": ") {
		t.Errorf("without a client certificate, got %v, want an error that names the member", err)
	}
}

func TestExternalConfigErrors(t *testing.T) {
	t.Parallel()
	p := newPKI(t)
	missing := filepath.Join(t.TempDir(), "missing")
	for name, tt := range map[string]struct {
		config ExternalConfig
		want   string
	}{
		"everything at once": {
			ExternalConfig{Prefix: "x", CertFile: missing, CAFile: missing},
			"external etcd: Endpoints: required\nCertFile and KeyFile: must be set together\nCertFile: open " + missing + ": no such file or directory\n" +
				"CAFile: open " + missing + ": no such file or directory\nPrefix: \"x\" is not a clean absolute path such as \"/registry\"",
		},
		"endpoints of all kinds": {
			ExternalConfig{Endpoints: []string{"ftp://a:1", "http://a", "a", "http://:2379", "http://a:1/b", "http://a:%zz", "unix:///run/etcd.sock", "a:1"}},
			"external etcd: Endpoints: \"ftp://a:1\": scheme \"ftp\" must be one of http, https, unix, unixs\n" +
				"Endpoints: \"http://a\": not host:port\nEndpoints: \"a\": not host:port\nEndpoints: \"http://:2379\": the host is missing\n" +
				"Endpoints: \"http://a:1/b\": a path is not allowed\nEndpoints: \"http://a:%zz\": invalid port \":%zz\" after host",
		},
		"a key that is not the certificate's": {
			ExternalConfig{Endpoints: []string{"https://a:1"}, CertFile: p.cert, KeyFile: newPKI(t).key},
			"external etcd: tls: private key does not match public key",
		},
		"an invalid CA file": {
			ExternalConfig{Endpoints: []string{"https://a:1"}, CAFile: p.key},
			"external etcd: ",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x, err := Connect(t.Context(), tt.config)
			if err == nil {
				closeBackend(t, x)
				t.Fatal("Connect succeeded, want an error")
			}
			if got := err.Error(); got != tt.want && (tt.want != "external etcd: " || !strings.HasPrefix(got, tt.want)) {
				t.Errorf("error:\n%s\nwant:\n%s", got, tt.want)
			}
		})
	}
}
