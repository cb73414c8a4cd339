// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

type journal struct {
	mu     sync.Mutex
	events []string
}

func (j *journal) record(event string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.events = append(j.events, event)
}

func (j *journal) all() []string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clone(j.events)
}

// spyBackend records when its storage is destroyed and when it is closed, and can inject failures.
type spyBackend struct {
	etcd.Backend
	journal *journal
	// address is the server's listen address. Close records whether it still accepts connections.
	address string
	// If stopped is not nil, the Err method returns it.
	stopped chan error
	// closeErr is added to the result of Close.
	closeErr error
}

func (w *spyBackend) Decorator() generic.StorageDecorator {
	decorate := w.Backend.Decorator()
	return storageargs.Decorator(func(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
		s, destroy, err := args.Open(decorate)
		return s, func() {
			w.journal.record("destroy " + args.Config.GroupResource.String())
			destroy()
		}, err
	})
}

func (w *spyBackend) Err() <-chan error {
	if w.stopped != nil {
		return w.stopped
	}
	return w.Backend.Err()
}

func (w *spyBackend) Close(ctx context.Context) error {
	if connection, err := net.Dial("tcp", w.address); err == nil {
		_ = connection.Close()
		w.journal.record("still listening")
	}
	if ctx.Err() != nil {
		w.journal.record("context already canceled")
	}
	w.journal.record("close etcd")
	return errors.Join(w.closeErr, w.Backend.Close(ctx))
}

func newServer(t testing.TB, change func(*spyBackend)) (*Server, *journal) {
	t.Helper()
	return newServerOf(t, newConfig(t, newOptions(t, t.TempDir(), nil)), change)
}

func newServerOf(t testing.TB, c *Config, change func(*spyBackend)) (*Server, *journal) {
	t.Helper()
	j := &journal{}
	spy := &spyBackend{Backend: c.core.Backend, journal: j, address: c.Generic.SecureServing.Listener.Addr().String()}
	if change != nil {
		change(spy)
	}
	c.core.Backend = spy
	c.Generic.RESTOptionsGetter = backendOptions{c.Generic.RESTOptionsGetter, c.core.Backend}
	s, err := New(t.Context(), c.Complete())
	require.NoError(t, err)
	return s, j
}

// run runs s in the background. The returned function stops the server and returns the result of Run.
func run(t testing.TB, s *Server) (stop func() error) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	wait := sync.OnceValue(func() error {
		cancel()
		select {
		case err := <-done:
			return err
		case <-time.After(time.Minute):
			return errors.New("Run did not return")
		}
	})
	t.Cleanup(func() { _ = wait() })
	return wait
}

func ready(t testing.TB, s *Server) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	require.NoError(t, s.WaitReady(ctx))
}

func TestRunStopsInOrder(t *testing.T) {
	checkLeaks(t)
	s, j := newServer(t, nil)
	stop := run(t, s)
	ready(t, s)
	if events := j.all(); len(events) > 0 {
		t.Errorf("the server released resources before shutdown: %q", events)
	}
	if err := stop(); err != nil {
		t.Errorf("Run: %v", err)
	}
	events := j.all()
	if len(events) == 0 || events[len(events)-1] != "close etcd" {
		t.Fatalf("etcd did not close last: %q", events)
	}
	destroyed := events[:len(events)-1]
	for _, resource := range []string{
		"daemonsets.apps", "controllerrevisions.apps", "certificatesigningrequests.certificates.k8s.io", "namespaces",
		"roles.rbac.authorization.k8s.io", "rolebindings.rbac.authorization.k8s.io",
		"clusterroles.rbac.authorization.k8s.io", "clusterrolebindings.rbac.authorization.k8s.io",
	} {
		if !slices.Contains(destroyed, "destroy "+resource) {
			t.Errorf("the storage of %s was not destroyed before etcd closed: %q", resource, events)
		}
	}
	for _, wrong := range []string{"still listening", "context already canceled", "close etcd"} {
		if slices.Contains(destroyed, wrong) {
			t.Errorf("unexpected event %q before the final etcd close: %q", wrong, events)
		}
	}
}

func TestRunStopsWhenEtcdFails(t *testing.T) {
	t.Parallel()
	require.Long(t)
	stopped := make(chan error, 1)
	s, j := newServer(t, func(w *spyBackend) { w.stopped = stopped })
	done := make(chan error, 1)
	go func() { done <- s.Run(t.Context()) }()
	ready(t, s)
	lost := errors.New("the disk is gone")
	stopped <- lost
	select {
	case err := <-done:
		if !errors.Is(err, lost) || !strings.HasPrefix(err.Error(), "etcd stopped: the disk is gone") {
			t.Errorf("error is %v, want etcd's", err)
		}
	case <-time.After(time.Minute):
		t.Fatal("the server keeps running without etcd")
	}
	if events := j.all(); events[len(events)-1] != "close etcd" {
		t.Errorf("etcd was not closed: %q", events)
	}
}

