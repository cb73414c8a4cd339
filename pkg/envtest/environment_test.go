// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// isolateTempDir points TMPDIR at a new directory and returns it. It cannot be used in parallel tests.
func isolateTempDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	return dir
}

func checkEmpty(t *testing.T, dir string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, entry := range entries {
		t.Errorf("%s is left in the temporary directory", entry.Name())
	}
}

// checkLeaks checks at the end of the test that no goroutine has outlived it. It cannot be used in parallel tests.
func checkLeaks(t *testing.T) {
	t.Helper()
	options := []goleak.Option{
		goleak.IgnoreCurrent(),
		// k8s.io/apiserver's health check cache runs for the life of the process.
		goleak.IgnoreAnyFunction("k8s.io/apimachinery/pkg/util/wait.Forever"),
		// If k8s.io/apiserver counts objects while the watch cache is starting, it leaves a goroutine that sleeps for three seconds.
		goleak.IgnoreTopFunction("k8s.io/apiserver/pkg/storage/cacher.(*watchCache).waitUntilFreshLocked.func2"),
		// k8s.io/apiserver creates the workqueue for a certificate file before the server runs, and never shuts it down if
		// startup fails.
		goleak.IgnoreTopFunction("k8s.io/client-go/util/workqueue.(*Typed[...]).updateUnfinishedWorkLoop"),
		goleak.IgnoreTopFunction("k8s.io/client-go/util/workqueue.(*delayingType[...]).waitingLoop"),
	}
	t.Cleanup(func() { require.Eventually(t, func() error { return goleak.Find(options...) }) })
}

func namespaces(t *testing.T, config *rest.Config) []string {
	t.Helper()
	clients, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	list, err := clients.CoreV1().Namespaces().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	names := []string{}
	for _, item := range list.Items {
		names = append(names, item.Name)
	}
	return names
}

func checkGone(t *testing.T, config *rest.Config) {
	t.Helper()
	address := strings.TrimPrefix(config.Host, "https://")
	if connection, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", address); err == nil {
		_ = connection.Close()
		t.Errorf("%s still accepts connections", address)
	}
}

func TestZeroValue(t *testing.T) {
	checkLeaks(t)
	dir := isolateTempDir(t)
	var e Environment
	config, err := e.Start(t.Context())
	require.NoError(t, err)
	if config != e.Config {
		t.Error("Start returned a config that is not Environment.Config")
	}
	want := []string{"default", "kube-node-lease", "kube-public", "kube-system"}
	if diff := cmp.Diff(want, namespaces(t, config)); diff != "" {
		t.Errorf("namespaces of a new server (-want +got):\n%s", diff)
	}
	if filepath.Dir(e.DataDir) != dir || filepath.Dir(e.KubeconfigPath) != e.DataDir {
		t.Errorf("data is in %s and the kubeconfig is %s, want both below %s", e.DataDir, e.KubeconfigPath, dir)
	}
	fromFile, err := clientcmd.BuildConfigFromFlags("", e.KubeconfigPath)
	require.NoError(t, err)
	if fromFile.Host != config.Host {
		t.Errorf("the kubeconfig is for %s, want %s", fromFile.Host, config.Host)
	}
	for n := range 2 {
		if err := e.Stop(t.Context()); err != nil {
			t.Errorf("Stop %d: %v", n+1, err)
		}
	}
	checkGone(t, config)
	checkEmpty(t, dir)
	if _, err := e.Start(t.Context()); err == nil || err.Error() != "the environment has already been started" {
		t.Errorf("second Start returned %v, want an already-started error", err)
	}
	checkEmpty(t, dir)
}

