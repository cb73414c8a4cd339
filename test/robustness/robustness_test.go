// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package robustness

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/test/robustness/cluster"
	"github.com/pinnace-io/pinnace/test/robustness/history"
	"github.com/pinnace-io/pinnace/test/robustness/traffic"
)

var (
	seed    = flag.Uint64("seed", 1, "seed for the order and targets of faults and steps, and for the clients' choices")
	rounds  = flag.Uint("rounds", 1, "how many times to run each fault or step")
	binary  = flag.String("binary", "../../bin/pinnace", "the pinnace binary to test")
	results = flag.String("results", "../../bin/robustness", "directory for logs, and for the history of a failed test")
)

func TestStandalone(t *testing.T) { testFaults(t, cluster.Standalone, embeddedFaults) }
func TestReplicated(t *testing.T) { testFaults(t, cluster.Replicated, externalFaults) }
func TestAggregated(t *testing.T) { testFaults(t, cluster.Aggregated, externalFaults) }

func testFaults(t *testing.T, start topology, faults faults) {
	t.Parallel()
	r := startRun(t, start)
	defer r.saveIfFailed()
	names := slices.Repeat(slices.Sorted(maps.Keys(faults)), int(*rounds))
	r.random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	for i, name := range names {
		t.Logf("%s fault %d/%d at revision %d: %s", time.Now().Format(time.TimeOnly), i+1, len(names), r.traffic.Revision(), name)
		// Let the fault hit while many requests are in flight.
		r.traffic.Burst(time.Second)
		time.Sleep(time.Second / 2)
		faults[name](r)
		r.awaitProgress()
	}

	h := r.traffic.Stop()
	h.Backups = r.backups
	// Check the history even if the controllers never finish, because the violations identify the affected objects.
	defer func() {
		t.Log("checking", h.Summary())
		for property, violations := range h.Check() {
			t.Errorf("%d violations of %s:\n%s", len(violations), property, strings.Join(violations[:min(5, len(violations))], "\n"))
		}
	}()
	r.Await("the controllers to finish", func(ctx context.Context) error {
		if err := r.traffic.ServeCustomResources(ctx); err != nil {
			return err
		}
		h.Final = r.listAll(r.Servers[0])
		if !h.Converged() {
			time.Sleep(time.Second) // pause, because listing all objects continuously would slow down the controllers
			return errors.New("objects remain to be signed or deleted")
		}
		return nil
	})
	r.check(r.traffic.Err())
}

// TestDetectsDataLoss checks the robustness suite itself. It rolls back a server's data and expects violations to be reported.
func TestDetectsDataLoss(t *testing.T) {
	r := startRun(t, cluster.Standalone)
	server, outdated := r.Servers[0], r.NewDataDir()
	data := filepath.Join(server.DataDir, "etcd")
	server.Stop(syscall.SIGKILL)
	r.check(os.CopyFS(outdated, os.DirFS(data)))
	server.Start()
	r.awaitProgress()
	h := r.traffic.Stop()

	server.Stop(syscall.SIGKILL)
	r.check(os.RemoveAll(data))
	r.check(os.Rename(outdated, data))
	r.check(os.Chmod(data, 0o700))
	server.Start()
	h.Final = r.listAll(server)
	if violations := h.Check(); len(violations[history.Durability]) == 0 {
		t.Errorf("got %v, want a violation of %s", violations, history.Durability)
	}
}

type topology func(*testing.T, cluster.Config) *cluster.Cluster

func clusterConfig(t *testing.T) cluster.Config {
	if *rounds == 0 {
		t.Fatal("-rounds must be at least 1")
	}
	dir, err := filepath.Abs(filepath.Join(*results, t.Name()))
	if err == nil {
		err = errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("starting with -seed=%d; logs are in %s", *seed, dir)
	return cluster.Config{Binary: *binary, LogDir: dir}
}

// run holds the state of one test run: a cluster and the clients that send requests to it.
type run struct {
	*cluster.Cluster
	t       *testing.T
	random  *rand.Rand
	traffic *traffic.Traffic
	backups []history.Backup
}

func startRun(t *testing.T, start topology) *run {
	r := &run{t: t, random: rand.New(rand.NewPCG(*seed, 0))}
	config := clusterConfig(t)
	config.Flags = []string{"--enable-custom-resources"}
	r.Cluster = start(t, config)
	// Disable logging, because client-go would log every interrupted response.
	quiet := klog.NewContext(t.Context(), klog.Logger{})
	var err error
	r.traffic, err = traffic.Start(quiet, traffic.Config{Seed: *seed, Endpoints: r.Endpoints, GroupSuffix: r.GroupSuffix, SignerName: r.SignerName})
	r.check(err)
	t.Cleanup(func() { r.traffic.Stop() })
	r.awaitProgress()
	return r
}

// awaitProgress waits until every kind of request has succeeded on the given endpoints (default: all). This prevents an
// unresponsive server from passing, and makes slow and fast machines do the same minimum amount of work.
func (r *run) awaitProgress(endpoints ...int) {
	r.t.Helper()
	progress := r.traffic.Progress(endpoints...)
	r.Await("progress", func(context.Context) error {
		r.check(r.traffic.Err())
		return progress()
	})
}

func (r *run) listAll(server *cluster.Server) (lists []history.List) {
	r.Await("a list of all objects", func(ctx context.Context) (err error) {
		lists, err = r.traffic.ListAll(ctx, server.Admin)
		return err
	})
	return lists
}

func (r *run) saveIfFailed() {
	if !r.t.Failed() {
		return
	}
	h := r.traffic.Stop()
	encoded, err := json.Marshal(h)
	r.check(err)
	r.check(os.WriteFile(filepath.Join(r.LogDir, "history.json"), encoded, 0o644))
	if h.Final != nil {
		r.check(h.Visualize(r.LogDir))
	}
}

func (r *run) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}
