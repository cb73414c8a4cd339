// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity_test

import (
	"context"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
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

// loadOnce loads the corpus once for all tests, which only read it. Loading takes seconds, because it validates every request.
var loadOnce = sync.OnceValues(func() (*parity.Corpus, error) { return parity.Load(os.DirFS("testdata")) })

func load(t *testing.T) *parity.Corpus {
	t.Helper()
	corpus, err := loadOnce()
	require.NoError(t, err)
	return corpus
}

// TestReplay runs the whole corpus against Pinnace and compares the responses with kube-apiserver's recorded ones.
// kubectl scenarios use the binary named by $KUBECTL, or else the one in kube.Assets.
func TestReplay(t *testing.T) {
	require.Long(t)
	klog.SetLogger(logr.Discard())
	checkTempCleanup(t)
	corpus := load(t)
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
		if parity.Unexplained([]parity.Result{r}) > 0 {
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

func TestCorpusIsLargeAndReachesEveryRow(t *testing.T) {
	t.Parallel()
	require.Long(t)
	corpus := load(t)
	exchanges := 0
	reached := map[string]int{}
	for _, s := range corpus.Scenarios {
		n := corpus.Count(s)
		exchanges += n
		for _, row := range s.Rows {
			reached[row] += n
		}
	}
	if exchanges < 1500 {
		t.Errorf("got %d exchanges, want at least 1500", exchanges)
	}
	for _, section := range corpus.Sections {
		for _, row := range section.Rows {
			if reached[row.ID] == 0 {
				t.Errorf("no scenario covers %s (%s)", row.ID, row.Title)
			}
		}
	}
}

// Every recording must belong to a scenario. Otherwise, no test would use the recording.
func TestEveryRecordingHasAScenario(t *testing.T) {
	t.Parallel()
	require.Long(t)
	var want, got []string
	for _, s := range load(t).Scenarios {
		want = append(want, filepath.Join(recordings, filepath.FromSlash(s.Name)+".txt"))
	}
	err := filepath.WalkDir(recordings, func(path string, entry os.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			got = append(got, path)
		}
		return err
	})
	require.NoError(t, err)
	slices.Sort(want)
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("recordings (-want +got); run make parity-record:\n%s", diff)
	}
}

func TestDocumentListsEveryExplanation(t *testing.T) {
	t.Parallel()
	require.Long(t)
	text, err := os.ReadFile("../../../docs/development/parity.md")
	require.NoError(t, err)
	var want, got []string
	for _, e := range load(t).Explained {
		want = append(want, e.ID)
		for _, sentence := range []string{e.Reason, e.Better} {
			if !strings.Contains(string(text), sentence) {
				t.Errorf("docs/development/parity.md lacks this sentence from explanation %s in explained.yaml: %s", e.ID, sentence)
			}
		}
	}
	for _, match := range regexp.MustCompile("(?m)^\\| `([a-z0-9-]+)`").FindAllStringSubmatch(string(text), -1) {
		got = append(got, match[1])
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("explanations (-in explained.yaml +in docs/development/parity.md):\n%s", diff)
	}
}