func TestRunReturnsEtcdCloseError(t *testing.T) {
	t.Parallel()
	stuck := errors.New("stuck")
	s, _ := newServer(t, func(w *spyBackend) { w.closeErr = stuck })
	stop := run(t, s)
	ready(t, s)
	if err := stop(); !errors.Is(err, stuck) {
		t.Errorf("error is %v, want the error from closing etcd", err)
	}
}

func TestRunReturnsContextCause(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		end  func(context.Context) (context.Context, context.CancelFunc)
		want error
	}{
		"a cancellation cause": {
			end: func(ctx context.Context) (context.Context, context.CancelFunc) {
				ctx, cancel := context.WithCancelCause(ctx)
				return ctx, func() { cancel(errAbnormalStop) }
			},
			want: errAbnormalStop,
		},
		"a deadline": {
			end: func(ctx context.Context) (context.Context, context.CancelFunc) {
				ctx, cancel := context.WithDeadline(ctx, time.Now())
				return ctx, cancel
			},
			want: context.DeadlineExceeded,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, j := newServer(t, nil)
			ctx, end := test.end(t.Context())
			end()
			if err := s.Run(ctx); !errors.Is(err, test.want) {
				t.Errorf("error is %v, want %v", err, test.want)
			}
			if events := j.all(); events[len(events)-1] != "close etcd" {
				t.Errorf("etcd was not closed last: %q", events)
			}
		})
	}
}

// errAbnormalStop is a cancellation cause other than a graceful shutdown.
var errAbnormalStop = errors.New("unwanted")

// waitReadyUntilDeadline returns the error of WaitReady. It retries with a longer deadline until the server has responded.
func waitReadyUntilDeadline(t *testing.T, s *Server) error {
	t.Helper()
	for timeout := 2 * time.Second; ; timeout *= 2 {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		err := s.WaitReady(ctx)
		cancel()
		if err == nil || !strings.Contains(err.Error(), "no response yet") || timeout > 30*time.Second {
			return err
		}
	}
}

func TestWaitReadyNamesFailingChecks(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s, _ := newServer(t, nil)
	var healthy atomic.Bool
	custom := healthz.NamedCheck("custom", func(*http.Request) error {
		if healthy.Load() {
			return nil
		}
		return errors.New("not yet")
	})
	require.NoError(t, s.Generic.AddReadyzChecks(custom))
	run(t, s)
	err := waitReadyUntilDeadline(t, s)
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("error is %v, want DeadlineExceeded", err)
	}
	for _, want := range []string{"not ready: ", "500 Internal Server Error", "[-]custom failed", "[+]etcd ok"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error is %v, want one with %q", err, want)
		}
	}
	healthy.Store(true)
	ready(t, s)
}

// A request that hangs until the deadline must not hide the previous response.
func TestWaitReadyKeepsLastResponse(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s, _ := newServer(t, nil)
	var asked atomic.Int32
	if err := s.Generic.AddReadyzChecks(healthz.NamedCheck("custom", func(r *http.Request) error {
		if asked.Add(1) > 3 {
			<-r.Context().Done()
		}
		return errors.New("not yet")
	})); err != nil {
		t.Fatal(err)
	}
	run(t, s)
	if err := waitReadyUntilDeadline(t, s); err == nil || !strings.Contains(err.Error(), "[-]custom failed") {
		t.Errorf("error is %v, want one that names the check", err)
	}
}

type countingListener struct {
	net.Listener
	accepted, open atomic.Int32
	remoteAddrs    sync.Map
}

func (c *countingListener) Accept() (net.Conn, error) {
	connection, err := c.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c.accepted.Add(1)
	c.open.Add(1)
	client := connection.RemoteAddr().String()
	c.remoteAddrs.Store(client, true)
	return &countedConn{Conn: connection, closed: sync.OnceFunc(func() {
		c.open.Add(-1)
		c.remoteAddrs.Delete(client)
	})}, nil
}

type countedConn struct {
	net.Conn
	closed func()
}

func (c *countedConn) Close() error {
	c.closed()
	return c.Conn.Close()
}

// BenchmarkStop times the shutdown of a ready server. A second or more means that it waited for a loopback connection.
func BenchmarkStop(b *testing.B) {
	for b.Loop() {
		b.StopTimer()
		s, _ := newServer(b, nil)
		stop := run(b, s)
		ready(b, s)
		b.StartTimer()
		require.NoError(b, stop())
	}
}

