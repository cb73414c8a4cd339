// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apiserver/pkg/server/healthz"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestEmbeddedLifecycle(t *testing.T) {
	checkLeaks(t)
	ctx, log := captureLogs(t, 0)
	dir := newDir(t)
	e, err := Start(ctx, EmbeddedConfig{DataDir: dir})
	require.NoError(t, err)
	t.Cleanup(func() { closeBackend(t, e) })

	if err := WaitReady(ctx, e); err != nil {
		t.Errorf("WaitReady: %v", err)
	}
	if err := e.Pending(); err != nil {
		t.Errorf("Pending returned %v, want nil", err)
	}
	if got, want := e.String(), "etcd in "+dir; got != want {
		t.Errorf("String: %q, want %q", got, want)
	}
	if got := e.Version(); !strings.HasPrefix(got, "3.") {
		t.Errorf("got version %q, want 3.x", got)
	}
	for name, checks := range map[string][]healthz.HealthChecker{"etcd": e.HealthChecks(), "etcd-readiness": e.ReadyChecks()} {
		if len(checks) != 1 || checks[0].Name() != name {
			t.Fatalf("want one check named %s, got %v", name, checks)
		}
		if err := checks[0].Check(httptest.NewRequestWithContext(ctx, "GET", "/", nil)); err != nil {
			t.Errorf("check %s failed: %v", name, err)
		}
	}
	info, err := os.Stat(dir)
	if err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("data directory: %v %v, want mode 0700", info, err)
	}
	if len(e.etcd.Clients)+len(e.etcd.Peers) != 0 {
		t.Errorf("got client listeners %v and peer listeners %v, want none", e.etcd.Clients, e.etcd.Peers)
	}
	if e.etcd.Server.Cfg.UnsafeNoFsync {
		t.Error("fsync is disabled, want it enabled")
	}
	if _, err := e.client.Put(ctx, "/key", "value"); err != nil {
		t.Fatal(err)
	}

	closeBackend(t, e)
	closeBackend(t, e)
	if _, err := e.client.Get(ctx, "/key"); err == nil || err.Error() != "etcdserver: server stopped" {
		t.Errorf("a read after Close returned %v, want a server stopped error", err)
	}
	if err := e.HealthChecks()[0].Check(httptest.NewRequestWithContext(ctx, "GET", "/", nil)); err == nil {
		t.Error("the health check passed after Close, want an error")
	}
	if err, open := <-e.Err(); open {
		t.Errorf("Err delivered %v after Close, want a closed channel", err)
	}
	again, err := Start(ctx, EmbeddedConfig{DataDir: dir})
	require.NoError(t, err)
	t.Cleanup(func() { closeBackend(t, again) })
	if got, err := again.client.Get(ctx, "/key"); err != nil || len(got.Kvs) != 1 || string(got.Kvs[0].Value) != "value" {
		t.Errorf("after a restart, got %v and error %v, want the stored value", got, err)
	}
	closeBackend(t, again)
	if log := log.String(); log != "" {
		t.Errorf("unexpected logs:\n%s", log)
	}
}

func TestEmbeddedLogsStartup(t *testing.T) {
	t.Parallel()
	ctx, log := captureLogs(t, 4)
	e, err := Start(ctx, EmbeddedConfig{DataDir: newDir(t)})
	require.NoError(t, err)
	closeBackend(t, e)
	for _, want := range []string{`"etcd is ready" logger="etcd" dataDir="` + e.config.DataDir + `"`, ` took="`, `etcd.go:`, `"closed etcd server"`} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("want %s in the log:\n%s", want, log)
		}
	}
}

