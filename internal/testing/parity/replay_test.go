// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity_test

import (
	"context"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/go-logr/logr"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/parity"
	"github.com/pinnace-io/pinnace/internal/testing/parity/servers"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	recordings = "testdata/recorded"
	// workers is the number of concurrent scenarios. It is high because scenarios mostly wait.
	workers = 12
)

// TestReplay runs the whole corpus against Pinnace and compares the responses with kube-apiserver's recorded ones.
// kubectl scenarios use the binary named by $KUBECTL, or else the one in kube.Assets.
func TestReplay(t *testing.T) {
	require.Long(t)
	klog.SetLogger(logr.Discard())
	checkTempCleanup(t)
	corpus, err := parity.Load(os.DirFS("testdata"))
	require.NoError(t, err)
	kubectl := os.Getenv("KUBECTL")
	if assets, err := kube.Assets(); kubectl == "" && err == nil {
		kubectl = filepath.Join(assets, "kubectl")
	}
	scenarios := corpus.Scenarios
	if kubectl == "" {
		scenarios = slices.DeleteFunc(slices.Clone(scenarios), (*parity.Scenario).NeedsKubectl)
		t.Run("kubectl", func(t *testing.T) {
			t.Skipf(`%d scenarios need kubectl: run "make kube-binaries", or set KUBECTL`, len(corpus.Scenarios)-len(scenarios))
		})
	}
	ours := &servers.Pinnace{Program: testserver.Binary(t), Kubectl: kubectl, Etcd: startEtcd, Log: t.Logf}
	defer func() {
		if err := ours.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	}()
	run := &parity.Run{Corpus: corpus, Scenarios: scenarios, Recordings: recordings, Ours: ours, Workers: workers}
	results, err := run.Play(t.Context())
	require.NoError(t, err)
	exchanges := 0
	for _, r := range results {
		exchanges += len(r.Ours)
		if len(parity.Unexplained(r)) > 0 {
			t.Error(r.Text())
		}
	}
	slices.SortFunc(results, func(a, b parity.Result) int { return int(b.Took - a.Took) })
	for _, r := range results[:min(5, len(results))] {
		t.Logf("%s took %s", r.Scenario.Name, r.Took)
	}
	t.Logf("%d exchanges of %d scenarios", exchanges, len(scenarios))
}

func startEtcd(ctx context.Context) (_ *clientv3.Client, _ func(context.Context) error, err error) {
	dir, err := os.MkdirTemp("", "parity-etcd-")
	if err != nil {
		return nil, nil, err
	}
	stop := func() error { return os.RemoveAll(dir) }
	defer func() {
		if err != nil {
			err = errors.Join(err, stop())
		}
	}()
	config := embed.NewConfig()
	config.Dir = dir
	config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	anyPort := []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	config.ListenClientUrls, config.AdvertiseClientUrls = anyPort, anyPort
	config.ListenPeerUrls, config.AdvertisePeerUrls = anyPort, anyPort
	config.InitialCluster = config.InitialClusterFromName(config.Name)
	server, err := embed.StartEtcd(config)
	if err != nil {
		return nil, nil, err
	}
	stop = func() error {
		server.Close()
		return os.RemoveAll(dir)
	}
	select {
	case <-server.Server.ReadyNotify():
	case <-time.After(time.Minute):
		return nil, nil, errors.New("etcd was not ready within a minute")
	case <-ctx.Done():
		return nil, nil, ctx.Err()
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{"http://" + server.Clients[0].Addr().String()}, Logger: zap.NewNop()})
	if err != nil {
		return nil, nil, err
	}
	return client, func(context.Context) error { return errors.Join(client.Close(), stop()) }, nil
}

// checkTempCleanup points TMPDIR at a new directory and fails the test if anything is left in it.
func checkTempCleanup(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	t.Cleanup(func() {
		entries, err := os.ReadDir(dir)
		if err != nil {
			t.Error(err)
		}
		for _, entry := range entries {
			t.Errorf("%s is left in the temporary directory", entry.Name())
		}
	})
}

func TestCanceledEtcdStartLeavesNoFiles(t *testing.T) {
	checkTempCleanup(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	// etcd may become ready before startEtcd notices the cancellation.
	if _, stop, err := startEtcd(ctx); err == nil {
		if err := stop(t.Context()); err != nil {
			t.Error(err)
		}
	}
}
