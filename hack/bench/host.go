// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const hostCommand = "make bench-host"

// hostState is an otherwise empty host cluster with a number of objects that Pinnace does not serve.
type hostState struct {
	label   string
	objects collection
	count   int
	samples []hostSample
}

// hostSample holds the figures of one server process. Sizes are in bytes.
type hostSample struct {
	liveHeap, anonymous float64
	ready               time.Duration
}

// hostRun measures how the memory and startup time of an aggregated server depend on the size of its host.
type hostRun struct {
	binary, assets string
	rounds         int
	began          time.Time
}

func measureHost(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench host", flag.ExitOnError)
	r := hostRun{began: time.Now()}
	set.StringVar(&r.binary, "binary", program, "path of the pinnace binary")
	set.IntVar(&r.rounds, "rounds", 3, "number of servers to start in each state of the host")
	configMaps := set.Int("configmaps", 20_000, "number of unrelated ConfigMaps")
	namespaces := set.Int("namespaces", 5000, "number of additional namespaces")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	if min(r.rounds, *configMaps, *namespaces) < 1 {
		return errors.New("--rounds, --configmaps and --namespaces must be greater than 0")
	}
	if r.assets, err = kube.Assets(); err != nil {
		return err
	}
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	states := []*hostState{
		{label: "Empty"},
		{label: humanize.Comma(int64(*configMaps)) + " ConfigMaps", objects: unrelatedConfigMaps(), count: *configMaps},
		{label: humanize.Comma(int64(*namespaces)) + " namespaces", objects: teamNamespaces(), count: *namespaces},
	}
	for _, state := range states {
		if err := r.measure(ctx, state, filepath.Join(dir, state.label)); err != nil {
			return fmt.Errorf("%s: %w", state.label, err)
		}
	}
	environment.rounds = r.rounds
	environment.binary = r.binary
	return environment.publish(hostCommand, hostTable(states), *document)
}

// measure starts a host for one state, so that no other state's objects count, and adds a sample for each round.
func (r hostRun) measure(ctx context.Context, state *hostState, dir string) (err error) {
	r.log(state, "starting the host and installing the manifests")
	host := newHostCluster(r.assets, dir)
	defer func() { err = errors.Join(err, host.stop(context.WithoutCancel(ctx))) }()
	if err := host.startWith(ctx, "--kustomize="+hostOverlay, "--filename="+hostPolicies); err != nil {
		return err
	}
	ca, err := host.bootstrap(ctx, r.binary)
	if err != nil {
		return err
	}
	if err := r.fill(ctx, host, state); err != nil {
		return err
	}
	for round := 1; round <= r.rounds; round++ {
		s, err := host.measureServer(ctx, r.binary, ca, round)
		if err != nil {
			return err
		}
		state.samples = append(state.samples, s)
		r.log(state, "round %d of %d: live heap %s MiB, memory %s MiB, ready after %s s",
			round, r.rounds, digits(s.liveHeap/(1<<20)), digits(s.anonymous/(1<<20)), digits(s.ready.Seconds()))
	}
	return nil
}

func (r hostRun) fill(ctx context.Context, host *hostCluster, state *hostState) error {
	const batch = 2500
	for first := 0; first < state.count; first += batch {
		end := min(first+batch, state.count)
		var requests []request
		for i := first; i < end; i++ {
			requests = append(requests, state.objects.create(i))
		}
		if err := host.admin.closedLoop(ctx, 32, requests); err != nil {
			return err
		}
		r.log(state, "created %d", end)
	}
	return nil
}

func (r hostRun) log(state *hostState, format string, args ...any) {
	fmt.Printf("%6s  %s: %s\n", time.Since(r.began).Round(time.Second), state.label, fmt.Sprintf(format, args...))
}

// hostTable compares the live heap in each state with that in the first.
func hostTable(states []*hostState) string {
	rows := [][]string{{"Host", "Live heap (MiB)", "Added live heap (MiB)", "Memory (MiB)", "Time to ready (s)"}, nil}
	var baseline float64
	for i, state := range states {
		var live, anonymous, ready []float64
		for _, s := range state.samples {
			live = append(live, s.liveHeap/(1<<20))
			anonymous = append(anonymous, s.anonymous/(1<<20))
			ready = append(ready, s.ready.Seconds())
		}
		added := ""
		if i == 0 {
			baseline = median(live)
		} else {
			added = digits(median(live) - baseline)
		}
		rows = append(rows, []string{state.label, medianAndRange(live, 1), added, medianAndRange(anonymous, 1), medianAndRange(ready, 1)})
	}
	return markdown(rows)
}