func TestEmbeddedCloseEndsWatchesAndClients(t *testing.T) {
	checkLeaks(t)
	e := start(t)
	client, err := e.gate.NewClient(e.etcd.Server)
	require.NoError(t, err)
	events := client.Watch(clientv3.WithRequireLeader(t.Context()), "/", clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	if created := <-events; !created.Created {
		t.Fatalf("got first watch response %+v, want a creation notification", created)
	}
	closeBackend(t, e)
	deadline := time.After(require.Timeout)
	for open := true; open; {
		select {
		case _, open = <-events:
		case <-deadline:
			t.Fatal("the watch is still open")
		}
	}
	e.gate.CloseClient(client.Client) // simulates a storage that is destroyed after Close
	if _, err := e.gate.NewClient(e.etcd.Server); err == nil {
		t.Error("NewClient succeeded after Close")
	}
	if _, err := e.Status(t.Context()); err == nil || !strings.HasSuffix(err.Error(), "server stopped") {
		t.Errorf("Status after Close returned %v, want a server stopped error", err)
	}
}

func TestEmbeddedCloseWhileCallsAreInFlight(t *testing.T) {
	checkLeaks(t)
	e := start(t)
	ended := make(chan error, 16)
	for n := range cap(ended) {
		go func() {
			for {
				var err error
				switch n % 4 {
				case 0:
					_, err = e.client.Put(t.Context(), "/key", "value")
				case 1:
					_, err = e.client.Get(t.Context(), "/", clientv3.WithPrefix())
				case 2:
					_, err = e.client.Txn(t.Context()).Then(clientv3.OpPut("/a", "b"), clientv3.OpGet("/b")).Commit()
				case 3:
					_, err = e.client.Delete(t.Context(), "/a")
				}
				if err != nil {
					ended <- err
					return
				}
			}
		}()
	}
	time.Sleep(200 * time.Millisecond)
	closeBackend(t, e)
	for range cap(ended) {
		if err := <-ended; err.Error() != "etcdserver: server stopped" {
			t.Errorf("a call returned %v, want a server stopped error", err)
		}
	}
}

func TestEmbeddedCloseHonorsContext(t *testing.T) {
	t.Parallel()
	e := start(t)
	if err := e.gate.Enter(); err != nil { // simulates a call that never returns
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	err := e.Close(ctx)
	if want := "closing " + e.String() + ": context deadline exceeded"; err == nil || err.Error() != want {
		t.Errorf("Close: %v, want %s", err, want)
	}
	e.gate.Leave()
	closeBackend(t, e)
}

func TestEmbeddedReportsUnexpectedStop(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.etcd.Server.HardStop()
	err := <-e.Err()
	if want := e.String() + " stopped unexpectedly"; err == nil || err.Error() != want {
		t.Errorf("Err: %v, want %s", err, want)
	}
	closeBackend(t, e)
}

func TestEmbeddedConfigErrors(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		config EmbeddedConfig
		want   string
	}{
		"everything at once": {
			EmbeddedConfig{QuotaBackendBytes: 1, Prefix: "registry", LockTimeout: -1, StartTimeout: -1},
			"embedded etcd: DataDir: required\n" +
				"QuotaBackendBytes: 1 is not between 16777216 and 17179869184\n" +
				"Prefix: \"registry\" is not a clean absolute path such as \"/registry\"\n" +
				"LockTimeout: -1ns is negative\n" +
				"StartTimeout: -1ns is negative",
		},
		"a quota that is too large": {
			EmbeddedConfig{DataDir: "x", QuotaBackendBytes: 17 << 30},
			"embedded etcd: QuotaBackendBytes: 18253611008 is not between 16777216 and 17179869184",
		},
		"the root as prefix":     {EmbeddedConfig{DataDir: "x", Prefix: "/"}, "embedded etcd: Prefix: \"/\" is not a clean absolute path such as \"/registry\""},
		"a prefix with a slash":  {EmbeddedConfig{DataDir: "x", Prefix: "/a/"}, "embedded etcd: Prefix: \"/a/\" is not a clean absolute path such as \"/registry\""},
		"a prefix with dot dots": {EmbeddedConfig{DataDir: "x", Prefix: "/a/../b"}, "embedded etcd: Prefix: \"/a/../b\" is not a clean absolute path such as \"/registry\""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, err := Start(t.Context(), tt.config)
			if err == nil {
				closeBackend(t, e)
				t.Fatal("Start succeeded, want an error")
			}
			if err.Error() != tt.want {
				t.Errorf("error:\n%v\nwant:\n%s", err, tt.want)
			}
			if _, err := os.Stat("x"); err == nil {
				t.Error("the data directory was created despite the error")
			}
		})
	}
}

func TestStartIsCanceled(t *testing.T) {
	checkLeaks(t)
	dir := newDir(t)
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(errors.New("never mind"))
	_, err := Start(ctx, EmbeddedConfig{DataDir: dir})
	if want := "etcd in " + dir + " cannot start: never mind"; err == nil || err.Error() != want {
		t.Fatalf("error: %v, want %s", err, want)
	}
	start(t, inDir(dir)) // succeeds only if the lock was released
}

func TestStartTimeout(t *testing.T) {
	checkLeaks(t)
	dir := newDir(t)
	_, err := Start(t.Context(), EmbeddedConfig{DataDir: dir, StartTimeout: time.Nanosecond})
	if want := "etcd in " + dir + " cannot start: not ready within 1ns"; err == nil || err.Error() != want {
		t.Fatalf("error: %v, want %s", err, want)
	}
	start(t, inDir(dir))
}

func TestStartInARelativeDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	e := start(t, inDir("data"))
	if want, _ := filepath.Abs("data"); e.config.DataDir != want {
		t.Errorf("DataDir: %s, want %s", e.config.DataDir, want)
	}
}

func TestMonitors(t *testing.T) {
	t.Parallel()
	e := start(t)
	monitors := e.Monitors()
	if len(monitors) != 1 {
		t.Fatalf("got %d monitors, want 1", len(monitors))
	}
	got, err := monitors[0].Monitor(t.Context())
	if err != nil || got.Size < 16<<10 {
		t.Errorf("got size %+v and error %v, want at least 16 KiB", got, err)
	}
	if err := monitors[0].Close(); err != nil {
		t.Error(err)
	}
	if quota, err := e.Quota(t.Context()); err != nil || quota != DefaultQuotaBackendBytes {
		t.Errorf("got quota %d and error %v, want the default quota", quota, err)
	}
}