func TestStopWithoutStart(t *testing.T) {
	t.Parallel()
	var e Environment
	if err := e.Stop(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestServerOutlivesTheContextOfStart(t *testing.T) {
	t.Parallel()
	require.Long(t)
	e := &Environment{}
	ctx, cancel := context.WithCancel(t.Context())
	config, err := e.Start(ctx)
	require.NoError(t, err)
	defer func() {
		if err := e.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}()
	cancel()
	namespaces(t, config)
}

func TestDataDirIsKept(t *testing.T) {
	t.Parallel()
	require.Long(t)
	dir := filepath.Join(t.TempDir(), "data")
	for n := range 2 {
		e := &Environment{DataDir: dir}
		config, err := e.Start(t.Context())
		require.NoError(t, err)
		clients, err := kubernetes.NewForConfig(config)
		require.NoError(t, err)
		if n == 0 {
			object := `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"kept"}}`
			if err := clients.CoreV1().RESTClient().Post().Resource("namespaces").Body([]byte(object)).Do(t.Context()).Error(); err != nil {
				t.Error(err)
			}
		}
		if names := namespaces(t, config); !slices.Contains(names, "kept") {
			t.Errorf("after startup %d, got namespaces %v, want them to include \"kept\"", n+1, names)
		}
		require.NoError(t, e.Stop(t.Context()))
	}
	if _, err := os.Stat(filepath.Join(dir, "admin.kubeconfig")); err != nil {
		t.Errorf("the data directory was not kept: %v", err)
	}
}

func TestArgsAndOptions(t *testing.T) {
	t.Parallel()
	require.Long(t)
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	address := listener.Addr().String()
	require.NoError(t, listener.Close())
	_, port, err := net.SplitHostPort(address)
	require.NoError(t, err)
	e := &Environment{
		Args: []string{"--secure-port=" + port, "--profiling"},
		Options: func(o *options.Options) {
			if fmt.Sprint(o.SecureServing.BindPort) != port || !o.Features.EnableProfiling {
				t.Errorf("Args were not parsed before Options ran: port %d, profiling %t", o.SecureServing.BindPort, o.Features.EnableProfiling)
			}
			o.Features.EnableProfiling = false
		},
	}
	config, err := e.Start(t.Context())
	require.NoError(t, err)
	defer func() {
		if err := e.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}()
	if config.Host != "https://"+address {
		t.Errorf("the server is at %s, want https://%s", config.Host, address)
	}
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	response, err := client.Get(config.Host + "/debug/pprof/")
	require.NoError(t, err)
	_ = response.Body.Close()
	if response.StatusCode != 404 {
		t.Errorf("Options was not applied: /debug/pprof/ returned %s, want 404", response.Status)
	}
}

func TestFailedStartLeavesNothing(t *testing.T) {
	taken, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { _ = taken.Close() }()
	_, port, err := net.SplitHostPort(taken.Addr().String())
	require.NoError(t, err)
	tests := map[string]struct {
		environment Environment
		want        string
	}{
		"an unknown flag": {
			environment: Environment{Args: []string{"--odd"}},
			want:        `parsing Args ["--odd"]: unknown flag: --odd`,
		},
		"a bad value": {
			environment: Environment{Args: []string{"--secure-port=x"}},
			want:        `parsing Args ["--secure-port=x"]: invalid argument "x" for "--secure-port" flag: must be an integer`,
		},
		"a positional argument": {
			environment: Environment{Args: []string{"--profiling", "odd"}},
			want:        `parsing Args ["--profiling" "odd"]: unexpected argument "odd"`,
		},
		"the data directory as a flag": {
			environment: Environment{Args: []string{"--data-dir=/x"}},
			want:        `parsing Args ["--data-dir=/x"]: set DataDir instead of --data-dir`,
		},
		"options that are not valid": {
			environment: Environment{Args: []string{"--max-requests-inflight=-1"}},
			want:        "--max-requests-inflight can not be negative value",
		},
		"options that were made invalid": {
			environment: Environment{Options: func(o *options.Options) { o.SecureServing.BindPort, o.QuotaBytes = -1, 1 }},
			want: "--etcd-quota-bytes 1 is too small, must be at least 16777216 (16 MiB)\n" +
				"--secure-port -1 must be between 0 and 65535, inclusive; 0 picks a free port",
		},
		"a port in use": {
			environment: Environment{Args: []string{"--secure-port=" + port}},
			want:        "127.0.0.1:" + port + " is in use by another process: choose another --secure-port, or 0 for a free one",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			checkLeaks(t)
			dir := isolateTempDir(t)
			e := test.environment
			config, err := e.Start(t.Context())
			if err == nil || err.Error() != test.want {
				t.Errorf("error is %v, want %s", err, test.want)
			}
			if config != nil || e.Config != nil {
				t.Error("a failed Start returned or set a config")
			}
			checkEmpty(t, dir)
			if err := e.Stop(t.Context()); err != nil {
				t.Errorf("Stop after a failed start: %v", err)
			}
			if _, err := e.Start(t.Context()); err == nil || err.Error() != "the environment has already been started" {
				t.Errorf("second Start returned %v, want an already-started error", err)
			}
			checkEmpty(t, dir)
		})
	}
}

// Start must clean up after a timeout at any stage of startup.
func TestStartTimeout(t *testing.T) {
	checkLeaks(t)
	dir := isolateTempDir(t)
	for timeout := time.Millisecond; timeout < 200*time.Millisecond; timeout *= 2 {
		e := &Environment{StartTimeout: timeout}
		_, err := e.Start(t.Context())
		switch {
		case err == nil:
			// The server started before the timeout.
			if err := e.Stop(t.Context()); err != nil {
				t.Error(err)
			}
		case !errors.Is(err, context.DeadlineExceeded):
			t.Errorf("with timeout %s: got error %v, want DeadlineExceeded", timeout, err)
		}
		checkEmpty(t, dir)
	}
}

func TestFailedStartKeepsTheDataDir(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	e := &Environment{DataDir: dir, StartTimeout: time.Millisecond}
	if _, err := e.Start(t.Context()); err == nil {
		t.Fatal("Start succeeded within a millisecond, want a timeout")
	}
	if _, err := os.Stat(dir); err != nil {
		t.Error(err)
	}
}

func TestNoTemporaryDirectory(t *testing.T) {
	t.Setenv("TMPDIR", "/nonexistent")
	var e Environment
	if _, err := e.Start(t.Context()); err == nil || !strings.HasPrefix(err.Error(), "creating the data directory: ") {
		t.Errorf("got error %v, want an error about creating the data directory", err)
	}
}

// An interrupted Stop keeps the data directory, which is still in use. A second Stop completes the cleanup.
func TestInterruptedStop(t *testing.T) {
	require.Long(t)
	dir := isolateTempDir(t)
	for name, test := range map[string]struct {
		change func(*Environment)
		ctx    func(context.Context) (context.Context, context.CancelFunc)
		want   string
	}{
		"by its context": {
			ctx: func(ctx context.Context) (context.Context, context.CancelFunc) {
				ctx, cancel := context.WithCancel(ctx)
				cancel()
				return ctx, cancel
			},
			want: "the server did not stop: context canceled",
		},
		"by its timeout": {
			change: func(e *Environment) { e.StopTimeout = time.Millisecond },
			ctx:    context.WithCancel,
			want:   "the server did not stop within 1ms",
		},
	} {
		t.Run(name, func(t *testing.T) {
			// This controller blocks the shutdown, so that the first Stop returns early.
			running, release := make(chan struct{}), make(chan struct{})
			e := &Environment{Extension: options.Extension{Controllers: []options.Controller{{
				Name: "blocking",
				Run: func(context.Context, *rest.Config) error {
					close(running)
					<-release
					return nil
				},
			}}}}
			if test.change != nil {
				test.change(e)
			}
			config, err := e.Start(t.Context())
			require.NoError(t, err)
			<-running
			ctx, cancel := test.ctx(t.Context())
			defer cancel()
			if err := e.Stop(ctx); err == nil || err.Error() != test.want {
				t.Errorf("error is %v, want %s", err, test.want)
			}
			if _, err := os.Stat(e.DataDir); err != nil {
				t.Errorf("the data directory was removed while the server was running: %v", err)
			}
			close(release)
			e.StopTimeout = 0
			if err := e.Stop(t.Context()); err != nil {
				t.Errorf("repeated Stop failed: %v", err)
			}
			checkGone(t, config)
			checkEmpty(t, dir)
		})
	}
}

// Servers in the same process must be able to start concurrently, and must not share data.
func TestConcurrentServers(t *testing.T) {
	require.Long(t)
	checkLeaks(t)
	dir := isolateTempDir(t)
	var all sync.WaitGroup
	for n := range 8 {
		all.Go(func() {
			e := &Environment{StartTimeout: testTimeout, StopTimeout: testTimeout}
			config, err := e.Start(t.Context())
			if err != nil {
				t.Error(err)
				return
			}
			defer func() {
				if err := e.Stop(t.Context()); err != nil {
					t.Error(err)
				}
			}()
			clients, err := kubernetes.NewForConfig(config)
			if err != nil {
				t.Error(err)
				return
			}
			name := fmt.Sprint("n", n)
			object := fmt.Sprintf(`{"apiVersion":"v1","kind":"Namespace","metadata":{"name":%q}}`, name)
			if err := clients.CoreV1().RESTClient().Post().Resource("namespaces").Body([]byte(object)).Do(t.Context()).Error(); err != nil {
				t.Error(err)
				return
			}
			list, err := clients.CoreV1().Namespaces().List(t.Context(), metav1.ListOptions{})
			if err != nil {
				t.Error(err)
				return
			}
			for _, item := range list.Items {
				if item.Name != name && !slices.Contains([]string{"default", "kube-node-lease", "kube-public", "kube-system"}, item.Name) {
					t.Errorf("server %d has namespace %s, which belongs to another server", n, item.Name)
				}
			}
		})
	}
	all.Wait()
	checkEmpty(t, dir)
}

func BenchmarkEnvironment(b *testing.B) {
	for b.Loop() {
		var e Environment
		if _, err := e.Start(b.Context()); err != nil {
			b.Fatal(err)
		}
		b.StopTimer()
		if err := e.Stop(b.Context()); err != nil {
			b.Fatal(err)
		}
		b.StartTimer()
	}
}