// WaitReady must close its connections, because an open one would delay shutdown by the HTTP/2 GOAWAY timeout.
func TestWaitReadyLeavesNoConnection(t *testing.T) {
	t.Parallel()
	require.Long(t)
	c := newConfig(t, newOptions(t, t.TempDir(), func(o *options.Options) { o.Controllers = nil }))
	listener := &countingListener{Listener: c.Generic.SecureServing.Listener}
	c.Generic.SecureServing.Listener = listener
	s, _ := newServerOf(t, c, nil)
	run(t, s)
	for range 5 {
		ready(t, s)
	}
	// Allow eight open connections for the server's own loopback clients: five informers and some in-flight requests.
	started := time.Now()
	require.Until(t, "the connections of WaitReady to close", func() bool { return listener.open.Load() <= 8 })
	if time.Since(started) > time.Minute {
		t.Error("the connections stayed open until the server's idle timeout of 90 seconds")
	}
	if listener.accepted.Load() == 0 {
		t.Error("the listener accepted no connections")
	}
}

// A connection that is still busy with a canceled request must be closed too, or it delays shutdown by a minute.
func TestWaitReadyLeavesNoBusyConnection(t *testing.T) {
	t.Parallel()
	require.Long(t)
	c := newConfig(t, newOptions(t, t.TempDir(), nil))
	listener := &countingListener{Listener: c.Generic.SecureServing.Listener}
	c.Generic.SecureServing.Listener = listener
	s, _ := newServerOf(t, c, nil)
	asked, end := make(chan string, 1), make(chan struct{})
	if err := s.Generic.AddReadyzChecks(healthz.NamedCheck("custom", func(r *http.Request) error {
		select {
		case asked <- r.RemoteAddr:
		default:
		}
		<-end
		return nil
	})); err != nil {
		t.Fatal(err)
	}
	stop := run(t, s)
	ctx, cancel := context.WithCancel(t.Context())
	var client string
	go func() {
		client = <-asked
		cancel()
	}()
	if err := s.WaitReady(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("WaitReady returned %v while a readiness check hangs, want context.Canceled", err)
	}
	// Wait for less than the request timeout. That timeout also closes the connection, which would hide a leak.
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(time.Millisecond) {
		if _, open := listener.remoteAddrs.Load(client); !open {
			break
		}
		if time.Now().After(deadline) {
			t.Error("the connection is still open")
			break
		}
	}
	close(end)
	if err := stop(); err != nil {
		t.Error(err)
	}
}

func TestWaitReadyWithoutResponse(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s, _ := newServer(t, nil)
	defer func() { _ = s.Close(t.Context()) }()
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	err := s.WaitReady(ctx)
	if want := "not ready: context deadline exceeded: no response yet"; err == nil || err.Error() != want {
		t.Errorf("error is %v, want %s", err, want)
	}
}

func TestWaitReadyWithoutAClient(t *testing.T) {
	t.Parallel()
	s := clientOf(&rest.Config{Host: "https://server", CAFile: "/nonexistent"})
	if err := s.WaitReady(t.Context()); err == nil || !strings.HasPrefix(err.Error(), "creating the loopback client: ") {
		t.Errorf("WaitReady returned %v, want an error about the loopback client", err)
	}
	synctest.Test(t, func(t *testing.T) {
		s := clientOf(&rest.Config{Host: "https://server:port:port"})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := s.WaitReady(ctx); err == nil || !strings.Contains(err.Error(), "https://server:port:port/readyz") {
			t.Errorf("error is %v, want one that names the URL", err)
		}
	})
}

// A server with an expired certificate is live but not ready.
func TestExpiredServingCertificate(t *testing.T) {
	t.Parallel()
	c := newConfig(t, newOptions(t, t.TempDir(), nil))
	clock := clocktesting.NewFakePassiveClock(time.Now())
	c.Clock = clock
	s, _ := newServerOf(t, c, nil)
	stop := run(t, s)
	defer func() {
		if err := stop(); err != nil {
			t.Error(err)
		}
	}()
	require.NoError(t, s.WaitReady(t.Context()))
	client, err := rest.HTTPClientFor(s.Generic.LoopbackClientConfig)
	require.NoError(t, err)
	for _, test := range []struct {
		after   time.Duration
		failing []string
	}{{364 * 24 * time.Hour, nil}, {366 * 24 * time.Hour, []string{"serving-certificate"}}} {
		clock.SetTime(time.Now().Add(test.after))
		var unready *UnreadyError
		var failing []string
		if err := readyz(t.Context(), client, s.Generic.LoopbackClientConfig.Host); errors.As(err, &unready) {
			failing = unready.Failing()
		} else if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(test.failing, failing); diff != "" {
			t.Errorf("checks that fail after %s (-want +got):\n%s", test.after, diff)
		}
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.Generic.LoopbackClientConfig.Host+"/livez", nil)
		require.NoError(t, err)
		response, err := client.Do(request)
		require.NoError(t, err)
		_ = response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Errorf("after %s /livez returned %s", test.after, response.Status)
		}
	}
}
